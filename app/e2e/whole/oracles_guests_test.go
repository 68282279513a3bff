package whole

// These oracles check that a guest knows only the rooms and people that the guest shares, and only until the end.

import (
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	guestOracle       = "guests"
	guestLearnsName   = "a guest learns of something outside the guest's rooms"
	guestListsOthers  = "a guest's directory is not the people of the guest's rooms"
	guestOutlivesRoom = "a guest whose last room is gone can still chat"
	guestOutlivesEnd  = "a guest's browser works after the end"
	guestEndMoves     = "an invitation changes a guest's end date without a confirmation"
)

// insideNames finds the names of people, and those of the things that only staff know.
var insideNames = regexp.MustCompile(`Kim \w+|Listed Person|officer@|admin:|Office|Trading|Clients|East|West|Deals`)

// noteLearnt notes the names in a text that a person has got.
func (p *person) noteLearnt(text, how string) {
	if !p.guest {
		return
	}
	for _, name := range insideNames.FindAllString(text, -1) {
		if p.learnt[name] == "" {
			p.learnt[name] = how
		}
	}
}

func compareGuestsWithTheirRooms(w *world, complain complaint) {
	w.collect()
	for _, guest := range w.people {
		if !guest.guest {
			continue
		}
		for name, how := range guest.learnt {
			isMet := func(p *person) bool { return strings.HasPrefix("Kim "+p.surname, name) && w.mayHaveMet(guest, p) }
			if !slices.ContainsFunc(w.people, isMet) { // by a prefix, because a stream may have arrived in part
				complain(guestLearnsName, "%s got %q by %s", guest, name, how)
			}
		}
		for sent, how := range guest.shown {
			if sent.room != nil && !sent.room.direct && !sent.room.knownTo[guest] && !sent.isQuery() {
				complain(guestLearnsName, "%s got the %s %s by %s", guest, sent.kind, sent, how)
			}
		}
		if w.step.operation != nil && w.step.operation.through.changesRights() {
			w.compareGuestWithRights(guest, complain)
		}
	}
}

// mayHaveMet reports whether two people have ever had the same room.
func (w *world) mayHaveMet(guest, p *person) bool {
	isShared := func(r *room) bool { return r.knownTo[guest] && r.mayBeKnownTo(p) }
	return p == guest || slices.ContainsFunc(w.rooms, isShared)
}

func (w *world) compareGuestWithRights(guest *person, complain complaint) {
	if guest.disabled || guest.removed {
		guest.hadRoom = false
		if guest.tab == nil {
			return
		}
		if !pooltest.Within(pooltest.Patience, guest.tab.Ended) || guest.formerBrowser.Do("GET /me").OK() {
			complain(guestOutlivesEnd, "%s", guest)
		}
		guest.tab = nil // once is enough, and a restore may replace its pool
		return
	}
	listed := w.admin().Must("GET /rooms?category=%s&member=%s", guestCategory, guest.name).Text
	hasRoom := len(w.namedRoomsWhere(func(r *room) bool { return strings.Contains(listed, r.id) })) > 0
	if guest.hadRoom && !hasRoom {
		complain(guestOutlivesRoom, "%s", guest)
	}
	guest.hadRoom = len(w.roomsOf(guest)) > 0
	if guest.browser != nil {
		w.compareDirectoryWithRooms(guest, complain)
	}
}

// compareDirectoryWithRooms compares a guest's directory with `room why`. Managers need not be able to read a room.
func (w *world) compareDirectoryWithRooms(guest *person, complain complaint) {
	reply := guest.browser.Do("GET /directory")
	if !reply.OK() {
		return
	}
	w.result.counts["directories of guests compared"]++
	listed := pooltest.Decode[struct{ People []struct{ Address string } }](w.t, reply).People
	for _, p := range w.present() {
		reads, manages := p == guest, false
		for _, r := range w.roomsOf(guest) {
			roles := pooltest.Decode[struct{ Managers []string }](w.t, w.admin().Must("GET /rooms/%s", r.id))
			reads, manages = reads || w.mayRead(p, r), manages || slices.Contains(roles.Managers, p.uri())
		}
		isListed := slices.Contains(listed, struct{ Address string }{p.address()})
		if reads && !isListed || isListed && !reads && !manages {
			complain(guestListsOthers, "%s has %v, and shares a room with %s: %t", guest, listed, p, reads)
		}
	}
}
