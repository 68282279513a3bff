package browser

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// deskDay changes a pool at random. Alice writes, and Bob watches.
type deskDay struct {
	*house
	t          *testing.T
	random     *rand.Rand
	alice, bob *tab
	places     []event.RoomID
	posts      []view.SavedMessage // Alice's that are untouched
	undo       catchUpUndo         // of Bob's last Mark all as read
}

func pickOne[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

func (d *deskDay) draft() Post {
	word := func() string {
		return pickOne(d.random, "Bond", "Euro-bonds", "bo\u200bnd", "rate", "grüne Welle", "障害が", "@alice", "lunch")
	}
	return Post{Key: fmt.Sprint(d.random.Uint64()), Text: word() + " " + word(), Alert: d.random.IntN(4) == 0}
}

func (d *deskDay) step() {
	place := pickOne(d.random, d.places...)
	switch n := d.random.IntN(15); {
	case n == 0:
		d.bob.says(d.rooms["Lobby"], d.draft().Text)
	case n >= 12:
		d.read(place)
	case n < 3:
		d.changeSurroundings()
	case n < 6 && len(d.posts) > 0:
		d.changeMessage()
	default:
		var out Committed
		d.alice.ask("POST", fmt.Sprintf("/rooms/%s/posts", place), d.draft(), &out, 200)
		d.posts = append(d.posts, view.SavedMessage{Room: place, Message: out.ID})
	}
}

// read changes Bob's marks, as any of his devices may.
func (d *deskDay) read(place event.RoomID) {
	st, path := d.State(), "/rooms/"+string(place)
	room, _ := st.Room(place)
	if room.LastMessage == 0 || !st.Rights(place, accountOf("bob")).Join {
		return
	}
	some := func() uint64 { return 1 + d.random.Uint64N(room.LastMessage) }
	switch d.random.IntN(6) {
	case 0:
		d.bob.ask("PUT", path+"/mark", body{"notify": pickOne(d.random, "", "none")}, nil, 200)
	case 1:
		d.bob.ask("PUT", path+"/mark", body{"unread_from": some()}, nil, 200)
	case 2:
		d.undo = catchUpUndo{}
		d.bob.ask("POST", "/catch-up", body{"rooms": body{string(place): room.LastMessage}, "keep_urgent": true,
			"topic_feeds": body{"person": st.Offset()}}, &d.undo, 200)
	case 3:
		d.bob.ask("POST", "/catch-up/undo", d.undo, nil, 204)
	default:
		mark := st.Mark(accountOf("bob"), place)
		read := Read{ID: min(mark.Read+1, room.LastMessage), Skipped: mark.Skipped, Seen: []uint64{some()}, Visit: true}
		d.bob.ask("PUT", path+"/read", read, nil, 204)
	}
}

// isNew is the rule for a hit of a topic feed.
func (d *deskDay) isNew(id string, hit *view.Hit) bool {
	st, bob := d.State(), accountOf("bob")
	room, _ := st.Room(hit.Room)
	mark := st.Mark(bob, hit.Room)
	if st.Listed(&room, bob) {
		mark.Read = st.ReadUpTo(&room, bob)
	}
	return hit.Message.By.Name != "Bob" && hit.Offset > st.TopicFeedSeen(bob, id) &&
		!mark.HasSeen(max(hit.Message.ID, hit.Message.Version))
}

// isForeign reports whether the built-in topic feeds leave a room out.
func (d *deskDay) isForeign(message view.SavedMessage, _ view.Hit) bool {
	st, bob := d.State(), accountOf("bob")
	room, _ := st.Room(message.Room)
	return !st.Listed(&room, bob) || st.Mark(bob, room.ID).Notify == event.NotifyNone
}

func (d *deskDay) changeMessage() {
	i := d.random.IntN(len(d.posts))
	place, id := d.posts[i].Room, d.posts[i].Message
	d.posts = slices.Delete(d.posts, i, i+1)
	m := sure(d.History(d.t.Context(), place, id, id))[0]
	ref, draft := event.MessageRef{MessageID: id, Offset: m.Offset}, d.draft()
	switch path := fmt.Sprintf("/rooms/%s/posts", place); d.random.IntN(6) {
	case 0:
		d.alice.ask("DELETE", fmt.Sprintf("%s/%d?key=%s", path, id, draft.Key), nil, nil, 200)
	case 1:
		d.Must(d.t, root, &chat.RemoveMessages{Room: place, Messages: []event.MessageRef{ref}, Replace: id%2 == 0})
	case 2:
		hidden := []event.Posting{{MessageRef: ref, By: m.By, At: m.At}}
		d.Must(d.t, root, &chat.HideMessages{Room: place, Messages: hidden, Seen: d.State().Offset()})
	case 3:
		draft.ReplyTo, draft.ThreadOnly = id, true
		d.alice.ask("POST", path, draft, nil, 200)
	default:
		d.alice.ask("PUT", fmt.Sprintf("%s/%d", path, id), draft, nil, 200)
	}
}

func (d *deskDay) changeSurroundings() {
	change := &chat.ChangeRoom{ID: d.rooms["Deal"], Info: room(d.house, "Deal")}
	switch d.random.IntN(5) {
	case 0:
		change.Access = []event.Access{{Principal: accountOf("bob"), Role: pickOne(d.random, 0, event.RoleMember)}}
	case 1:
		change.Info.Privacy = pickOne(d.random, event.PrivacyOpen, event.PrivacySecret)
	case 2:
		d.changeAccount(d.t, "alice", func(c *chat.ChangeUser) {
			c.Info.DisplayName = pickOne(d.random, "Alice Rossi", "Alice Lee")
		})
	case 3:
		d.changeGeneral(d.t, func(info *event.CategoryInfo) { info.ChatHistory = false })
		d.alice.says(d.rooms["Lobby"], "a bond without history")
		d.changeGeneral(d.t, func(info *event.CategoryInfo) { info.ChatHistory = true })
	default:
		seen := body{"up_to": d.State().Offset()}
		d.bob.ask("POST", "/me/topic-feeds/"+pickOne(d.random, "words", "word")+"/seen", seen, nil, 204)
	}
	d.Must(d.t, root, change)
}

// compare waits until the tab shows and counts what typed searches on another device find.
func (d *deskDay) compare(live *feedTab, other *tab, queries map[string]string) {
	fresh, counts := map[string]hitsByMessage{}, map[string]int{}
	for id, query := range queries {
		fresh[id] = other.allHits("text=" + url.QueryEscape(query))
		if id == event.TopicFeedWords || id == event.TopicFeedImportant {
			maps.DeleteFunc(fresh[id], d.isForeign)
		}
		for _, hit := range fresh[id] {
			if d.isNew(id, &hit) {
				counts[id]++
			}
		}
	}
	isSame := func(a, b hitsByMessage) bool {
		return maps.EqualFunc(a, b, func(x, y view.Hit) bool {
			return x.Offset == y.Offset && x.Message.Text == y.Message.Text && x.Message.Thread == y.Message.Thread
		})
	}
	live.until(fmt.Sprint("want ", counts, fresh), func() bool {
		for id, count := range live.counts {
			named := 0
			for _, matches := range live.fresh[id].Rooms {
				named += len(matches)
			}
			if named != count {
				d.t.Fatalf("%s counts %d, but the stream has named %v", id, count, live.fresh[id])
			}
		}
		return maps.Equal(live.counts, counts) && maps.EqualFunc(live.open, fresh, isSame)
	})
}

func TestLiveTopicFeedsEqualFreshSearches(t *testing.T) {
	for seed := range uint64(suite.Size(1, 10)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h, _ := newIndexedHouse(t)
			h.closedRoom(t, "Deal", accountOf("alice"), accountOf("bob"))
			d := &deskDay{house: h, t: t, random: rand.New(rand.NewPCG(seed, 81)),
				alice: h.tab(t).signIn("alice"), bob: h.tab(t).signIn("bob"),
				places: append(h.open(t, "Hall"), h.rooms["Lobby"], h.rooms["Deal"])}
			queries := map[string]string{"word": "bond", "person": "from:alice", "room": "in:Hall", "name": "rossi",
				"mixed": "is:important (rate OR 障害) NOT lunch"}
			for id, query := range queries {
				d.bob.saveTopicFeed(id, query)
			}
			d.bob.ask("PATCH", "/me/preferences", body{"words": []string{"bond", "Grune Welle"}}, nil, 200)
			queries["words"], queries["important"] = `"bond" OR "Grune Welle"`, "is:important"
			live, other := d.bob.withTopicFeeds(slices.Collect(maps.Keys(queries))...), h.tab(t).signIn("bob")
			for range 30 {
				for range 1 + d.random.IntN(3) {
					d.step()
				}
				d.compare(live, other, queries)
			}
			if live.arrived == 0 {
				t.Error("no match has arrived live")
			}
			h.Must(t, root, &chat.SetWall{Info: event.WallInfo{Name: "Deals",
				A: accountOf("alice"), B: accountOf("bob"), Exempt: d.places[:1]}})
			d.compare(live, other, queries)
			for wall := range h.State().Walls() {
				h.Must(t, root, &chat.RemoveWall{ID: wall.ID})
			}
			d.compare(live, other, queries)
		})
	}
}
