package walls

import (
	"cmp"
	"slices"

	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// IndirectAccess sums up acts by which somebody could reach the accounts or the content of a side.
type IndirectAccess struct {
	PersonName
	Side      string     `json:"side" doc:"name of their side, or of the one they had left; empty: none"`
	Kind      string     `json:"kind" doc:"such as set_password, widen_feed, leave_side or change_authors"`
	What      string     `json:"what" doc:"in words"`
	Rooms     []RoomName `json:"rooms" doc:"the first 10 of a side that the account then used, or the feed selects"`
	RoomCount int        `json:"room_count"`
	AnyRoom   bool       `json:"any_room,omitempty" doc:"it is not limited to rooms"`
	ToReview  bool       `json:"to_review" doc:"it qualifies the verdict of the signed report"`
	First     string     `json:"first"`
	Last      string     `json:"last"`
	Times     int        `json:"times"`
}

// Attempt sums up equal attempts of a user that the barrier has stopped.
type Attempt struct {
	PersonName
	Side    string    `json:"side" doc:"name of their side; empty: none"`
	What    string    `json:"what" doc:"in words"`
	Room    *RoomName `json:"room,omitempty" doc:"missing: it did not exist"`
	AtLimit bool      `json:"at_limit,omitempty" doc:"further attempts of that hour are not recorded"`
	First   string    `json:"first"`
	Last    string    `json:"last"`
	Times   int       `json:"times" doc:"equal attempts count once an hour"`
}

func showIndirect(s *chat.State, info *event.WallInfo, findings *proof.WallFindings, most int) []IndirectAccess {
	rank := func(x proof.WallIndirectAccess) int {
		switch {
		case x.Side != 0:
			return 0
		case x.ToReview:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(findings.Indirect, func(a, b proof.WallIndirectAccess) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Last, a.Last))
	})
	nameOf := func(side event.Side) string { return optionalSideName(s, info, side) }
	out := []IndirectAccess{}
	for _, x := range first(findings.Indirect, most) {
		out = append(out, IndirectAccess{
			PersonName: personAt(s, x.By, x.First), Side: nameOf(x.Side), Kind: string(x.Kind), What: x.What(nameOf),
			Rooms: append([]RoomName{}, fewRooms(x.Rooms)...), RoomCount: len(x.Rooms), AnyRoom: x.AnyRoom,
			ToReview: x.ToReview, First: x.First.String(), Last: x.Last.String(), Times: x.Times,
		})
	}
	return out
}

func showAttempts(s *chat.State, info *event.WallInfo, findings *proof.WallFindings, most int) []Attempt {
	slices.Reverse(findings.Attempts)
	out := []Attempt{}
	for _, x := range first(findings.Attempts, most) {
		attempt := Attempt{
			PersonName: personAt(s, x.By, x.First), Side: optionalSideName(s, info, x.Side), What: x.What,
			AtLimit: x.AtLimit, First: x.First.String(), Last: x.Last.String(), Times: x.Times,
		}
		if x.Room.ID != "" {
			attempt.Room = &RoomName{x.Room.ID, x.Room.Name}
		}
		out = append(out, attempt)
	}
	return out
}

// optionalSideName is sideName, and empty for no side.
func optionalSideName(s *chat.State, info *event.WallInfo, side event.Side) string {
	if side == 0 {
		return ""
	}
	return sideName(s, info, side)
}
