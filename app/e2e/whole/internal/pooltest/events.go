package pooltest

import (
	"slices"
	"strings"
	"time"
)

// An Event is a line of the audit log, with the fields that tests compare most often.
type Event struct {
	Offset    uint64
	At        time.Time
	Kind      string
	By        string
	Room      string // its URI
	Node      string
	Endpoint  string
	MessageID uint64 `json:"message_id"`

	Line string `json:"-"` // the whole event, as JSON
}

// Events returns the audit log from an offset on. Each filter is a parameter of /log/events, such as "kind=posted".
// Reading the audit log adds an event to it.
func (p *Pool) Events(from uint64, filters ...string) []Event {
	p.t.Helper()
	p.Settle()
	text := p.Admin().Must("GET /log/events?from=%d&%s", max(from, 1), strings.Join(filters, "&")).Text
	var events []Event
	for line := range strings.Lines(text) {
		for _, e := range DecodeLines[Event](p.t, line) {
			e.Line = line
			events = append(events, e)
		}
	}
	return events
}

type nodeStatus struct{ Applied, Committed uint64 }

// Head returns an offset that is not before any event that a node has answered with.
func (p *Pool) Head() (offset uint64) {
	p.t.Helper()
	for _, node := range p.Running() {
		status := p.Admin().On(node).Do("GET /node?applied=1") // with this parameter the node runs no health checks
		offset = max(offset, Decode[nodeStatus](p.t, status).Committed)
	}
	return offset
}

// Settle waits until all running nodes have applied the events so far, and have passed them to their SIP clients. It
// returns the offset of the last one.
func (p *Pool) Settle() uint64 {
	p.t.Helper()
	head := p.Head()
	for _, node := range p.Running() {
		Until(p.t, node.ID+" to apply the audit log", func() bool {
			return Decode[nodeStatus](p.t, p.Admin().On(node).Do("GET /node?applied=%d", head)).Applied >= head
		})
	}
	return head
}

// AwaitProjections is Settle, and also waits for some projections, or without names for all. Some projections take a
// second.
func (p *Pool) AwaitProjections(names ...string) {
	p.t.Helper()
	type status struct {
		Projection string
		Offset     uint64
	}
	head := p.Settle()
	isBehind := func(s status) bool {
		return s.Offset < head && (len(names) == 0 || slices.Contains(names, s.Projection))
	}
	for _, node := range p.Running() {
		Until(p.t, "the projections of "+node.ID, func() bool {
			return !slices.ContainsFunc(Decode[[]status](p.t, p.Admin().On(node).Do("GET /projections")), isBehind)
		})
	}
}

// AwaitErasure waits until all running nodes have erased the texts that were removed so far. The feeds must deliver
// these texts first.
func (p *Pool) AwaitErasure() {
	p.t.Helper()
	head := p.Settle()
	p.Events(head) // a recorded read, because a feed delivers its own receipts only together with another event
	for _, node := range p.Running() {
		Until(p.t, "the erasure on "+node.ID, func() bool {
			return node.Metric("parley_log_erasure_offset") >= float64(head)
		})
	}
}
