package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
)

// Erasure says who erased the text of a message, and when. The zero value means that the proof does not say.
type Erasure struct {
	At event.Time      `json:"at"`
	By event.Principal `json:"by,omitempty"` // empty for routine expiry
	// RetentionDays is the retention period that had ended. 0 means that somebody ordered the erasure.
	RetentionDays uint64 `json:"retention_days,omitempty"`

	// Unsure says that the proof leaves open whether this removal or another one erased the text.
	Unsure bool `json:"-"`
	// Order is that of `user erase` which a node has carried out, if the proof has it.
	Order Order `json:"-"`
}

// Order says who ordered the erasure of a person's texts, and when.
type Order struct {
	At event.Time
	By event.Principal
}

// Orders has the events of a proof that order the erasure of a person's texts, ascending.
type Orders []event.Envelope

// Follow takes the next event of a proof.
func (all *Orders) Follow(e *event.Envelope) {
	if e.Kind() == event.KindErasureOrdered {
		*all = append(*all, *e)
	}
}

// Explain adds to a node's erasure of a message the first order that covers the message. It adds none if the orders
// are for several owners of the author's address.
func (all Orders) Explain(e Erasure, message event.Offset, author event.Principal) Erasure {
	if isPerson(e.By) || e.IsRoutine() {
		return e
	}
	explained, person := e, event.UserID("")
	for i := range all {
		order := all[i].Event.(*event.ErasureOrdered)
		switch {
		case order.User.Unparked() != author.Unparked() || order.UpTo < message || all[i].At > e.At:
		case explained.Order.At == 0:
			explained.Order, person = Order{At: all[i].At, By: all[i].By}, order.Person
		case order.Person != person:
			return e
		}
	}
	return explained
}

// ErasureBy returns the erasure by an event that removes or purges messages.
func ErasureBy(removal *event.Envelope) Erasure {
	if purge, ok := removal.Event.(*event.MessagesPurged); ok && purge.Days > 0 {
		return Erasure{At: removal.At, RetentionDays: purge.Days}
	}
	return Erasure{At: removal.At, By: removal.By}
}

// IsRoutine reports whether the message had reached the end of its retention period.
func (e Erasure) IsRoutine() bool { return e.RetentionDays > 0 }

// ErasedRun says that one removal erased all messages that an export has of a room, from one event to another.
type ErasedRun struct {
	Room  event.RoomID `json:"room"`
	First event.Offset `json:"first"`
	Last  event.Offset `json:"last"`
	Erasure
}

// CompareRuns orders runs by room, and then by their place in the audit log.
func CompareRuns(a, b ErasedRun) int {
	return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.Last, b.Last))
}

// ErasureIn returns the erasure of a message, if one of some sorted runs contains the message.
func ErasureIn(runs []ErasedRun, room event.RoomID, message event.Offset) (Erasure, bool) {
	i, _ := slices.BinarySearchFunc(runs, ErasedRun{Room: room, Last: message}, CompareRuns)
	if i == len(runs) || runs[i].Room != room || runs[i].First > message {
		return Erasure{}, false
	}
	return runs[i].Erasure, true
}

// Erasures sorts the erased messages of an export by cause. Its zero value is empty.
type Erasures struct {
	groups  map[erasureCause]*erasureGroup
	unknown int

	maybeOrdered bool // somebody may have erased further messages
}

// erasureCause is a retention period, or a person on one day.
type erasureCause struct {
	retentionDays uint64
	by            event.Principal
	day           string
	unsure        bool
	order         Order
}

type erasureGroup struct {
	erasureCause
	messages       int
	erased, posted event.Period
	rooms          map[event.RoomID]string // their names, as far as the export has them
}

// Add counts an erased message.
func (all *Erasures) Add(e Erasure, room event.RoomID, roomName string, posted event.Time) {
	if e.At == 0 {
		all.unknown++
		return
	}
	cause := erasureCause{retentionDays: e.RetentionDays}
	if !e.IsRoutine() {
		cause = erasureCause{by: e.By, day: e.At.UTC().Format(time.DateOnly), unsure: e.Unsure, order: e.Order}
	}
	if all.groups == nil {
		all.groups = map[erasureCause]*erasureGroup{}
	}
	group := all.groups[cause]
	if group == nil {
		group = &erasureGroup{erasureCause: cause, rooms: map[event.RoomID]string{},
			erased: event.Period{Since: e.At}, posted: event.Period{Since: posted}}
		all.groups[cause] = group
	}
	group.messages++
	group.erased, group.posted = widened(group.erased, e.At), widened(group.posted, posted)
	group.rooms[room] = cmp.Or(roomName, group.rooms[room])
}

// AddPossible notes a removal that may have spared a message. It does not count the message as erased.
func (all *Erasures) AddPossible(e Erasure) { all.maybeOrdered = all.maybeOrdered || !e.IsRoutine() }

func widened(p event.Period, to event.Time) event.Period {
	return event.Period{Since: min(p.Since, to), Until: max(p.Until, to)}
}

// sorted returns the ordered erasures and the routine ones, each with the latest first.
func (all *Erasures) sorted() (ordered, routine []*erasureGroup) {
	for _, group := range slices.SortedFunc(maps.Values(all.groups), func(a, b *erasureGroup) int {
		return cmp.Or(cmp.Compare(b.erased.Until, a.erased.Until), cmp.Compare(a.sentence(), b.sentence()))
	}) {
		if group.retentionDays > 0 {
			routine = append(routine, group)
		} else {
			ordered = append(ordered, group)
		}
	}
	return ordered, routine
}

// Gaps says who erased what and when. What somebody ordered comes first.
func (all *Erasures) Gaps() (gaps []Gap) {
	const maxOrdered = 20
	add := func(text string) { gaps = append(gaps, Gap{Kind: Erased, Text: text}) }
	ordered, routine := all.sorted()
	listed := len(ordered)
	if listed > maxOrdered+1 {
		listed = maxOrdered
	}
	for _, group := range ordered[:listed] {
		add(group.sentence())
	}
	if earlier := ordered[listed:]; len(earlier) > 0 {
		add(earlierErasures(earlier))
	}
	for _, group := range routine {
		add(group.sentence())
	}
	if all.unknown > 0 {
		add(fmt.Sprintf("This export does not say who erased %s, or when. If that matters, ask for a new export "+
			"from parley 0.7 or later.", plain.Count(all.unknown, "message")))
	}
	return gaps
}

// Summary says in one sentence whether the erasures were routine. It is empty if no message was erased, or
// if that depends on a possible erasure.
func (all *Erasures) Summary() string {
	sure, unsure := 0, all.unknown
	for _, group := range all.groups {
		if group.unsure {
			unsure += group.messages
		} else if group.retentionDays == 0 {
			sure += group.messages
		}
	}
	switch {
	case sure > 0:
		return fmt.Sprintf("Somebody erased %s, which was not routine expiry.", plain.Count(sure, "message"))
	case unsure > 0:
		return fmt.Sprintf("The proof does not show who erased %s.", plain.Count(unsure, "message"))
	case len(all.groups) > 0 && !all.maybeOrdered:
		return "Messages were erased only by routine expiry."
	}
	return ""
}

func (g *erasureGroup) sentence() string {
	what := fmt.Sprintf("%s %s, in %s, posted %s.",
		plain.Count(g.messages, "message"), during(g.erased, Moment), g.roomNames(), during(g.posted, date))
	switch {
	case g.retentionDays > 0:
		return fmt.Sprintf("Routine expiry: a retention period of %s erased %s",
			plain.Count(g.retentionDays, "day"), what)
	case g.unsure:
		return fmt.Sprintf("Possibly not routine: %s may have erased %s The proof does not show which of several "+
			"removals took effect.", g.eraser(), what)
	}
	return fmt.Sprintf("Not routine: %s erased %s", g.eraser(), what)
}

// earlierErasures sums up the groups that get no sentence of their own.
func earlierErasures(groups []*erasureGroup) string {
	messages, erased := 0, groups[0].erased
	var people []string
	for _, group := range groups {
		messages, erased = messages+group.messages, widened(erased, group.erased.Since)
		people = append(people, group.eraser())
	}
	slices.Sort(people)
	format := "Not routine: %d more messages were erased %s, by %s."
	if slices.ContainsFunc(groups, func(group *erasureGroup) bool { return group.unsure }) {
		format = "Possibly not routine: %d more messages may have been erased %s, by %s."
	}
	return fmt.Sprintf(format, messages, during(erased, date), strings.Join(slices.Compact(people), ", "))
}

// eraser names who removed messages. A node does that only to complete the erasure of a person's data.
func (c *erasureCause) eraser() string {
	switch {
	case isPerson(c.by):
		return plain.Quote(c.by.Address())
	case c.order.At != 0:
		who := plain.Quote(c.order.By.Address())
		return fmt.Sprintf("the server (as %s had ordered on %s)", who, Moment(c.order.At))
	}
	return "the server (on an administrator's earlier order)"
}

func (g *erasureGroup) roomNames() string {
	const maxNamed = 3
	var names []string
	for id, name := range g.rooms {
		if name == "" {
			names = append(names, string(id)+" (not named in this export)")
		} else {
			names = append(names, plain.Quote(name))
		}
	}
	slices.Sort(names)
	switch {
	case len(names) == 1:
		return "the room " + names[0]
	case len(names) > maxNamed:
		return fmt.Sprintf("the rooms %s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
	}
	return "the rooms " + strings.Join(names, ", ")
}

func during(p event.Period, format func(event.Time) string) string {
	from, to := format(p.Since), format(p.Until)
	if from == to {
		return "on " + from
	}
	return "between " + from + " and " + to
}

func date(t event.Time) string { return t.UTC().Format("2 Jan 2006") }
