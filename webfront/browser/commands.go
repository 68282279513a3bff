package browser

import (
	"errors"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
)

// origin says where a command of a device enters the pool.
func (f *Front) origin(d *device) chat.Origin {
	o := f.commands.Origin(d.user, d.endpoint)
	o.Proven = d.in.Offset
	return o
}

// do gives a command of the request's device to the pool, as give does. id may be zero.
func (c *call) do(cmd chat.Command, id event.CommandID) (chat.Outcome, error) {
	f := c.front
	o := f.origin(c.device)
	if o.ID = id; !id.IsZero() {
		o.Key = c.key
	}
	o.Screening = c.screening()
	own := o
	if s := c.borrowed; s != nil && !id.IsZero() {
		o.Node, o.Incarnation = s.Node, s.Incarnation
	}
	for try := 0; ; try++ {
		if !c.beforeFactor && c.device.ended(f.cfg.Pool.State()) { // while the client sent the body
			return chat.Outcome{}, signin.ErrSignIn
		}
		out, err := f.commands.Give(c.r.Context(), o, cmd)
		if commands.Breaks(err, chat.RuleEnded) {
			return out, signin.ErrSignIn
		}
		if !errors.Is(err, chat.ErrNotJoined) || len(c.joined) == 0 || try == 3 {
			return out, err
		}
		// A device that does not listen keeps its sessions only for a moment.
		o, c.borrowed = own, nil
		if _, err := f.commands.Give(c.r.Context(), f.origin(c.device), &chat.Join{Rooms: c.joined}); err != nil {
			return chat.Outcome{}, err
		}
	}
}

// screening says what the warning of a content policy means for the request.
func (c *call) screening() chat.Screening {
	switch {
	case c.in.Door == event.DoorBot:
		return chat.ScreenUnattended
	case c.r.URL.Query().Get("send_anyway") == "true":
		return chat.ScreenOverridden
	}
	return 0
}
