package ediscovery

import (
	"context"
	"slices"

	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// caseMessages finds the messages and uploads of a case without writing it.
type caseMessages struct {
	*compliance.Case
	log        compliance.Source
	finder     recipients.Finder
	last, head event.Offset // the last event of its period, and of the log
	period     event.Period
	// inScope, unless nil, is the exact test of a case that is about to be written. It replaces selects in each.
	inScope func(*event.Envelope) bool
	// originals are those of its forwards. Prover.cull sets them.
	originals originals
	// further has the further versions in the export of a legal hold, ascending. Prover.cull sets them.
	further []furtherVersion
}

func (p *Prover) messagesOf(c *compliance.Case, q *adminapi.CaseQuery) *caseMessages {
	head := p.Views.State().Offset()
	_, last, _ := p.between(q.Since, q.Until, head) // find has refused what is wrong
	return &caseMessages{
		Case: c, log: p.Log, finder: recipients.Finder{Log: p.Log, Index: p.Index}, last: last, head: head,
		period: event.Period{Since: q.Since, Until: q.Until},
	}
}

// candidates returns the messages and uploads of the period that may meet some conditions.
func (m *caseMessages) candidates(conditions ...auditindex.Any) auditindex.Candidates {
	kinds := auditindex.Kinds(event.KindPosted, event.KindMessageImported, event.KindFileUploaded)
	found := m.finder.Index.Find(m.Asked().First, m.last, append(slices.Clip(conditions), kinds))
	if m.period.Until != 0 {
		imports := append(slices.Clip(conditions),
			auditindex.Kinds(event.KindMessageImported), auditindex.Dated(m.period.Since, m.period.Until))
		found.Add(m.finder.Index.Find(max(m.last+1, m.Asked().First), m.head, imports))
	}
	return found
}

// each visits the messages and uploads of the case up to an event. Without inScope, withheld rooms are among them.
func (m *caseMessages) each(ctx context.Context, last event.Offset, visit func(*event.Envelope) error) error {
	found := m.candidates(auditindex.People(m.People...), auditindex.Rooms(m.Rooms...))
	found.Add(m.within(m.ByOthers()))
	inScope := m.scopeTest()
	return found.Between(1, last).Skim(ctx, m.log, func(e *event.Envelope) error {
		if !inScope(e) {
			return nil
		}
		return visit(e)
	})
}

// scopeTest returns inScope, or selects if that is nil.
func (m *caseMessages) scopeTest() func(*event.Envelope) bool {
	if m.inScope != nil {
		return m.inScope
	}
	byOthers := m.ByOthers()
	return func(e *event.Envelope) bool { return m.selects(e, byOthers) }
}

// selectionTest is scopeTest for any message of the log, in an export that ends with the event last.
func (m *caseMessages) selectionTest(last event.Offset) func(*event.Envelope) bool {
	inScope := m.scopeTest()
	return func(e *event.Envelope) bool {
		return e.Offset >= m.Asked().First && e.Offset <= last && !slices.Contains(m.Withheld, e.Room) && inScope(e)
	}
}

// isChosen reports whether a room is among those of the case, even if it is withheld.
func (m *caseMessages) isChosen(room event.RoomID) bool {
	return len(m.Rooms) == 0 || slices.Contains(m.Rooms, room)
}

// within returns the candidates among what others wrote.
func (m *caseMessages) within(byOthers recipients.Received) auditindex.Candidates {
	if len(byOthers) == 0 {
		return auditindex.Range(1, 0)
	}
	return m.finder.Within(byOthers, m.candidates(), m.head)
}

// selects reports whether the case has a candidate, if it selects what others wrote in some ranges.
func (m *caseMessages) selects(e *event.Envelope, byOthers recipients.Received) bool {
	chosen := func(who event.Principal, at event.Time) bool {
		return len(m.People) == 0 || slices.Contains(m.People, who) && m.During.Allows(who, at)
	}
	message, isMessage := event.MessageOf(e)
	asked := m.Asked()
	actorCounts := !asked.ByAuthor || e.Kind() != event.KindMessageImported
	theirs := byOthers.Has(e.Room, e.Offset) || actorCounts && chosen(e.By, e.At) ||
		isMessage && chosen(message.By, message.At)
	return theirs && m.isChosen(e.Room) && !asked.RoomRanges.Excludes(e) &&
		m.period.Has(e, actorCounts && slices.Contains(m.People, e.By))
}
