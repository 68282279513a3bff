package reviews

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Source returns the queue of a node, once it has all events of that node's room state.
type Source func(ctx context.Context) (*Queue, error)

// lateAfter is how long a period may stay open after its end, such as during an election, before that is a problem.
const lateAfter = event.Time(5 * time.Minute)

// Health says how far the review of one or all queues has got.
type Health struct {
	Counts
	Problems []string // sentences that say what to do
}

// CountFor is Count for somebody who asks. It leaves out the reports that a compliance officer may not review, because
// the difference to their list would tell them of a report about themselves.
func (q *Queue) CountFor(
	st *chat.State, asker event.Principal, queue event.SupervisionID, now event.Time,
) (Counts, error) {
	counts, err := q.Count(queue, now)
	has := st.AdminRoles(asker)
	if err != nil || !has.Has(roles.ComplianceOfficer) {
		return counts, err
	}
	err = q.List(Selection{Queue: queue, Status: rowReported}, func(report *Item) bool {
		if !st.MayReview(asker, has, &report.ItemFacts) {
			counts.Open -= min(1, counts.Open) // the report may be newer than the count
			if report.IsOverdue(now) {
				counts.Overdue -= min(1, counts.Overdue)
			}
		}
		return true
	})
	return counts, err
}

// CountAll adds up the counts of all queues.
func (q *Queue) CountAll(st *chat.State, now event.Time) (Counts, error) {
	all, err := q.Count(event.OfficersQueue, now)
	if err != nil {
		return Counts{}, err
	}
	for supervision := range st.Supervisions() {
		one, err := q.Count(supervision.ID, now)
		if err != nil {
			return Counts{}, err
		}
		all.add(one)
	}
	return all, nil
}

func (c *Counts) add(more Counts) {
	c.Open += more.Open
	c.Overdue += more.Overdue
}

// Inquiry says who asks for the Health, and when.
type Inquiry struct {
	State      *chat.State
	Asker      event.Principal
	Configured []event.Principal // the administrators in the node's configuration
	Now        event.Time
}

// Health adds up all queues, as CountFor counts them.
func (q *Queue) Health(in *Inquiry) (Health, error) {
	all, err := q.officersHealth(in)
	if err != nil {
		return Health{}, err
	}
	for supervision := range in.State.Supervisions() {
		one, err := q.HealthOf(in, &supervision)
		if err != nil {
			return Health{}, err
		}
		all.add(one.Counts)
		all.Problems = append(all.Problems, one.Problems...)
	}
	return all, nil
}

// HealthOf looks at one supervision.
func (q *Queue) HealthOf(in *Inquiry, s *chat.Supervision) (Health, error) {
	st, now := in.State, in.Now
	counts, err := q.Count(s.ID, now)
	if err != nil {
		return Health{}, err
	}
	health := Health{Counts: counts}
	name := fmt.Sprintf("the supervision %q", s.Name)
	health.noteOverdue(name)
	canReview := func(who event.Principal) bool { return isActive(st, who) && st.AdminRoles(who).May(roles.Review) }
	if !s.Removed && !slices.ContainsFunc(s.Info.Reviewers, canReview) {
		health.note("%s has no reviewer with an enabled account and the role reviewer: "+
			"add one with `parley supervision set`", name)
	}
	if s.Period.Open && now > s.Period.Ends+lateAfter {
		health.note("period %d of %s should have closed at %s, and its sample is not drawn: "+
			"the leader's server log says why", s.Period.Number, name, s.Period.Ends.UTC().Format(time.RFC3339))
	}
	stranded, err := q.countStranded(in, s.ID)
	health.noteStranded(name, stranded)
	return health, err
}

func (q *Queue) officersHealth(in *Inquiry) (Health, error) {
	const name = "the queue of the compliance officers"
	counts, err := q.CountFor(in.State, in.Asker, event.OfficersQueue, in.Now)
	if err != nil {
		return Health{}, err
	}
	health := Health{Counts: counts}
	health.noteOverdue(name)
	if counts.Open > 0 && !hasOfficer(in.State) {
		health.note("reported or flagged messages wait for a compliance officer (%d), and there is none: "+
			"give somebody the role compliance-officer with `parley admin set`", counts.Open)
		return health, nil
	}
	stranded, err := q.countStranded(in, event.OfficersQueue)
	health.noteStranded(name, stranded)
	return health, err
}

func (h *Health) note(format string, args ...any) {
	h.Problems = append(h.Problems, fmt.Sprintf(format, args...))
}

func (h *Health) noteOverdue(queue string) {
	if h.Overdue > 0 {
		h.note("%s has %s: see `parley review list --status overdue`",
			queue, plain.Count(int(h.Overdue), "overdue item"))
	}
}

// noteStranded names neither the items nor the reason that applies, because these could identify a reporter.
func (h *Health) noteStranded(queue string, items int64) {
	if items > 0 {
		h.note("%s has %s that nobody may close, because all possible reviewers are involved, are across an "+
			"information barrier, or have escalated: appoint another compliance officer, whom no barrier applies to, "+
			"with `parley admin set ADDRESS --roles-add compliance-officer`", queue, plain.Count(int(items), "item"))
	}
}

func hasOfficer(st *chat.State) bool {
	for admin := range st.Admins() {
		if isActive(st, admin.Name) && st.AdminRoles(admin.Name).Has(roles.ComplianceOfficer) {
			return true
		}
	}
	return false
}

// isActive reports whether somebody has an enabled account, or is an administrator who needs none.
func isActive(st *chat.State, who event.Principal) bool {
	account, exists := st.User(who)
	return exists && account.Info.Enabled || strings.HasPrefix(string(who), "admin:")
}
