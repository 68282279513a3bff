package reviews

// This file says who receives reported messages.

import (
	"errors"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// OpenReports selects the reports that are not closed, oldest first. All are in the queue of the compliance officers.
const OpenReports Status = rowReported

// Officers returns the compliance officers who can sign in.
func Officers(st *chat.State) []event.Principal {
	var officers []event.Principal
	for admin := range st.Admins() {
		if isActive(st, admin.Name) && st.AdminRoles(admin.Name).Has(roles.ComplianceOfficer) {
			officers = append(officers, admin.Name)
		}
	}
	return officers
}

// Recipients returns the compliance officers who may review a report that was made at a time.
func Recipients(st *chat.State, report *event.Report, at event.Time) []event.Principal {
	facts := chatcmd.ItemFacts{
		Room: report.Room, Author: report.Author, WrittenAt: report.PostedAt, Reporter: report.Reporter, QueuedAt: at,
	}
	var recipients []event.Principal
	for _, officer := range Officers(st) {
		if st.MayReview(officer, st.AdminRoles(officer), &facts) {
			recipients = append(recipients, officer)
		}
	}
	return recipients
}

// WaitingReports returns the open reports that somebody may close.
func (q *Queue) WaitingReports(st *chat.State, who event.Principal) ([]*Item, error) {
	var waiting []*Item
	has := st.AdminRoles(who)
	err := q.List(Selection{Status: OpenReports}, func(report *Item) bool {
		// A state cannot tell who is involved in a later report.
		if report.ID.Offset <= st.Offset() && st.MayCloseItem(who, has, &report.ItemFacts) {
			waiting = append(waiting, report)
		}
		return true
	})
	return waiting, err
}

// UnopenedReports returns the WaitingReports that somebody has not opened since they were made or escalated, as the
// offsets of these events.
func (q *Queue) UnopenedReports(st *chat.State, who event.Principal) ([]event.Offset, error) {
	waiting, err := q.WaitingReports(st, who)
	if err != nil {
		return nil, err
	}
	var unopened []event.Offset
	for _, report := range waiting {
		latest := report.ID.Offset
		if len(report.Verdicts) > 0 {
			latest = report.Verdicts[len(report.Verdicts)-1]
		}
		shown, _, err := q.reader().Get(shownKey(report.ID, who))
		if err != nil {
			return nil, err
		}
		if event.Offset(lastNumber(shown)) < latest {
			unopened = append(unopened, latest)
		}
	}
	return unopened, nil
}

// ReportsOf returns each person's latest report of a message. original is the id of its first version.
func (q *Queue) ReportsOf(room event.RoomID, original uint64) ([]*Item, error) {
	var reports []*Item
	var itemErr error
	first, end := reporterKey(room, original, ""), reporterKey(room, original, "\xff")
	err := q.reader().Scan(first, end, func(_, offset []byte) bool {
		var report Item
		report, _, itemErr = q.Item(event.ReviewItem{Offset: event.Offset(lastNumber(offset))})
		reports = append(reports, &report)
		return itemErr == nil
	})
	return reports, errors.Join(err, itemErr)
}
