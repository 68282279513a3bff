package reviews

// This file finds stranded items: open ones that nobody may close.

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/roles"
)

// group counts the items of one author and room that have no verdict and are no reports. The same people may review all
// of them, so the search for stranded items reads the groups and not their items.
//
//wiregen:method Code
type group struct {
	items int64 `wire:"1"`
	// The times of the texts tell who the author is, because an address can pass to another person.
	earliest event.Time `wire:"2"`
	latest   event.Time `wire:"3"`
}

func countInGroup(rows store, item *Item, difference int64) error {
	if item.IsReport() || item.Verdict != "" {
		return nil
	}
	key := append(keyOf(rowGroup, uint64(item.ID.Supervision)), string(item.Room)+"\x00"+string(item.Author)...)
	return rows.Update(key, func(stored []byte) ([]byte, error) {
		var g group
		if err := wire.Unmarshal(stored, &g); err != nil {
			return nil, err
		}
		g.items += difference
		if g.items == 0 {
			return nil, nil
		}
		g.earliest = min(cmp.Or(g.earliest, item.WrittenAt), item.WrittenAt)
		g.latest = max(g.latest, item.WrittenAt)
		return wire.Marshal(&g), nil
	})
}

// assignee is somebody who gets items of a queue.
type assignee struct {
	who   event.Principal
	roles roles.Set
}

var administrator, _ = roles.Of(string(roles.Administrator))

func (in *Inquiry) assigneesOf(queue event.SupervisionID) []assignee {
	var assignees []assignee
	add := func(who event.Principal, has roles.Set) {
		if isActive(in.State, who) && in.State.MayReviewQueue(who, has, queue) {
			assignees = append(assignees, assignee{who, has})
		}
	}
	for _, who := range in.Configured {
		if in.State.AdminRoles(who) == 0 {
			add(who, administrator)
		}
	}
	for admin := range in.State.Admins() {
		add(admin.Name, in.State.AdminRoles(admin.Name))
	}
	return assignees
}

// countStranded counts the stranded items of a queue that the asker may know of.
func (q *Queue) countStranded(in *Inquiry, queue event.SupervisionID) (int64, error) {
	assignees := in.assigneesOf(queue)
	isStranded := func(item *chatcmd.ItemFacts) bool {
		return !slices.ContainsFunc(assignees, func(a assignee) bool {
			return in.State.MayCloseItem(a.who, a.roles, item)
		})
	}
	stranded, groupsErr := q.countInGroups(queue, isStranded)
	escalatedErr := q.List(Selection{Queue: queue, Status: Escalated}, func(item *Item) bool {
		if !item.IsReport() && isStranded(&item.ItemFacts) {
			stranded++
		}
		return true
	})
	reportsErr := q.List(Selection{Queue: queue, Status: rowReported}, func(report *Item) bool {
		if in.mayKnowOf(&report.ItemFacts) && isStranded(&report.ItemFacts) {
			stranded++
		}
		return true
	})
	return stranded, errors.Join(groupsErr, escalatedErr, reportsErr)
}

// mayKnowOf reports whether the asker may learn that a report is stranded, and so that it concerns the officers.
func (in *Inquiry) mayKnowOf(report *chatcmd.ItemFacts) bool {
	has := in.State.AdminRoles(in.Asker)
	if has.Has(roles.ComplianceOfficer) {
		return in.State.MayReview(in.Asker, has, report) // as in CountFor
	}
	// Whoever can disable one officer after the other would learn from the warning which of them is involved.
	return has.Has(roles.Auditor) && !has.May(roles.UserChange) && !in.State.IsInvolvedInItem(in.Asker, report)
}

// countInGroups adds up the groups of a queue whose earliest or latest item matches.
func (q *Queue) countInGroups(queue event.SupervisionID, matches func(*chatcmd.ItemFacts) bool) (int64, error) {
	var items int64
	var damage error
	first, end := queueRange(rowGroup, queue)
	err := q.reader().Scan(first, end, func(key, value []byte) bool {
		var g group
		damage = wire.Unmarshal(value, &g)
		room, author, _ := strings.Cut(string(key[len(first):]), "\x00")
		matchesAt := func(written event.Time) bool {
			return matches(&chatcmd.ItemFacts{
				ID:   event.ReviewItem{Supervision: queue},
				Room: event.RoomID(room), Author: event.Principal(author), WrittenAt: written,
			})
		}
		if matchesAt(g.earliest) || g.latest != g.earliest && matchesAt(g.latest) {
			items += g.items
		}
		return damage == nil
	})
	return items, errors.Join(err, damage)
}
