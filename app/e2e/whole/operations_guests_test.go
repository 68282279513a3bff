package whole

import (
	"fmt"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

const (
	guestOracle       = "guests"
	guestKnowsOthers  = "a guest's directory is not the list of the room's members"
	guestReadsOthers  = "a guest is shown something of another room"
	guestOutlivesRoom = "a guest without a room can still ask"
)

// hostGuest invites a guest into a new room, lets the guest look around, and takes the guest out again.
func hostGuest(w *world) {
	admin := func(format string, args ...any) pooltest.Reply { return w.send(w.admin(), format, args...) }
	admin(`POST /categories {"name":"Clients","guests":true,"allowed_members":{"set":["*"]},"file_upload":true}`)
	known := len(w.rooms)
	if w.createRoom(admin, "Clients", "secret", w.somebody()); len(w.rooms) == known {
		return
	}
	own, address := w.rooms[known], fmt.Sprintf("guest%d@client.test", w.step.number)
	invited := admin(`POST /invitations {"list":%q,"guest":true,"rooms":[%q],"until":%q,"no_mail":true}`,
		address, own.id, w.pool.Now().AddDate(0, 1, 0).Format(time.RFC3339))
	if !invited.OK() {
		return
	}
	_, link, _ := strings.Cut(pooltest.Decode[adminapi.Invitations](w.t, invited).People[0].Link, "#password=")
	guest := w.pool.Browser(w.pool.Running()[0])
	if guest.Do(`POST /session/link {"link":%q,"password":"a long one, of a client"}`, link).OK() {
		w.pool.Settle()
		w.compareGuestWithRoom(guest, own)
	}
	if admin(`PATCH /rooms/%s {"members":{"remove":[%q]}}`, own.id, address).OK() {
		if w.pool.Settle(); guest.Do("GET /me").OK() {
			w.report(guestOracle, guestOutlivesRoom, "%s", address)
		}
	}
}

func (w *world) compareGuestWithRoom(guest *pooltest.Client, own *room) {
	for _, path := range []string{"/rooms", "/mentions", "/threads", "/messages?text=" + commonWord} {
		for shown := range w.wordsIn(guest.Do("GET %s", path).Text) {
			if shown.room != own {
				w.report(guestOracle, guestReadsOthers, "%s by %s", shown, path)
			}
		}
	}
	reply := guest.Do("GET /directory")
	if !reply.OK() {
		return
	}
	details := w.admin().Must("GET /rooms/%s", own.id).Text
	for _, person := range pooltest.Decode[struct{ People []struct{ Address string } }](w.t, reply).People {
		if !strings.Contains(details, `"sip:`+person.Address+`"`) {
			w.report(guestOracle, guestKnowsOthers, "%s", person.Address)
		}
	}
}
