package chat

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
)

// wallCommand reads commands about walls, nil for others.
func (x *transcript) wallCommand(w *words) Command {
	room := func() event.RoomID { return event.RoomID(x.id(w.arg(1))) }
	switch w.arg(0) {
	case "new-wall":
		id := x.env().NewID()
		x.name(id, w.arg(1))
		return &SetWall{ID: event.WallID(id), Info: event.WallInfo{Name: w.arg(1), A: principal(w.arg(2)), B: principal(w.arg(3)), Exempt: x.rooms(w.plain[4:])}}
	case "exempt":
		wall, _ := x.s.WallByName(w.arg(1))
		wall.Info.Exempt = x.rooms(w.plain[2:])
		return &SetWall{ID: wall.ID, Info: wall.Info}
	case "remove-wall":
		return &RemoveWall{ID: event.WallID(x.id(w.arg(1)))}
	case "choose-side":
		return &ChooseSide{Wall: event.WallID(x.id(w.arg(1))), Side: map[string]event.Side{"a": event.SideA, "b": event.SideB}[w.arg(2)], Rooms: x.rooms(w.plain[3:])}
	case "ask-crossing":
		return &AskCrossing{Room: room(), User: principal(w.arg(2)), Reason: w.str("reason", "a deal"), Until: x.now + event.Time(w.num("hours", 1))*event.Time(time.Hour)}
	case "approve-crossing":
		return &ApproveCrossing{Room: room(), User: principal(w.arg(2)), Revision: event.Offset(w.num("revision", 0))}
	case "end-crossing":
		return &EndCrossing{Room: room(), User: principal(w.arg(2))}
	case "open-direct":
		return &OpenDirect{With: principals(w.arg(1))}
	}
	return nil
}

// BenchmarkWalls takes the largest pool, and tells what a right costs without walls and with 50, and how long the leader needs to
// decide and fold some changes. Everybody is on a side of several walls, and roles are random, so nearly all rooms are concerned.
//
//	go test ./projections/chat -run XXX -bench Walls
func BenchmarkWalls(b *testing.B) {
	l := benchLimits()
	plain, cases := l.build(b), l.cases()
	plain.state.Head.Format = event.NewestFormat
	timed := func(s *State, c Command) time.Duration {
		start := time.Now()
		d, err := Decide(s, Request{Origin: admin, Command: c}, Env{At: s.At() + 1, NewID: func() string { return limitsID(7, int(s.Offset())) }})
		if err == nil {
			err = s.FoldDrafts(d.Events, s.At()+1)
		}
		if err != nil {
			b.Fatal(err)
		}
		return time.Since(start)
	}
	// Units 1 to 4 have a fifth of the accounts each, and 5 to 9 a fiftieth. Those from 10 on are inside them.
	wall := func(s *State, a, z int) time.Duration {
		return timed(s, &SetWall{Info: event.WallInfo{Name: fmt.Sprint("Wall ", s.state.WallTable.Len()), A: event.UnitPrincipal(limitsUnit(a)), B: event.UnitPrincipal(limitsUnit(z))}})
	}
	walled, slowest := plain.Clone(), time.Duration(0)
	for n := 0; walled.state.WallTable.Len() < 49; n++ {
		if a, z := 1+n%9, 10+n*7%(l.units/10); z/10 != a && z/100 != a {
			slowest = max(slowest, wall(walled, a, z))
		}
	}
	last := wall(walled, 1, 2)
	fmt.Printf("a new wall between two fifths of the accounts: %v as the first, %v as the fiftieth; the slowest of the others: %v\n", wall(plain.Clone(), 1, 2), last, slowest)
	for _, name := range []string{"none", "fifty"} {
		s := map[string]*State{"none": plain, "fifty": walled}[name]
		b.Run("right/"+name, func(b *testing.B) {
			b.ReportAllocs()
			for n := 0; b.Loop(); n++ {
				s.Rights(cases[n%len(cases)].room, cases[n%len(cases)].user)
			}
		})
		b.Run("person-changes-sides/"+name, func(b *testing.B) {
			s := s.Clone()
			for n := 0; b.Loop(); n++ {
				u, _ := s.User(cases[n%len(cases)].user)
				u.Info.Unit = limitsUnit(1 + n%2)
				timed(s, &ChangeUser{User: u.URI, Info: u.Info})
			}
		})
		b.Run("new-room/"+name, func(b *testing.B) {
			s := s.Clone()
			for n := 0; b.Loop(); n++ {
				timed(s, &CreateRoom{Info: event.RoomInfo{Name: fmt.Sprint("New ", n), Category: event.CategoryID(limitsID(4, 0))},
					Access: []event.Access{{Principal: event.UnitPrincipal(limitsUnit(l.units - 1)), Role: event.RoleMember}}})
			}
		})
		b.Run("category-changes/"+name, func(b *testing.B) {
			s := s.Clone()
			for n := 0; b.Loop(); n++ {
				g, _ := s.Category(event.CategoryID(limitsID(4, 0)))
				g.Info.Denied = []event.Principal{event.GroupPrincipal(limitsGroup(l.groups - 2 - n%2))}
				timed(s, &ChangeCategory{ID: g.ID, Info: g.Info})
			}
		})
	}
}
