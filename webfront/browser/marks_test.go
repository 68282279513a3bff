package browser

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// A leader of version 0.2 counts all settings of a user together. A user at that limit signs in and reads on, at the cost of
// the marks of removed rooms, and then of the oldest.
func TestAtTheLimitOfVersion02(t *testing.T) {
	p := admintest.NewIn(t, "", oldlog.Format02)
	p.BeforeSubmit = func(r chat.Request) error {
		if c, ok := r.Command.(*chat.PublishSetting); ok && len(slices.Collect(p.State().Settings(r.By))) >= chat.MaxSettings {
			if _, replaces := p.State().Setting(r.By, c.Setting.Category, c.Setting.Instance); !replaces {
				return chat.Refuse(chat.CodeTooLarge, "too many settings")
			}
		}
		return nil
	}
	h := houseOf(t, p)
	o, lobby := chat.Origin{By: aliceURI, Node: "n1"}, h.rooms["Lobby"]
	var rooms []event.RoomID
	for i := range 3 {
		info := room(h, "Lobby")
		info.Name = fmt.Sprint("Deal ", i)
		rooms = append(rooms, h.Must(t, root, &chat.CreateRoom{Info: info}).Result.Room)
		h.Must(t, o, h.State().MarkCommand(aliceURI, &chat.ChangeMark{Room: rooms[i], Change: chat.MarkRead}))
	}
	for i := range uint64(chat.MaxSettings - len(rooms)) {
		h.Must(t, o, &chat.PublishSetting{Setting: event.Setting{Category: "other", Instance: i}})
	}
	h.Must(t, root, &chat.RemoveRoom{ID: rooms[2]})
	opened := func() (all []bool) {
		for _, id := range append(rooms, lobby) {
			all = append(all, h.State().Mark(aliceURI, id).Opened)
		}
		return all
	}
	alice := h.tab(t).signIn("alice")
	if got := opened(); !slices.Equal(got, []bool{true, true, false, false}) {
		t.Errorf("after the sign-in: %v", got)
	}
	alice.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{}, nil, 204)
	if got := opened(); !slices.Equal(got, []bool{false, true, false, true}) {
		t.Errorf("after a new mark: %v", got)
	}
}
