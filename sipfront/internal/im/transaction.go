package im

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
)

const plainText = "text/plain; charset=UTF-8"

// sender is the From of a message.
type sender struct {
	address event.Principal
	name    string
}

// maxName keeps a request within the size of a datagram.
const maxName = 64

func (s sender) header(tag string) string {
	name := strings.NewReplacer(`"`, "'", `\`, "'").Replace(plain.Line(s.name))
	if name != "" {
		name = `"` + plain.Truncate(name, maxName) + `" `
	}
	return name + "<" + string(s.address) + ">;tag=" + tag
}

// leg has what the requests of a dialog have in common. A MESSAGE outside a session has one of its own.
type leg struct {
	callID         string
	local, remote  string // values of From and To
	target, routes string
	seq            uint32
}

func (d *Device) newLeg(from sender, tag string, b *Binding) leg {
	remote := "<" + string(d.user) + ">"
	if b.EPID != "" {
		remote += ";epid=" + b.EPID
	}
	return leg{callID: token(), local: from.header(tag), remote: remote, target: b.Contact, routes: b.Path, seq: 1}
}

// token returns 80 random bits.
func token() string { return rand.Text()[:16] }

// request is a request without what its leg has. headers has complete lines.
type request struct {
	method, branch, headers string
	contentType, body       string
}

// head returns the request line, and the headers except those that describe the body.
func (d *Device) head(l *leg, r *request) string {
	return fmt.Sprintf("%s%s\r\nMax-Forwards: 70\r\nFrom: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: %d %s\r\n%s", r.method,
		d.link.Head(l.target, l.routes, r.branch), l.local, l.remote, l.callID, l.seq, r.method, r.headers)
}

func (d *Device) write(l *leg, r *request) {
	d.link.Send(flow.AppendBody([]byte(d.head(l, r)), r.contentType, []byte(r.body)))
}

// transaction is the request that waits for its final response. A device has one at a time.
type transaction struct {
	callID, method string
	seq            uint32
	done           chan response
}

// response has what is needed of a final response.
type response struct {
	status      int
	to, contact string
	recordRoute []string
	tookText    bool // the device has shown the text of the INVITE
}

// refused is the status with which a device has refused a request, or 408 if it has not answered.
type refused int

const unanswered refused = 408

var errInterrupted = errors.New("the sign-in has ended before the device has answered")

func (r refused) Error() string { return "the device has answered " + strconv.Itoa(int(r)) }

// forContent reports whether the device would refuse the same text again, but may accept others.
func (r refused) forContent() bool {
	return r == 400 || r == 413 || r == 415 || r == 488 || r == 513 || r == 606
}

// Awaits reports whether a response is for the request that waits. d may be nil.
func (d *Device) Awaits(m *flow.Message) bool { return d.awaiting(m) != nil }

func (d *Device) awaiting(m *flow.Message) *transaction {
	if d == nil || m.Request() {
		return nil
	}
	d.mu.Lock()
	t := d.transaction
	d.mu.Unlock()
	if t == nil || t.callID != string(m.Get(flow.CallID)) || t.seq != m.Seq || t.method != string(m.SeqMethod) {
		return nil
	}
	return t
}

// Answered takes a final response, and reports whether it was awaited. d may be nil.
func (d *Device) Answered(m *flow.Message) bool {
	t := d.awaiting(m)
	if t == nil {
		return false
	}
	r := response{status: m.Status, to: string(m.Get(flow.To)), contact: contactOf(m),
		recordRoute: m.Values(flow.RecordRoute)}
	for _, option := range m.Values(flow.Supported) {
		r.tookText = r.tookText || strings.EqualFold(option, "ms-text-format")
	}
	select {
	case t.done <- r:
	default: // a retransmission
	}
	return true
}

// exchange sends a request and waits for its final response. Its error is of the type refused, unless ctx has ended.
func (d *Device) exchange(ctx context.Context, l *leg, r *request) (response, error) {
	t, err := d.startTransaction(ctx, l, r)
	if err != nil {
		return response{}, err
	}
	answer, err := d.await(ctx, t)
	if answer.status >= 300 {
		return answer, refused(answer.status)
	}
	return answer, err
}

// startTransaction sends a request, unless ctx has ended.
func (d *Device) startTransaction(ctx context.Context, l *leg, r *request) (*transaction, error) {
	d.requesting.Lock()
	defer d.requesting.Unlock()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	t := &transaction{callID: l.callID, method: r.method, seq: l.seq, done: make(chan response, 1)}
	d.mu.Lock()
	d.transaction = t
	d.mu.Unlock()
	r.branch = token()
	d.write(l, r)
	return t, nil
}

// await waits for the final response of a transaction. It waits longer while the response may be unread.
func (d *Device) await(ctx context.Context, t *transaction) (response, error) {
	for {
		select {
		case answer := <-t.done:
			return answer, nil
		case <-time.After(d.cfg.Timeout):
			if !d.link.Stalled() {
				return response{}, unanswered
			}
		case <-ctx.Done():
			select {
			case answer := <-t.done: // the device has answered, and then signed out
				return answer, nil
			default:
				return response{}, errInterrupted
			}
		}
	}
}

// say sends a text in the form that the device shows, and waits until it has accepted all parts.
func (d *Device) say(ctx context.Context, from sender, text string) error {
	binding := d.bound()
	capacity := display.CapacityOf(binding.UserAgent, string(from.address), binding.Softphone, binding.UDP)
	// The heads of all parts have the same size.
	head := d.head(new(d.newLeg(from, token(), &binding)), &request{method: "MESSAGE", branch: token()})
	for _, part := range display.Parts(text, capacity.PartSize(len(head))) {
		var err error
		if binding.needsSession() {
			err = d.sayInSession(ctx, from, part, &binding)
		} else {
			_, err = d.exchange(ctx, new(d.newLeg(from, token(), &binding)), message(part))
		}
		if err != nil {
			return err
		}
		d.serving.partlySent = true
	}
	return nil
}

func message(text string) *request {
	return &request{method: "MESSAGE", contentType: plainText, body: text}
}
