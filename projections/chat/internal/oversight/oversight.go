// Package oversight is the part of the room state that has content policies and supervisions. The items of the review
// queue are in package reviews.
package oversight

import (
	"fmt"
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/table"
)

// ContentPolicy is a content policy that is in force.
//
//wiregen:method code
type ContentPolicy struct {
	Name     string                  `wire:"1"`
	Info     event.ContentPolicyInfo `wire:"2"`
	Revision event.Offset            `wire:"3"` // of its latest event.ContentPolicySet
	By       event.Principal         `wire:"4"`
	At       event.Time              `wire:"5"`
}

// Supervision says whose messages are sampled, and who reviews them. It stays after its removal, for its items.
//
//wiregen:method code
type Supervision struct {
	ID       event.SupervisionID   `wire:"1"`
	Name     string                `wire:"2"`
	Info     event.SupervisionInfo `wire:"3"` // the reviewers of now, and the settings of the next period
	Revision event.Offset          `wire:"4"` // of its latest event.SupervisionSet
	Removed  bool                  `wire:"5"`
	Period   Period                `wire:"6"` // the latest one
}

// Period is a time whose messages are the population of one sample.
type Period struct {
	Number     uint64            `wire:"1"`
	Open       bool              `wire:"2"`
	Offset     event.Offset      `wire:"3"` // of its event.ReviewPeriodOpened
	Began      event.Time        `wire:"4"`
	Ends       event.Time        `wire:"5"`
	Users      []event.Principal `wire:"6"`
	Rate       uint64            `wire:"7"`
	AtLeast    uint64            `wire:"8"`
	SeedSHA256 []byte            `wire:"9"`
	SealedSeed event.Secret      `wire:"10"`
	Files      bool              `wire:"11"`
}

// IsOver reports whether an open period is to be closed. So is one that began in the future: a wrong clock has opened
// it, and its end could be years away.
func (p *Period) IsOver(now event.Time) bool { return p.Open && (now >= p.Ends || now < p.Began) }

// verdictSlots limits the number of RecentVerdict rows. Items share the slots by their offsets.
const verdictSlots = 1024

// RecentVerdict is the latest verdict on any item of one slot. With it, the leader finds out whether a node has missed
// a verdict, although the room state has no items.
//
//wiregen:method code
type RecentVerdict struct {
	Offset event.Offset     `wire:"1"` // of the event.MessageReviewed; 0: there is none
	Item   event.ReviewItem `wire:"2"`
}

func slotOf(item event.ReviewItem) string {
	return fmt.Sprintf("%03x", uint64(item.Offset)%verdictSlots)
}

// Tables is a copy-on-write value: Copy takes O(1).
type Tables struct {
	policies     table.Keyed[string, ContentPolicy]
	supervisions table.Keyed[string, Supervision]
	verdicts     table.Keyed[string, RecentVerdict]
	unread       table.Keyed[string, unreadUpload]
}

// New returns empty tables. The arguments are their row prefixes.
func New(policyRows, supervisionRows, verdictRows, uploadRows byte) Tables {
	return Tables{
		policies: table.NewKeyed(policyRows, 0,
			func(p *ContentPolicy) string { return event.FoldName(p.Name) }, (*ContentPolicy).code),
		supervisions: table.NewKeyed(supervisionRows, 0,
			func(s *Supervision) string { return keyOf(s.ID) }, (*Supervision).code),
		verdicts: table.NewKeyed(verdictRows, 0,
			func(v *RecentVerdict) string { return slotOf(v.Item) }, (*RecentVerdict).code),
		unread: table.NewKeyed(uploadRows, 0,
			func(u *unreadUpload) string { return uploadKey(u.offset) }, (*unreadUpload).code),
	}
}

func keyOf(id event.SupervisionID) string { return fmt.Sprintf("%08x", uint64(id)) }

// Rows returns the tables in the order of the arguments of New.
func (t *Tables) Rows() (policies, supervisions, verdicts, uploads table.Rows) {
	return t.policies, t.supervisions, t.verdicts, t.unread
}

// Copy returns an independent copy. Only the owner of t may call it.
func (t *Tables) Copy() Tables {
	return Tables{table.Copy(t.policies), table.Copy(t.supervisions), table.Copy(t.verdicts), table.Copy(t.unread)}
}

// PolicyCount returns the number of content policies.
func (t *Tables) PolicyCount() int { return t.policies.Len() }

// Policies returns the content policies, by name.
func (t *Tables) Policies() iter.Seq[ContentPolicy] { return t.policies.All() }

// Policy finds a content policy by its name, ignoring case.
func (t *Tables) Policy(name string) (ContentPolicy, bool) {
	return t.policies.Value(event.FoldName(name))
}

// Supervisions returns all supervisions, also removed ones, by number.
func (t *Tables) Supervisions() iter.Seq[Supervision] { return t.supervisions.All() }

// Supervision finds a supervision by its number.
func (t *Tables) Supervision(id event.SupervisionID) (Supervision, bool) {
	return t.supervisions.Value(keyOf(id))
}

// SupervisionByName finds a supervision by its name, ignoring case.
func (t *Tables) SupervisionByName(name string) (Supervision, bool) {
	for s := range t.Supervisions() {
		if event.FoldName(s.Name) == event.FoldName(name) {
			return s, true
		}
	}
	return Supervision{}, false
}

// NextID returns the number of the next new supervision.
func (t *Tables) NextID() event.SupervisionID { return event.SupervisionID(t.supervisions.Len() + 1) }

// RecentVerdict returns the latest verdict in the slot of an item. No verdict on the item is later.
func (t *Tables) RecentVerdict(item event.ReviewItem) RecentVerdict {
	latest, _ := t.verdicts.Value(slotOf(item))
	return latest
}

// SupervisionsOf returns the supervisions whose open period covers an account, ascending.
func (t *Tables) SupervisionsOf(dir *directory.Directory, user event.Principal) []event.SupervisionID {
	if t.supervisions.Len() == 0 || dir.User(user) == nil {
		return nil
	}
	var covering []event.SupervisionID
	containing := append(dir.Containing(user), event.Everyone)
	t.supervisions.Scan(func(s *Supervision) bool {
		if s.Period.Open && ListsAny(s.Period.Users, containing) {
			covering = append(covering, s.ID)
		}
		return true
	})
	return covering
}

// QueuesFiles reports whether the open period of a supervision queues every message with a file.
func (t *Tables) QueuesFiles(id event.SupervisionID) bool {
	s, _ := t.Supervision(id)
	return s.Period.Files
}

// ListsAny reports whether a sorted list has one of some principals. The tables keep their lists of principals sorted.
func ListsAny(sorted, some []event.Principal) bool {
	return slices.ContainsFunc(some, func(p event.Principal) bool {
		_, listed := slices.BinarySearch(sorted, p)
		return listed
	})
}
