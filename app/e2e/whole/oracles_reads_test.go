package whole

// These oracles compare what clients were sent with the rights, and with what the pool has recorded.

import (
	"maps"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// compareShownWithRights looks at what was pushed to people. world.watched looks at the answers to their requests.
func compareShownWithRights(w *world, complain complaint) {
	w.collect()
	for _, p := range w.people {
		for _, l := range p.listeners {
			for sent := range l.shown {
				if sent.message == nil || sent.admitted[p] {
					continue
				}
				sent.admitted[p] = w.mayRead(p, sent.room)
				if !sent.admitted[p] {
					complain("a client is sent a message of a room that the person may not read",
						"%s: %s to %s", p, sent, l.name)
				}
			}
		}
		for sent, how := range p.shown {
			if sent.kind == roomName && !sent.room.mayBeKnownTo(p) {
				complain("somebody learns the name of a secret room", "%s got %s by %s", p, sent, how)
			}
			if sent.owner != nil && sent.owner != p {
				complain("somebody gets a colleague's search or section", "%s got %s by %s", p, sent, how)
			}
		}
	}
}

func (r *room) mayBeKnownTo(p *person) bool { return r.wasFindable || r.knownTo[p] }

// A readMarker is how the web client learns which messages of a room are unread.
type readMarker struct {
	ID                       string
	Read                     uint64
	Visitor                  bool
	Seen, Skipped, Aside     []uint64
	Imports, Removed, Folded [][2]uint64
}

func (r *readMarker) hasRead(id uint64) bool {
	return id <= r.Read && !slices.Contains(r.Skipped, id) || slices.Contains(r.Seen, id)
}

func (r *readMarker) isUnread(id uint64) bool {
	covers := func(span [2]uint64) bool { return span[0] <= id && id <= span[1] }
	return !r.Visitor && !r.hasRead(id) && !slices.Contains(r.Aside, id) &&
		!slices.ContainsFunc(slices.Concat(r.Imports, r.Removed, r.Folded), covers)
}

// compareReadMarkersWithShown checks that an unread message becomes read only if its reader marks it, or answers on a
// device that has shown it. It looks at the person who has acted, and at those who have SIP devices.
func compareReadMarkersWithShown(w *world, complain complaint) {
	w.collect()
	for _, p := range w.online() {
		if p != w.actor && !slices.Contains(w.people[:2], p) {
			continue
		}
		state, _ := firstEvent[struct{ Rooms []readMarker }](w, p, "", "state")
		wasUnread := p.unread
		p.unread = map[*word]bool{}
		for _, marker := range state.Rooms {
			for _, m := range w.messages {
				first := m.versions[0]
				if m.room.id != marker.ID || m.author == p || m.withdrawn {
					continue
				}
				p.unread[first] = marker.isUnread(m.id)
				mayBeRead := slices.ContainsFunc(m.versions, func(version *word) bool { return p.mayBeRead[version] })
				switch {
				case !wasUnread[first] || marker.Visitor || !marker.hasRead(m.id) || mayBeRead:
				case !w.historyShows(p, m): // a marker passes what is gone, and a job may have removed it just now
				default:
					complain("a message becomes read that no device has shown", "%s has read %s, message %d: %+v",
						p, m, m.id, marker)
				}
			}
		}
	}
}

// isIn reports whether some words include a version of the message.
func (m *message) isIn(words wordSet) bool {
	return slices.ContainsFunc(m.versions, func(version *word) bool { return words[version] })
}

func (p *person) shownWords() wordSet {
	words := wordSet{}
	for shown := range maps.Keys(p.shown) {
		words[shown] = true
	}
	return words
}

// A reader is a row of "Who saw this?".
type reader struct {
	By, Way string
	Perhaps bool
}

// compareReadersWithShown checks "Who saw this?" in both directions.
func compareReadersWithShown(w *world, complain complaint) {
	addresses, shown := w.presentAddresses(), map[*person]wordSet{}
	for _, p := range w.present() {
		shown[p] = p.shownWords()
	}
	for _, m := range w.messages {
		if m.room.removed {
			continue
		}
		readers := pooltest.Decode[[]reader](w.t, w.officer().Do("GET /rooms/%s/readers?id=%d", m.room.id, m.id))
		ways := map[*person][]string{}
		for _, row := range readers {
			p := addresses[row.By]
			ways[p] = append(ways[p], row.Way)
			if p != nil && p != m.author && !row.Perhaps && row.Way != "download" && !m.isIn(shown[p]) && !m.withdrawn {
				complain("Who saw this? is sure of a reader who was not sent the message",
					"%s in %s: %+v", m, m.room, row)
			}
		}
		for _, p := range w.present() {
			if m.isIn(shown[p]) && len(ways[p]) == 0 {
				complain("Who saw this? lacks somebody who was sent the message",
					"%s in %s, %s: %+v", m, m.room, p, readers)
			}
			if m.file == nil || !shown[p][m.file.content] {
				continue
			}
			way, kind := "download", "Who saw this? lacks a download"
			if strings.Contains(p.shown[m.file.content], "/messages?") { // a search
				way, kind = "excerpt", "Who saw this? lacks an excerpt"
			}
			if !slices.Contains(ways[p], way) {
				complain(kind, "%s has got the file of %s in %s: %+v", p, m, m.room, readers)
			}
		}
	}
}

func (w *world) presentAddresses() map[string]*person {
	addresses := map[string]*person{}
	for _, p := range w.present() {
		addresses[p.uri()] = p
	}
	return addresses
}

// compareRecordedReadsWithSent checks that a SIP client was sent the messages that its recorded reads name. A record
// may name messages that were not kept, so this looks only at those that are in the history even now.
func compareRecordedReadsWithSent(w *world, complain complaint) {
	type historyRead struct{ First, Last uint64 }
	for _, e := range w.pool.Events(1, "kind=history_read") {
		d := w.signInOf(e)
		if d == nil {
			continue
		}
		read := pooltest.DecodeLines[historyRead](w.t, e.Line)[0]
		for _, m := range w.messages {
			isNamed := m.room.id == idOfRoom(e.Room) && read.First <= m.id && m.id <= read.Last
			// A record precedes its instant message, which a device that hangs up does not get.
			hasHungUp := d.Received.Ended() && (m.room.direct || d.program == softphone)
			if !isNamed || hasHungUp || m.isIn(d.shown) || !w.isInHistory(m) {
				continue
			}
			complain("the audit log records a read of a message that was not sent",
				"event %d says that %s got %s in %s", e.Offset, d, m, m.room)
		}
	}
}

// signInOf returns the sign-in of a SIP client that has caused an event, or nil.
func (w *world) signInOf(e pooltest.Event) *device {
	for _, d := range slices.Backward(w.signIns) {
		if d.since < e.Offset && strings.HasPrefix(e.Endpoint, d.endpoint()) {
			return d
		}
	}
	return nil
}

// isInHistory reports whether a message has a single version, which the history of somebody shows.
func (w *world) isInHistory(m *message) bool {
	return len(m.versions) == 1 && slices.ContainsFunc(w.online(), func(p *person) bool {
		return w.mayRead(p, m.room) && w.historyShows(p, m)
	})
}

func (w *world) historyShows(p *person, m *message) bool {
	return m.isIn(w.wordsIn(p.browser.Do("GET /rooms/%s/posts?ids=%d", m.room.id, m.id).Text))
}
