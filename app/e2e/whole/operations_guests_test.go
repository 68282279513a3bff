package whole

// This file brings guests into a world. From then on they are people, whom all other operations choose too.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

const (
	guestCategory = "Clients"
	guestDomain   = "client.test"
)

func (w *world) guests() []*person {
	return slices.DeleteFunc(w.present(), func(p *person) bool { return !p.guest })
}

func (w *world) staff() []*person {
	return slices.DeleteFunc(w.present(), func(p *person) bool { return p.guest })
}

// namedRoomsWhere returns the rooms that meet a condition, without direct conversations.
func (w *world) namedRoomsWhere(meets func(*room) bool) []*room {
	return slices.DeleteFunc(w.existingRooms(), func(r *room) bool { return r.direct || !meets(r) })
}

func (w *world) roomsOf(p *person) []*room {
	return w.namedRoomsWhere(func(r *room) bool { return w.mayRead(p, r) })
}

// someGuestRoom returns a room of the guest category, which may be new. It is nil if the pool refuses a new one.
func (w *world) someGuestRoom() *room {
	if !slices.Contains(w.categories, guestCategory) {
		w.admin().Must(`POST /categories {"name":%q,"guests":true,"allowed_members":{"set":["*"]},`+
			`"creators":{"set":["*"]},"file_upload":true,"direct_conversations":true}`, guestCategory)
		w.categories = append(w.categories, guestCategory)
	}
	find := func() []*room {
		listed := w.admin().Must("GET /rooms?category=%s", guestCategory).Text
		return w.namedRoomsWhere(func(r *room) bool { return strings.Contains(listed, r.id) })
	}
	if rooms := uint64(len(find())); w.dice.oneIn(1 + rooms*rooms) {
		w.createRoom(w.sendWithPreview, guestCategory, "secret", pick(w.dice, w.staff()...), pick(w.dice, w.staff()...))
	}
	return pick(w.dice, find()...)
}

// someEndDate is half a day away from the times to which other operations move the clock.
func (w *world) someEndDate() string {
	days := time.Duration(pick(w.dice, 0, 2, 100, 100))
	return w.pool.Now().Add(days*pooltest.Day + pooltest.Day/2).Format(time.RFC3339)
}

// inviteGuest invites a new or an earlier guest into a room. The guest accepts, and posts.
func inviteGuest(w *world) {
	const mostGuests = 2
	r, guest := w.someGuestRoom(), pick(w.dice, w.guests()...)
	if r == nil {
		return
	}
	if guest == nil || len(w.guests()) < mostGuests && w.dice.oneIn(2) {
		guest = w.addPerson(fmt.Sprint("guest", w.step.number), fmt.Sprint("Client", w.step.number))
		guest.guest, guest.removed, guest.name = true, true, guest.id+"@"+guestDomain
	}
	until, endBefore := w.someEndDate(), w.endDateOf(guest)
	hasEndDate := endBefore.After(w.pool.Now())
	if hasEndDate && !w.isUpgrading() && w.dice.hash("keeps the end date")%2 == 0 {
		until = ""
	}
	reply := w.sendWithPreview(`POST /invitations {"list":"Kim %s <%s>","guest":true,"rooms":[%q],"until":%q,`+
		`"no_mail":true,"domains":[%q]}`, guest.surname, guest.name, r.id, until, guestDomain)
	w.pool.Settle()
	isUnasked := until == "" || !w.intent.confirmed && !w.isUpgrading()
	if end := w.endDateOf(guest); hasEndDate && isUnasked && end.Unix() != endBefore.Unix() {
		w.report(guestOracle, guestEndMoves, "%s: from %v to %v", guest, endBefore, end)
	}
	link := passwordLinkIn(reply.Text)
	if link == "" {
		w.heldUpf("%+v", pooltest.Decode[adminapi.Invitations](w.t, reply).People)
		return
	}
	guest.removed, r.knownTo[guest] = false, true
	w.pool.Settle()
	browser := w.watched(w.pool.Browser(w.nodeOf(guest)), guest)
	browser.Must(`POST /session/link {"link":%q,"password":%q}`, link, pooltest.Password)
	browser.Must("DELETE /session")
	w.pool.Settle()
	w.signedOut(guest)
	w.rightsChanged()
	w.reconnect()
	w.postIn(r, guest, "")
	w.result.counts["guests invited"]++
}

// withGuest makes an operation on a guest and one of the guest's rooms. While there is none, it invites one.
func withGuest(run func(*world, *person, *room)) func(*world) {
	return func(w *world) {
		if guest := pick(w.dice, w.guests()...); guest != nil && guest.browser != nil {
			if r := pick(w.dice, w.roomsOf(guest)...); r != nil {
				run(w, guest, r)
				return
			}
		}
		w.aside(func() { inviteGuest(w) })
	}
}

// talkWithGuest lets a guest post, ask about somebody, and write to a person of the room.
func talkWithGuest(w *world, guest *person, r *room) {
	w.postIn(r, guest, "")
	w.postIn(r, w.somebodyIn(r), "")
	anybody := w.somebodyElse(guest)
	w.web(guest)("GET /people/%s", anybody.address())
	w.web(guest)("GET /people?groups=true&find=%s", pick(w.dice, "kim", "east", "west", "guests"))
	w.web(guest)("GET /rooms/%s/names?find=kim", r.id)
	w.web(guest)("PUT /presence?tab=main&person=%s", anybody.address())
	if partner := w.somebodyIn(r); partner != guest {
		w.writeTo(guest, partner.name)
	}
}

// changeGuest changes a guest's rooms, or the end date.
func changeGuest(w *world, guest *person, r *room) {
	switch pick(w.dice, "date", "remove", "add", "add", "move", "colleague") {
	case "date":
		w.sendWithPreview(`PATCH /users/%s {"guest_until":%q}`, guest.name, w.someEndDate())
	case "remove":
		w.sendWithPreview(`PATCH /rooms/%s {"members":{"remove":[%q]}}`, r.id, guest.name)
	case "add":
		if other := w.someGuestRoom(); other != nil {
			const add = `PATCH /rooms/%s?share_history=true {"members":{"add":[%q]}}`
			isAdded := w.web(w.somebodyIn(other))(add, other.id, guest.name).OK()
			other.knownTo[guest] = other.knownTo[guest] || isAdded
		}
	case "move":
		w.runWithPreview("room", "set", r.id, "--category", w.categories[0])
	case "colleague":
		colleague, change := pick(w.dice, w.staff()...), pick(w.dice, "add", "remove")
		r.knownTo[colleague] = r.knownTo[colleague] || change == "add"
		w.sendWithPreview(`PATCH /rooms/%s {"members":{%q:[%q]}}`, r.id, change, colleague.name)
	}
}

type guestAccount struct {
	MayChat bool      `json:"may_chat"`
	Until   time.Time `json:"guest_until"`
}

// endDateOf returns the zero time for a guest without an account.
func (w *world) endDateOf(guest *person) time.Time {
	if reply := w.pool.Admin().Do("GET /users/%s", guest.name); reply.OK() {
		return pooltest.Decode[guestAccount](w.t, reply).Until
	}
	return time.Time{}
}

// followGuests notes whose access the pool has ended by itself, and waits for that if the end date has come.
func (w *world) followGuests() {
	for _, guest := range w.guests() {
		var account guestAccount
		isSettled := pooltest.Within(pooltest.Patience, func() bool {
			account = pooltest.Decode[guestAccount](w.t, w.pool.Admin().Must("GET /users/%s", guest.name))
			return !account.MayChat || account.Until.After(w.pool.Now())
		})
		if !isSettled {
			w.t.Fatalf("a guest stays enabled after the end date: %s, %+v", guest, account)
		}
		wasDisabled := guest.disabled
		if guest.disabled = !account.MayChat; guest.disabled && !wasDisabled {
			w.result.counts["guests ended by the pool"]++
			w.pool.Settle()
			w.signedOut(guest)
			w.rightsChanged()
		}
	}
}
