package im

import (
	"context"

	"parley/sipfront/internal/display"
)

// Warn sends a line of the chat service. Unlike an explanation it needs no allowance, so the caller must limit it.
// It calls accepted if the device answers.
func (d *Device) Warn(text string, accepted func()) {
	d.add("", item{optional: true, send: func(ctx context.Context) error {
		err := d.say(ctx, d.service(), display.Notice(text))
		if err == nil {
			accepted()
		}
		return err
	}})
}

// SayLastLine ends all deliveries, and sends a short line of the chat service. It awaits no answer, so a device that
// needs a session gets the line in an INVITE.
func (d *Device) SayLastLine(text string) {
	d.Close()
	binding := d.bound()
	if binding.Contact == "" || binding.expired() {
		return
	}
	from, line := d.service(), display.Notice(text)
	r, tag := message(line), token()
	if binding.needsSession() {
		r, _ = invitation(from, line, &binding)
		tag = NewSessionTag()
	}
	r.branch = token()
	d.requesting.Lock()
	defer d.requesting.Unlock()
	d.write(new(d.newLeg(from, tag, &binding)), r)
}
