package realbrowser

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
)

var (
	unreadRounds = flag.Int("unread.rounds", 2, "how often TestOwnRooms compares the counts of unread messages with the log")
	unreadSeed   = flag.Uint64("unread.seed", 1, "seed of TestOwnRooms")
)

// plainCount returns what the list must say of each room, from the log and without the product's rules: the messages after Bob's last
// mark that are first versions and still there, and whether one of them mentions him or a mention was skipped.
func (o *office) plainCount(names map[string]string) map[string]string {
	type message struct {
		id       uint64
		at       string
		mentions bool
	}
	there, read, skipped := map[string][]message{}, map[string]uint64{}, map[string][]uint64{}
	for dec := json.NewDecoder(bytes.NewReader(o.admin("log", "dump"))); dec.More(); {
		type ref struct {
			ID        uint64 `json:"message_id"`
			First     uint64
			Withdrawn bool
		}
		var e struct {
			ref
			Kind, At, By, Room, Body, Until string
			ForRoom                         string `json:"for_room"`
			Replaces                        ref
			Messages                        []ref
			Read                            uint64
			Skipped                         []uint64
			Rooms                           []struct {
				Room    string
				Read    uint64
				Skipped []uint64
			}
		}
		var line json.RawMessage
		if err := dec.Decode(&line); err != nil {
			o.t.Fatal(err)
		}
		_ = json.Unmarshal(line, &e) // other kinds have other types under these names
		room := path.Base(e.Room)
		switch {
		case e.Kind == "marked" && strings.HasPrefix(e.By, "sip:bob@"):
			read[e.ForRoom], skipped[e.ForRoom] = e.Read, e.Skipped
		case e.Kind == "read_markers_moved" && strings.HasPrefix(e.By, "sip:bob@"):
			for _, marker := range e.Rooms {
				read[path.Base(marker.Room)], skipped[path.Base(marker.Room)] = marker.Read, marker.Skipped
			}
		case e.Kind == "posted" && e.Replaces.ID == 0:
			there[room] = append(there[room], message{e.ID, e.At, strings.Contains(e.Body, "@bob")})
		case e.Kind == "posted" && e.Replaces.Withdrawn:
			there[room] = slices.DeleteFunc(there[room], func(m message) bool { return m.id == cmp.Or(e.Replaces.First, e.Replaces.ID) })
		case e.Kind == "messages_removed":
			there[room] = slices.DeleteFunc(there[room], func(m message) bool { return m.at <= e.Until || slices.Contains(e.Messages, ref{ID: m.id}) })
		}
	}
	want := map[string]string{}
	for room, name := range names {
		n, mention := 0, false
		for _, m := range there[room] {
			if m.id > read[room] {
				n++
			}
			mention = mention || m.mentions && (m.id > read[room] || slices.Contains(skipped[room], m.id))
		}
		want[name] = fmt.Sprint(n, mention)
	}
	return want
}

// counts returns what a page says of the rooms, in the same form.
func counts(b *browser) (got map[string]string) {
	b.run(&got, `return Object.fromEntries([...document.querySelectorAll("nav a[aria-label^=Model]")].map((a) => {
		const says = a.getAttribute("aria-description") ?? "";
		return [a.ariaLabel, (says.match(/(\d+) unread/)?.[1] ?? 0) + " " + says.includes("mentions you")];
	}))`)
	return got
}

// unreadIsRight lets all happen at random that changes what is unread. After each round both devices count as the log does.
func (o *office) unreadIsRight() {
	o.t.Logf("seed %d", *unreadSeed)
	rng := rand.New(rand.NewPCG(*unreadSeed, 0))
	names, live := map[string]string{}, map[string][]uint64{}
	var rooms []string
	for i := range 3 {
		rooms = append(rooms, o.room(fmt.Sprint("Model ", i), "bob"))
		names[rooms[i]] = fmt.Sprint("Model ", i)
	}
	for _, b := range o.devices {
		b.click(browseRooms)
	}
	var (
		b       *browser
		room    string
		message uint64 // one that is there
		posts   string
		texts   = map[string]string{}
		times   = map[string]time.Time{} // a moment after each post
	)
	forget := func(gone func(uint64) bool) { live[room] = slices.DeleteFunc(live[room], gone) }
	post := func(text string) {
		id := o.post(room, text)
		at := fmt.Sprint("/rooms/", room, "/posts/", id)
		live[room], texts[at], times[at] = append(live[room], id), text, time.Now()
	}
	visit := func() {
		b.click(listed("Rooms", names[room]))
		b.find(`//main[.//h1[.="` + names[room] + `"]]//article`)
		b.click(browseRooms)
	}
	steps := []func(){
		func() { o.ask("PUT", posts, map[string]any{"key": o.key(), "text": texts[posts] + " " + o.key()}) },
		func() { o.ask("PUT", posts+"/reactions/"+url.PathEscape("👍"), nil) },
		func() {
			o.ask("DELETE", posts+"?key="+o.key(), nil)
			forget(func(id uint64) bool { return id == message })
		},
		func() {
			o.admin("message", "rm", room, "--id", fmt.Sprint(message), "--remove", "--force")
			forget(func(id uint64) bool { return id == message })
		},
		func() {
			o.admin("room", "clear", room, "--end-date", times[posts].UTC().Format(time.RFC3339Nano), "--force")
			forget(func(id uint64) bool { return id <= message })
		},
		visit,
		func() {
			b.run(nil, `return fetch(arguments[0], { method: "PUT", headers: { "Content-Type": "application/json" }, body: arguments[1] }).then(() => 0, () => 0)`,
				"/chat/v1/rooms/"+room+"/mark", fmt.Sprintf(`{"unread_from":%d}`, message))
		},
		func() { b.call("POST", "/refresh", nil, nil) },
	}
	for round := range *unreadRounds {
		down := -1
		if round%2 == 1 {
			down = rng.IntN(len(o.cmd))
			o.kill(down)
		}
		if round%3 == 0 {
			o.devices[round%2].choose(listOptions, "Mark all as read")
		}
		for _, i := range rng.Perm(len(steps)) {
			b, room = o.devices[rng.IntN(2)], rooms[rng.IntN(len(rooms))]
			post([]string{"news", "news for @bob"}[rng.IntN(2)])
			message = live[room][rng.IntN(len(live[room]))]
			posts = fmt.Sprint("/rooms/", room, "/posts/", message)
			steps[i]()
		}
		if down >= 0 {
			o.start(down)
		}
		for end := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
			want, one, other := o.plainCount(names), counts(o.devices[0]), counts(o.devices[1])
			if maps.Equal(one, want) && maps.Equal(other, want) {
				o.t.Logf("round %d: %v", round, want)
				break
			}
			if time.Now().After(end) {
				o.t.Fatalf("round %d: the log has %v, the devices show %v and %v", round, want, one, other)
			}
		}
	}
}
