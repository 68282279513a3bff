package wall

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/internal/text/plain"
	"parley/log/event"
)

// maxBreaches is how many the report lists.
const maxBreaches = 1000

// Report says whether a wall held.
type Report struct {
	From, To    event.Time     // the part of the period in which the wall was in force, as far as the log goes
	First, Last event.Offset   // its events; 0: it has none
	Breaches    int            // 0: the wall held
	Gaps        []event.Period // that touch it, and of which a restore or a recovery may have lost events
	NotInForce  []event.Period // the parts of the requested period before the wall was set, and after it was removed
	Unsalted    int            // events from before format 0.3
	Labels      []event.Offset // the events whose labels were needed, ascending
	SetBy       event.Offset   // the event that set the wall
	// UnlistedPart is the first event that ends a session which a short check does not know of; 0: none does.
	UnlistedPart event.Offset
	Recalled     []Act // those of the acts given to Shorten that the report depends on
	// Text is the report for people. Verifiers compare its indented lines, and before Version4 all of it.
	Text   []byte
	Called string // the name of the wall in quotation marks, or its id
	Findings

	name         name
	set, removed deed
	acts         int
	breaches     []breach
	before       int // breaches before the period
	crossed      []*crossing
	exemptions   []*spell
	frozen       []*spell
	movers       []*person // in the order of their first moves
	reads        map[reader]*reading
	labels       set[event.Offset]
	lossLines    struct{ start, end int } // in Text
}

// RestateLosses replaces the lines about Gaps by one for each of the sentences.
func (r *Report) RestateLosses(sentences []string) {
	var t text
	for _, sentence := range sentences {
		t.line("NOT COVERED: %s", sentence)
	}
	r.Text = slices.Concat(r.Text[:r.lossLines.start], t.Bytes(), r.Text[r.lossLines.end:])
	r.lossLines.end = r.lossLines.start + t.Len()
}

type breach struct {
	at    event.Time
	event event.Offset
	room  *room // nil: it is about the wall
	what  string
}

func (c *Check) breach(r *room, format string, args ...any) {
	if !c.within {
		c.before++
	} else if c.Breaches++; c.Breaches <= maxBreaches {
		c.breaches = append(c.breaches, breach{c.at, c.last, r, fmt.Sprintf(format, args...)})
	}
}

// noun returns what the lists of the report call an information barrier.
func (c *Check) noun() string {
	if c.version >= Version4 {
		return "barrier"
	}
	return "wall"
}

func sideName(s event.Side) string {
	return cmp.Or(map[event.Side]string{event.SideA: "side A", event.SideB: "side B", event.SideBoth: "both sides"}[s], "no side")
}

func claimName(s event.Side) string {
	if s == event.SideBoth {
		return "frozen"
	}
	return "a room of " + sideName(s)
}

func who(a *account) string { return a.address.Address() + " (" + sideName(a.side) + ")" }

// whose says which side a room has.
func whose(r *room, wall event.WallID) string {
	if has := r.claims[wall]; has != 0 {
		return "it is " + claimName(has)
	}
	return "it was read by " + sideName(r.had)
}

func others(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", n)
}

func when(t event.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// called returns the name of something, or its id if the label is not there.
func (c *Check) called(n name, id string) string {
	if n.by != 0 {
		c.labels[n.by] = true
	}
	if n.text == "" {
		return id
	}
	return plain.Quote(n.text)
}

func (c *Check) room(r *room) string { return "room " + c.called(r.name, string(r.id)) }

func (c *Check) principal(p event.Principal) string {
	if id, ok := p.Group(); ok {
		return "group " + c.called(c.names[p], string(id))
	}
	if id, ok := p.Unit(); ok {
		return "unit " + c.called(c.names[p], string(id))
	}
	if domain, ok := p.Domain(); ok {
		return "domain " + domain
	}
	return p.Address()
}

// text is a report while it is written.
type text struct{ bytes.Buffer }

func (t *text) line(format string, args ...any) {
	t.WriteString(plain.Line(fmt.Sprintf(format, args...)) + "\n")
}

func (t *text) section(title string, lines []string) {
	if t.line(""); len(lines) == 0 {
		t.line("%s: none", title)
		return
	}
	t.line("%s: %d", title, len(lines))
	for _, l := range lines {
		t.line("  %s", l)
	}
}

// lasting says when a spell was. It returns "" if that was before the period.
func (c *Check) lasting(s *spell) string {
	switch {
	case s.ended == 0:
		return "from " + when(s.began.at) + " to the end of the period"
	case s.ended < c.From:
		return ""
	}
	return fmt.Sprintf("from %s to %s (%s)", when(s.began.at), when(s.ended), s.how)
}

// spells returns a line for each spell of the period.
func (c *Check) spells(all []*spell) (lines []string) {
	slices.SortStableFunc(all, func(a, b *spell) int { return cmp.Or(cmp.Compare(a.began.at, b.began.at), byID(a.room, b.room)) })
	for _, s := range all {
		if l := c.lasting(s); l != "" && s.began.by != "" {
			lines = append(lines, fmt.Sprintf("%s, %s; granted by %s", c.room(s.room), l, s.began.by))
		} else if l != "" {
			lines = append(lines, c.room(s.room)+", "+l)
		}
	}
	return lines
}

// write makes Text, Labels, Called and NotInForce.
func (c *Check) write() {
	c.Called = c.called(c.name, string(c.id))
	if since := c.period.Since; since != 0 && since < c.From {
		c.NotInForce = append(c.NotInForce, event.Period{Since: since, Until: c.From})
	}
	if until := c.period.Until; until != 0 && c.removed.at != 0 {
		c.NotInForce = append(c.NotInForce, event.Period{Since: c.removed.at, Until: until})
	}
	var t text
	if c.version >= Version4 {
		c.writeText(&t)
	} else {
		c.writeOldText(&t)
	}
	c.Text, c.Labels = t.Bytes(), slices.Sorted(maps.Keys(c.labels))
}

// roomsBySide counts the rooms that are not exempt.
func (c *Check) roomsBySide() map[event.Side]int {
	rooms := map[event.Side]int{}
	for _, r := range c.rooms {
		if r.exempt == nil {
			rooms[r.claims[c.id]]++
		}
	}
	return rooms
}

func (c *Check) writeBreachLines(t *text) {
	for _, b := range c.breaches {
		if b.room != nil {
			b.what = c.room(b.room) + ": " + b.what
		}
		t.line("  %s, event %d, %s", when(b.at), b.event, b.what)
	}
	if more := c.Breaches - len(c.breaches); more > 0 {
		t.line("  and %d more", more)
	}
}

func (c *Check) crossingLines() (lines []string) {
	for _, x := range c.crossed {
		l := c.lasting(&x.spell)
		if l == "" {
			continue
		}
		if x.ended != x.until {
			l += ", approved until " + when(x.until)
		}
		lines = append(lines, fmt.Sprintf("%s (%s) in %s, %s; asked for by %s, approved by %s", x.address.Address(), sideName(x.side), c.room(x.room), l, x.asked.by, x.began.by))
	}
	return lines
}

func (c *Check) readLines() []string {
	lines := make([]string, len(c.reads))
	for k, x := range c.reads {
		l := fmt.Sprintf("%s (%s): %s", k.by.Address(), sideName(k.side), k.what)
		if k.room != nil {
			l += ", " + c.room(k.room)
		}
		if lines[x.order] = l + ", at " + when(x.first); x.times > 1 {
			lines[x.order] = fmt.Sprintf("%s, %d times from %s to %s", l, x.times, when(x.first), when(x.last))
		}
	}
	return lines
}
