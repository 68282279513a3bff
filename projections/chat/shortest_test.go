package chat

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// keptWorld is a pool, and a plain reading of the shortest retention: each message has the latest date that it was ever promised.
type keptWorld struct {
	*testPool
	t        *testing.T
	rng      *rand.Rand
	rooms    []event.RoomID
	cats     []event.CategoryID
	messages []*keptMessage
	made     int
	counts   map[string]int
}

type keptMessage struct {
	event.Posting
	room          event.RoomID
	until         event.Time
	gone, offBook bool // offBook: in no history
}

func anyOf[T any](w *keptWorld, from []T) T { return from[w.rng.IntN(len(from))] }

func (w *keptWorld) in(room event.RoomID) (out []*keptMessage) {
	for _, m := range w.messages {
		if m.room == room && !m.gone {
			out = append(out, m)
		}
	}
	return out
}

// give gives a command, follows its events, and fails if one of them erases a message too early.
func (w *keptWorld) give(o Origin, c Command) (Decision, error) {
	w.t.Helper()
	envelopes, d, err := w.do(o, c)
	if err != nil && AsRefusal(err).Rule == RuleShortest {
		w.counts[fmt.Sprintf("refused %T", c)]++
	}
	for _, e := range envelopes {
		if m, ok := event.MessageOf(&e); ok {
			ref := event.MessageRef{MessageID: m.ID, Offset: e.Offset}
			w.messages = append(w.messages, &keptMessage{Posting: event.Posting{MessageRef: ref, By: m.By, At: m.At}, room: e.Room, offBook: m.Unlogged})
		}
		erases, takes := event.RemovalOf(&e), event.RemovalOf(event.ForUsers(&e))
		for _, m := range w.in(e.Room) {
			if erases != nil && erases(m.MessageRef, m.By, m.At) {
				if m.gone = true; e.At < m.until {
					w.t.Fatalf("%T %+v erases %+v at %d", c, e.Event, *m, e.At)
				}
				w.counts[fmt.Sprintf("erased by %T", c)]++
			} else if takes != nil && takes(m.MessageRef, m.By, m.At) {
				m.offBook = true
				w.counts[fmt.Sprintf("hidden by %T", c)]++
			}
		}
	}
	for _, m := range w.messages {
		if r, ok := w.s.Room(m.room); ok {
			if g, _ := w.s.Category(r.Info.Category); g.Info.KeepDays > 0 {
				m.until = max(m.until, m.At+event.Time(g.Info.KeepDays)*holds.Day)
			}
		}
	}
	return d, err
}

func (w *keptWorld) days(info event.CategoryInfo) event.CategoryInfo {
	info.KeepDays = uint64(w.rng.IntN(5))
	info.RetentionDays = max(1, info.KeepDays+uint64(w.rng.IntN(2)))
	return info
}

func (w *keptWorld) newCategory() event.CategoryID {
	w.made++
	return w.must(admin, &CreateCategory{Info: w.days(event.CategoryInfo{Name: fmt.Sprint("g", w.made), Allowed: []event.Principal{Everyone}, ChatHistory: w.made%3 > 0})}).Result.Category
}

var keptAuthor = Origin{By: user("alice"), Node: "n1", Endpoint: "e"}

func (w *keptWorld) newRoom() event.RoomID {
	w.made++
	id := w.must(admin, &CreateRoom{Info: event.RoomInfo{Name: fmt.Sprint("r", w.made), Category: anyOf(w, w.cats), Privacy: event.PrivacyOpen}}).Result.Room
	w.must(keptAuthor, &Join{Rooms: []event.RoomID{id}})
	return id
}

// look reads the history of a room up to a time. free says that nothing there is kept, and that the history has all messages.
func (w *keptWorld) look(room event.RoomID, until event.Time) (l Look, free bool) {
	r, _ := w.s.Room(room)
	l, free = Look{To: r.LastMessage, Periods: w.s.Offset()}, w.s.Holds().Trail(room).First.MessageID == 0
	for _, m := range w.in(room) {
		if m.At <= until && !m.offBook {
			l.Until, free = max(l.Until, w.s.Shortest(room).Until(m.Offset, m.At)), free && m.until <= w.now
		}
	}
	return l, free
}

// change does something that erases nothing.
func (w *keptWorld) change(room event.RoomID) {
	r, _ := w.s.Room(room)
	switch w.rng.IntN(12) {
	case 0, 1:
		g, _ := w.s.Category(anyOf(w, w.cats))
		w.give(admin, &ChangeCategory{ID: g.ID, Info: w.days(g.Info)})
	case 2:
		r.Info.Category = anyOf(w, w.cats)
		w.give(admin, &ChangeRoom{ID: room, Info: r.Info})
	case 3:
		i := w.rng.IntN(len(w.cats))
		if _, err := w.give(admin, &RemoveCategory{ID: w.cats[i]}); err == nil {
			w.cats[i] = w.newCategory()
		}
	case 4:
		w.give(admin, &ImportMessages{Room: room, Messages: []ImportedMessage{{ID: r.LastMessage + 1, Author: user("bob"),
			PostedAt: w.now - event.Time(w.rng.Int64N(6*holds.Day)), Text: "x", Hidden: w.rng.IntN(3) == 0}}})
	case 5:
		if list := w.in(room); len(list) > 0 {
			if _, err := w.give(admin, &HideMessages{Room: room, Messages: []event.Posting{anyOf(w, list).Posting}, Seen: w.s.Offset()}); err != nil {
				w.t.Fatal(err)
			}
		}
	default:
		w.give(keptAuthor, &Post{Room: room, Text: "x"})
	}
}

// purge purges as package retention does: the history, then the trail if it has something new.
func (w *keptWorld) purge(room event.RoomID) {
	until := w.now - event.Time(w.s.Retention(room))*holds.Day
	var commands []*PurgeMessages
	for _, m := range w.in(room) {
		if !m.offBook && m.At <= until {
			commands = append(commands, &PurgeMessages{Room: room, First: m.MessageRef, Last: m.MessageRef, Until: until})
		}
	}
	if t := w.s.Holds().Trail(room); t.Unseen(until, w.s.Holds().Epoch()) {
		commands = append(commands, &PurgeMessages{Room: room, First: t.First, Last: t.Last, Until: until})
	}
	began := w.now
	for _, c := range commands {
		c.KeepsSum = holds.Sum(w.s.Keeps(room))
		if _, err := w.give(admin, c); err != nil {
			w.t.Fatal(err)
		}
	}
	for _, m := range w.in(room) {
		if m.At <= until {
			if w.counts["left by a purge"]++; m.until <= began {
				w.t.Fatalf("a purge up to %d leaves %+v, which nothing keeps; trail %+v", until, *m, w.s.Holds().Trail(room))
			}
		}
	}
}

// erase tries to erase something. What it has read of the room is sometimes missing or out of date.
func (w *keptWorld) erase(i int) {
	room, list := w.rooms[i], w.in(w.rooms[i])
	if len(list) == 0 {
		return
	}
	m, until := anyOf(w, list), w.now
	way := w.rng.IntN(8)
	if way > 0 {
		until = m.At
	}
	look, free := w.look(room, until)
	if w.rng.IntN(5) == 0 {
		look, free = Look{}, false
	} else if w.rng.IntN(3) == 0 {
		w.change(room)
		free = false
	}
	var err error
	switch way {
	case 0:
		if _, err = w.give(admin, &RemoveRoom{ID: room, Look: look}); err == nil {
			w.rooms[i] = w.newRoom()
		}
	case 1, 2:
		_, err = w.give(admin, &ClearRoom{Room: room, Until: until, Look: look})
	case 3, 4:
		c := &RemoveMessages{Room: room, Messages: []event.MessageRef{m.MessageRef}, Replace: way == 3}
		if free = look.To != 0 && m.until <= w.now; look.To != 0 {
			c.Facts = []Fact{{By: m.By, At: m.At}}
		}
		_, err = w.give(admin, c)
	default:
		w.purge(room)
	}
	if err != nil && free {
		w.t.Fatalf("nothing is kept, but: %v", err)
	}
}

// No message is erased before the latest date that it was promised, and each can be erased from then on.
func TestShortestRetentionKeeps(t *testing.T) {
	counts := map[string]int{}
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := &keptWorld{testPool: newPool(t), t: t, rng: rand.New(rand.NewPCG(seed, 2)), counts: counts}
			w.now = 20_000 * holds.Day
			w.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
			w.must(admin, &CreateUser{User: keptAuthor.By, Info: event.UserInfo{Enabled: true}})
			w.cats = []event.CategoryID{w.newCategory(), w.newCategory(), w.newCategory()}
			w.rooms = []event.RoomID{w.newRoom(), w.newRoom()}
			for range 200 {
				w.now += event.Time(w.rng.Int64N(holds.Day / 5))
				if i := w.rng.IntN(len(w.rooms)); w.rng.IntN(3) > 0 {
					w.change(w.rooms[i])
				} else {
					w.erase(i)
				}
			}
			if w.checkRows(); w.loaded().Hash() != w.s.Hash() {
				t.Error("the state is another one after loading its rows")
			}
			w.now += 6 * holds.Day
			for _, room := range w.rooms {
				if w.purge(room); len(w.in(room)) > 0 {
					t.Errorf("%+v is never purged", *w.in(room)[0])
				}
			}
		})
	}
	if len(counts) != 10 {
		t.Errorf("a way to erase, refuse or hide did not occur: %v", counts)
	}
}
