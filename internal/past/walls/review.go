package walls

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/compliance/proof"
	"parley/internal/past/logreplay"
	"parley/internal/rules/effect"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Review answers an examiner's first questions about an information barrier, for the time since it was set.
type Review struct {
	Leavers       []Leaver   `json:"leavers" doc:"who has left a side; first those who then used rooms of the other"`
	LeaverCount   int        `json:"leaver_count"`
	Bridges       []Bridge   `json:"bridges" doc:"who is on neither side, and in rooms of both"`
	BridgeCount   int        `json:"bridge_count"`
	AdminActs     []AdminAct `json:"admin_acts" doc:"reads and writes; first those of people on a side"`
	AdminActCount int        `json:"admin_act_count"`
	Unavailable   string     `json:"unavailable,omitempty" doc:"why the node could not make the lists"`

	Indirect      []IndirectAccess `json:"indirect_access" doc:"first what is to review"`
	IndirectCount int              `json:"indirect_access_count"`
	Attempts      []Attempt        `json:"refused_attempts" doc:"of users, newest first"`
	AttemptCount  int              `json:"refused_attempt_count"`
}

// Leaver is somebody who has left a side.
type Leaver struct {
	PersonName
	Side     string    `json:"side" doc:"its name"`
	Left     string    `json:"left"`
	Returned string    `json:"returned,omitempty"`
	Used     []RoomUse `json:"used" doc:"rooms of the other side, or frozen ones, that they used before any return"`
	WroteTo  []RoomUse `json:"wrote_to" doc:"rooms of the side that they left, to which they wrote after such a use"`
	AnyRoom  bool      `json:"any_room,omitempty" doc:"meanwhile, they could read any room through the admin API"`
}

// RoomUse sums up how somebody has used a room.
type RoomUse struct {
	RoomName
	First string `json:"first"`
	Last  string `json:"last"`
	Wrote bool   `json:"wrote"`
}

// Bridge is somebody on neither side who is in rooms of both.
type Bridge struct {
	PersonName
	Between      []RoomName `json:"between" doc:"the first 10 rooms of the first side"`
	BetweenCount int        `json:"between_count"`
	And          []RoomName `json:"and" doc:"the same of the second side"`
	AndCount     int        `json:"and_count"`
}

// AdminAct sums up one kind of read or write through the admin API in one room.
type AdminAct struct {
	PersonName
	Side     string    `json:"side" doc:"name of the administrator's side, or of the one they had left; empty: none"`
	What     string    `json:"what" doc:"in words"`
	Room     *RoomName `json:"room,omitempty" doc:"missing: the read was not limited to rooms"`
	RoomSide string    `json:"room_side,omitempty" doc:"name of its side; both names if it was frozen"`
	Perhaps  bool      `json:"perhaps,omitempty" doc:"the record is from before format 0.4, and has no scope"`
	First    string    `json:"first"`
	Last     string    `json:"last"`
	Times    int       `json:"times"`
}

// reviewedKinds are the kinds of events that a review needs from the time of the barrier on, besides those that
// change rights and the acts of people who have left a side.
var reviewedKinds = append([]event.Kind{
	event.KindAdminRead, event.KindMessagesShown, event.KindMessagesRemoved, event.KindMessagesHidden,
	event.KindMessageImported, event.KindFileUploaded, event.KindNodeStarted, event.KindNodeLost, event.KindWallRefused,
}, indirectKinds...)

// indirectKinds are the kinds by which indirect access begins or ends. It can last from before the barrier.
var indirectKinds = append(effect.AccessKinds(), event.KindFeedRemoved, event.KindFeedClaimed)

// Review answers with the code that writes the signed report, but gives it only the events that the answers need. Each
// list has at most so many entries.
func (p Pool) Review(ctx context.Context, w *chat.Wall, most int) (*Review, error) {
	findings, err := p.examine(ctx, w, nil)
	people := map[event.Principal]bool{} // now it is known whose acts matter
	for _, address := range slices.Concat(findings.LeaverAddresses, findings.OpenedAddresses) {
		people[address] = true
	}
	if err == nil && len(people) > 0 {
		findings, err = p.examine(ctx, w, people)
	}
	if err != nil {
		return nil, fmt.Errorf("review information barrier %q: %w", w.Info.Name, err)
	}
	return showReview(p.State, &w.Info, &findings, most), nil
}

// examine replays the log with the acts of some people.
func (p Pool) examine(ctx context.Context, w *chat.Wall, people map[event.Principal]bool) (
	findings proof.WallFindings, err error,
) {
	before, err := p.Log.At(w.SetAt - 1)
	if err != nil {
		return findings, err
	}
	examiner := proof.NewWallExaminer(w.ID)
	visit := func(e *event.Envelope) error {
		if people[e.By] || logreplay.ChangesRights(e) || slices.Contains(reviewedKinds, e.Kind()) {
			return examiner.Add(e)
		}
		return nil
	}
	rights := auditindex.All{auditindex.Kinds(slices.Concat(logreplay.RightsKinds, indirectKinds)...)}
	if err := logreplay.ReadAhead(ctx, p.Index.Find(1, before, rights), p.Log, visit); err != nil {
		return findings, err
	}
	queries := []auditindex.All{rights, {auditindex.Kinds(reviewedKinds...)}}
	if len(people) > 0 {
		queries = append(queries, auditindex.All{auditindex.People(slices.Collect(maps.Keys(people))...)})
	}
	if err := logreplay.ReadAhead(ctx, p.Index.Find(before+1, p.State.Offset(), queries...), p.Log, visit); err != nil {
		return findings, err
	}
	return examiner.Findings()
}

func showReview(s *chat.State, info *event.WallInfo, findings *proof.WallFindings, most int) *Review {
	out := &Review{
		Leavers: []Leaver{}, LeaverCount: len(findings.Leavers),
		Bridges: []Bridge{}, BridgeCount: len(findings.Bridges),
		AdminActs: []AdminAct{}, AdminActCount: len(findings.AdminActs),
	}
	out.Indirect, out.IndirectCount = showIndirect(s, info, findings, most), len(findings.Indirect)
	out.Attempts, out.AttemptCount = showAttempts(s, info, findings, most), len(findings.Attempts)
	rank := func(leaver proof.WallLeaver) int {
		if leaver.WentAcross() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(findings.Leavers, func(a, b proof.WallLeaver) int { return rank(a) - rank(b) })
	for _, x := range first(findings.Leavers, most) {
		leaver := Leaver{PersonName: personAt(s, x.Who, x.Left), Side: sideName(s, info, x.Side)}
		leaver.Left = x.Left.String()
		leaver.Used, leaver.WroteTo = showUses(x.Across), showUses(x.WroteTo)
		leaver.AnyRoom = x.AnyRoom != nil
		if x.Returned != 0 {
			leaver.Returned = x.Returned.String()
		}
		out.Leavers = append(out.Leavers, leaver)
	}
	for _, x := range first(findings.Bridges, most) {
		out.Bridges = append(out.Bridges, Bridge{
			PersonName: person(s, x.Who),
			Between:    fewRooms(x.Rooms[0]), BetweenCount: len(x.Rooms[0]),
			And: fewRooms(x.Rooms[1]), AndCount: len(x.Rooms[1]),
		})
	}
	slices.SortStableFunc(findings.AdminActs, func(a, b proof.WallAdminAct) int {
		return min(int(b.Side), 1) - min(int(a.Side), 1)
	})
	for _, x := range first(findings.AdminActs, most) {
		act := AdminAct{PersonName: personAt(s, x.By, x.First), What: x.What, Perhaps: x.Perhaps}
		act.First, act.Last, act.Times = x.First.String(), x.Last.String(), x.Times
		if x.Side != 0 {
			act.Side = sideName(s, info, x.Side)
		}
		if x.HadLeft {
			act.What += ", after leaving the side"
		}
		if x.Room.ID != "" {
			act.Room, act.RoomSide = &RoomName{x.Room.ID, x.Room.Name}, sideName(s, info, x.RoomSide)
		}
		out.AdminActs = append(out.AdminActs, act)
	}
	return out
}

// personAt names who had an address at a time.
func personAt(s *chat.State, address event.Principal, at event.Time) PersonName {
	present, _ := s.Author(address, at)
	return person(s, present)
}

func showUses(uses []proof.WallRoomUse) []RoomUse {
	out := []RoomUse{}
	for _, use := range uses {
		out = append(out, RoomUse{RoomName{use.ID, use.Name}, use.First.String(), use.Last.String(), use.Wrote})
	}
	return out
}

func fewRooms(rooms []proof.WallRoom) (names []RoomName) {
	for _, room := range rooms {
		names = append(names, RoomName{room.ID, room.Name})
	}
	slices.SortFunc(names, byRoomName)
	return first(names, Few)
}
