package sipfront_test

import (
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

func expectTitles(t *testing.T, reply *xccos.Data, want ...string) {
	t.Helper()
	var got []string
	for _, room := range reply.Chans {
		got = append(got, room.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the titles are %q, want %q", got, want)
	}
}

// Alice's Pidgin has a window with the title Operations. Then the rooms change, and she opens the lobby.
func TestPidginGetsNoTitleOfAnotherWindow(t *testing.T) {
	rename := func(s *server) { s.renameRoom(ops, "Ops") }
	renameAgain := func(s *server) { s.renameRoom(ops, "Works") }
	renameBack := func(s *server) { s.renameRoom(ops, "Operations") }
	swap := func(s *server) { s.renameRoom(ops, "Lobby") }
	reuse := func(s *server) { s.renameRoom(lobby, "OPERATIONS") }
	imitate := func(s *server) { s.renameRoom(lobby, "A (1a2b3c4d)") }
	remove := func(s *server) { s.must(&chat.RemoveRoom{ID: s.id(ops)}) }
	expel := func(s *server) {
		s.changeRoom(ops, func(*event.RoomInfo) {}, event.Access{Principal: principal("alice")})
	}
	passOnHiddenName := func(s *server) {
		s.renameRoom(board, "Council")
		s.renameRoom(lobby, "Board")
	}
	const distinct = "OPERATIONS (00000000)"
	type changes = []func(*server)
	for name, c := range map[string]struct {
		changes         changes
		online, offline string // the lobby's title, by where Pidgin was during the changes
	}{
		"rename":                {changes{rename}, "Lobby", "Lobby"},
		"rename back":           {changes{rename, renameBack}, "Lobby", "Lobby"},
		"reuse":                 {changes{rename, reuse}, distinct, distinct},
		"two renames and reuse": {changes{rename, renameAgain, reuse}, distinct, distinct},
		"swap":                  {changes{rename, reuse, swap}, distinct, distinct},
		"a hidden room's name":  {changes{passOnHiddenName}, "Board", "Board"},
		"an imitated title":     {changes{imitate}, "A (1a2b3c4d) (00000000)", "A (1a2b3c4d) (00000000)"},
		"removal":               {changes{remove}, "Lobby", "Lobby (00000000)"},
		"removal and reuse":     {changes{rename, remove, reuse}, distinct, distinct},
		"lost access and reuse": {changes{expel, rename, reuse}, distinct, distinct},
	} {
		t.Run(name, func(t *testing.T) {
			s := serve(t, nil)
			online := s.client("alice", openClient, func(o *siptest.Options) { o.Epid = "desktop" })
			expectTitles(t, online.Join(ops), "Operations")
			for _, change := range c.changes {
				change(s)
			}
			expectTitles(t, online.Join(lobby), c.online)

			returning := s.client("alice", openClient, func(o *siptest.Options) { o.Epid = "laptop" })
			returning.BJoin(ops)
			expectTitles(t, returning.Join(lobby), c.offline)
			check(t, online, returning)
		})
	}
}

func TestTitlesInOneBJoin(t *testing.T) {
	s := serve(t, nil)
	s.renameRoom(lobby, "Hall")
	s.renameRoom(lobby, "Lobby")
	s.renameRoom(ops, "Ops")
	pidgin := s.client("alice", openClient)
	expectTitles(t, pidgin.BJoin(lobby, ops, board), "Lobby", "Ops") // neither its own name nor a refusal counts

	s.renameRoom(lobby, "Operations")
	secondPidgin, otherClient := s.client("bob", openClient), s.client("bob")
	expectTitles(t, secondPidgin.BJoin(lobby, ops), "Operations (00000000)", "Ops")
	expectTitles(t, otherClient.BJoin(lobby, ops), "Operations", "Ops")
	check(t, pidgin, secondPidgin, otherClient)
}
