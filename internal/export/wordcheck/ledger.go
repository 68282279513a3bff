package wordcheck

import (
	"fmt"
	"slices"
	"strings"
)

// What the ledger calls the things that it counts.
const (
	Word        = "word"
	Code        = "piece of code"
	FileContent = "file content"
)

// WhyMissing is the reason of a Gap that nothing explains.
const WhyMissing = "it is in the source, but not in the converted message"

// Presence says what has become of the things of one kind. Source is the sum of the others.
type Presence struct {
	Source  int `json:"source"`
	Present int `json:"present"`
	Skipped int `json:"skipped" doc:"notes give the reasons"`
	Missing int `json:"missing" doc:"for no known reason"`
}

// Contents says what has become of the content of messages.
type Contents struct {
	Words Presence `json:"words"`
	Code  Presence `json:"code" doc:"pieces of code, compared byte for byte"`
	Files Presence `json:"files" doc:"those whose content the source has, compared by their SHA-256"`
}

// Missing returns the number of things that are missing for no known reason.
func (c *Contents) Missing() int { return c.Words.Missing + c.Code.Missing + c.Files.Missing }

// Add adds the figures of another room.
func (c *Contents) Add(other *Contents) {
	sums := c.kinds()
	for i, p := range other.kinds() {
		sums[i].Source += p.Source
		sums[i].Present += p.Present
		sums[i].Skipped += p.Skipped
		sums[i].Missing += p.Missing
	}
}

func (c *Contents) kinds() [3]*Presence { return [3]*Presence{&c.Words, &c.Code, &c.Files} }

// counts returns the number of things in a part, in the order of kinds.
func (p Part) counts() [3]int { return [3]int{p.CountWords(), len(p.Code), len(p.Files)} }

// Message identifies a message by its room and the id of its first version.
type Message struct {
	Room string
	ID   uint64
}

// Gap counts things of one kind that a message lacks.
type Gap struct {
	Message
	What, Reason string
	Count        int
	Sample       string // of what is missing; empty if the reason is known
}

// Example names the message of a gap for people.
func (g Gap) Example(room string) string {
	if g.Sample == "" {
		return fmt.Sprintf("%d in %s", g.ID, room)
	}
	return fmt.Sprintf("%d in %s: %q", g.ID, room, g.Sample)
}

// Ledger compares a stream of messages with their expected content. It holds only what is not yet settled.
type Ledger struct {
	rooms  map[string]*Contents
	report func(Gap)
	open   map[Message]*lacking
	order  []Message // of the open ones that were not edited
	edited []Message
}

// lacking has what the versions of a message so far have lacked.
type lacking struct{ parts []Part }

// NewLedger returns a ledger that reports all that is not present.
func NewLedger(report func(Gap)) *Ledger {
	return &Ledger{rooms: map[string]*Contents{}, report: report, open: map[Message]*lacking{}}
}

// Room returns the figures of a room.
func (l *Ledger) Room(id string) *Contents {
	if l.rooms[id] == nil {
		l.rooms[id] = new(Contents)
	}
	return l.rooms[id]
}

// Expect adds content of a message in the source. If the message was edited, any of its versions may have it.
func (l *Ledger) Expect(m Message, parts []Part, edited bool) {
	kinds := l.Room(m.Room).kinds()
	for _, p := range parts {
		for i, n := range p.counts() {
			kinds[i].Source += n
		}
	}
	if l.open[m] == nil {
		l.open[m] = new(lacking)
		if edited {
			l.edited = append(l.edited, m)
		} else {
			l.order = append(l.order, m)
		}
	}
	l.open[m].parts = append(l.open[m].parts, parts...)
}

// Expects reports whether something of a message is still to be found.
func (l *Ledger) Expects(m Message) bool { return l.open[m] != nil && len(l.open[m].parts) > 0 }

// Find counts what a version of a message has as present or, if there is a reason, as skipped.
func (l *Ledger) Find(m Message, version *Converted, reason string) {
	o := l.open[m]
	if o == nil {
		return
	}
	for i, p := range o.parts {
		o.parts[i] = p.without(version)
		found := p.counts()
		for kind, left := range o.parts[i].counts() {
			found[kind] -= left
		}
		l.count(m, found, reason)
	}
	o.parts = slices.DeleteFunc(o.parts, Part.empty)
}

// count counts things as present or, if there is a reason, as skipped.
func (l *Ledger) count(m Message, counts [3]int, reason string) {
	for i, kind := range l.Room(m.Room).kinds() {
		if reason == "" {
			kind.Present += counts[i]
		} else if counts[i] > 0 {
			kind.Skipped += counts[i]
			l.report(Gap{Message: m, What: [...]string{Word, Code, FileContent}[i], Reason: reason, Count: counts[i]})
		}
	}
}

// Unsettled returns the number of messages that Settle would settle.
func (l *Ledger) Unsettled() int { return len(l.order) }

// Settle reports what the messages so far lack, except for the edited ones.
func (l *Ledger) Settle() {
	for _, m := range l.order {
		for _, p := range l.open[m].parts {
			if p.Reason != "" {
				l.count(m, p.counts(), p.Reason)
			} else {
				l.miss(m, p)
			}
		}
		delete(l.open, m)
	}
	l.order = l.order[:0]
}

// Close is Settle for all messages.
func (l *Ledger) Close() {
	l.order, l.edited = append(l.order, l.edited...), nil
	l.Settle()
}

func (l *Ledger) miss(m Message, p Part) {
	room := l.Room(m.Room)
	gap := func(kind *Presence, what string, count int, sample string) {
		kind.Missing += count
		l.report(Gap{Message: m, What: what, Reason: WhyMissing, Count: count, Sample: fmt.Sprintf("%.80s", sample)})
	}
	if n := p.CountWords(); n > 0 {
		gap(&room.Words, Word, n, strings.TrimSpace(p.Words))
	}
	for _, code := range p.Code {
		gap(&room.Code, Code, 1, code.Text)
	}
	for _, f := range p.Files {
		gap(&room.Files, FileContent, 1, f.ID)
	}
}
