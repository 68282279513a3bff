package node

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/webfront/browser"
)

var (
	wallSteps = flag.Int("walls.steps", 60, "random changes in TestEveryDoor/random_walls")
	wallSeed  = flag.Uint64("walls.seed", 1, "their seed")
)

// A town has people, rooms and two walls that change at random. It knows who is on which side from the answers to its own requests, and
// nothing of the rules.
type town struct {
	*scene
	rng    *rand.Rand
	people []*visitor
	rooms  []*scene
	walls  [2]townWall

	posted          map[*mark][][2]standpoint // of each person at each wall, for those who hear it live
	reached         map[period]event.Side
	given, withheld int // answers to people on a side
}

type townWall struct {
	up       bool
	sides    map[int]event.Side // by person
	exempt   map[event.RoomID]bool
	crossers map[crosser]bool
	periods  map[event.RoomID]int
}

type crosser struct {
	room   event.RoomID
	person int
}

// A period is a time in which a wall has held for a room without a break.
type period struct {
	wall, number int
	room         event.RoomID
}

// A standpoint is the side that counts for a person in a room.
type standpoint struct {
	period
	side event.Side
}

// randomWalls fails if texts of a room reach both sides of a wall, at once or one after the other.
func (h *doorHouse) randomWalls(t *testing.T) {
	const size = 4
	w := &town{rng: rand.New(rand.NewPCG(*wallSeed, 0)), posted: map[*mark][][2]standpoint{}, reached: map[period]event.Side{}}
	for i := range size {
		s := h.scene(t, fmt.Sprint("town", i), "")
		s.must(`PATCH /users/{user} {"display_name":"Writer"}`)
		w.scene, w.rooms, w.people = s, append(w.rooms, s), append(w.people, s.visitor(s.names["{user}"], i%3, firstPassword))
	}
	for _, r := range w.rooms {
		r.must(`PATCH /categories/{category} {"allowed_members":{"add":["town0","town1","town2","town3"]}}`)
	}
	for i := range w.walls {
		w.walls[i] = townWall{sides: map[int]event.Side{}, exempt: map[event.RoomID]bool{}, crossers: map[crosser]bool{}, periods: map[event.RoomID]int{}}
		for person := range size {
			side := event.SideA + event.Side(person>>i&1)
			w.try(fmt.Sprintf(`POST /groups {"name":"town%dside%d"}`, i, side))
			if i == 0 || person%3 == 0 {
				w.toggle(i, person, side)
			}
		}
	}
	steps := suite.Size(25, *wallSteps)
	for step := 0; step < steps && !t.Failed(); step++ {
		w.change()
		w.await(t, w.head())
		w.talk(step)
		w.visit(w.rng.IntN(size), pick(w.rng, w.rooms), 2)
	}
	for person := range w.people {
		for _, room := range w.rooms {
			w.visit(person, room, 1+steps/30)
		}
	}
	if t.Logf("people on a side got texts %d times, and none %d times", w.given, w.withheld); w.given == 0 || w.withheld == 0 {
		t.Error("the run shows nothing")
	}
}

func pick[T any](rng *rand.Rand, all []T) T { return all[rng.IntN(len(all))] }

// toggle puts a person on a side, or takes them off it.
func (w *town) toggle(wall, person int, side event.Side) {
	how := map[bool]string{true: "add", false: "remove"}[w.walls[wall].sides[person]&side == 0]
	w.must(fmt.Sprintf(`PATCH /groups/town%dside%d {"members":{%q:["town%d"]}}`, wall, side, how, person))
	w.walls[wall].sides[person] ^= side
}

// change tries one change. Many are refused.
func (w *town) change() {
	i, person, room := w.rng.IntN(2), w.rng.IntN(len(w.people)), pick(w.rng, w.rooms)
	wall, side := &w.walls[i], event.SideA+event.Side(w.rng.IntN(2))
	done := func(format string, args ...any) bool {
		r := room.try(strings.NewReplacer("WALL", fmt.Sprint("town", i), "PERSON", fmt.Sprint("town", person)).Replace(fmt.Sprintf(format, args...)))
		if r.status >= 500 {
			w.t.Errorf("%s: %s", format, r.text)
		}
		return r.status < 300
	}
	switch n := w.rng.IntN(20); {
	case !wall.up && n < 15:
		wall.up = done(`POST /walls {"name":"WALL","between":"WALLside1","and":"WALLside2"}`)
	case n < 1 && done(`DELETE /walls/WALL`):
		wall.up = false
		clear(wall.exempt)
		clear(wall.crossers)
		for _, r := range w.rooms {
			wall.periods[r.room]++
		}
	case n < 3:
		if done(`PATCH /walls/WALL {"exempt":{%q:["{room}"]}}`, map[bool]string{false: "add", true: "remove"}[wall.exempt[room.room]]) {
			wall.exempt[room.room] = !wall.exempt[room.room]
			wall.periods[room.room]++
		}
	case n < 6:
		done(`POST /walls/WALL/choose {"side":"WALLside%d","all":true}`, side)
	case n < 9: // from one side to the other, by way of none or of both
		w.toggle(i, person, side)
		w.await(w.t, w.head())
		w.visit(person, room, 1)
		w.toggle(i, person, side^event.SideBoth)
	case n < 10:
		w.toggle(i, person, side)
	case n < 12:
		ended := done(`POST /rooms/{room}/crossings/end {"user":"PERSON"}`)
		begun := !ended && done(`POST /rooms/{room}/crossings {"user":"PERSON","reason":"a deal","until":"{tomorrow}"}`) &&
			done(`POST /rooms/{room}/crossings/approve {"user":"PERSON"}`)
		for i := range w.walls {
			w.walls[i].crossers[crosser{room.room, person}] = begun && w.walls[i].up
		}
	case n < 13:
		w.direct(person, room)
	case n < 14:
		done(`PATCH /rooms/{room} {"category":%q}`, pick(w.rng, w.rooms).names["{category}"])
	case n < 15:
		done(`PATCH /categories/{category} {"denied_members":{%q:["PERSON"]}}`, pick(w.rng, []string{"add", "remove", "remove"}))
	case n < 16:
		done(`PATCH /rooms/{room} {"privacy":%q}`, pick(w.rng, []string{"open", "closed", "secret"}))
	default:
		done(`PATCH /rooms/{room} {"members":{%q:["PERSON"]}}`, pick(w.rng, []string{"add", "add", "add", "remove"}))
	}
}

// direct tries to begin a direct conversation, which then is one of the rooms.
func (w *town) direct(person int, like *scene) {
	var opened browser.Room
	r := w.people[person].page("POST", "/direct", fmt.Sprintf(`{"with":["town%d"]}`, w.rng.IntN(len(w.people))))
	if json.Unmarshal([]byte(r.text), &opened) != nil || opened.ID == "" || slices.ContainsFunc(w.rooms, func(s *scene) bool { return s.room == opened.ID }) {
		return
	}
	s := *like
	s.names = maps.Clone(s.names)
	if s.enter(opened.ID); w.say(person, &s, len(w.rooms)+*wallSteps) {
		w.rooms = append(w.rooms, &s)
	}
}

// talk lets somebody post in the first room that takes it.
func (w *town) talk(step int) {
	person := w.rng.IntN(len(w.people))
	for _, i := range w.rng.Perm(len(w.rooms)) {
		if w.say(person, w.rooms[i], step) {
			return
		}
	}
}

// say tries to post a mark that mentions everybody.
func (w *town) say(person int, room *scene, number int) bool {
	m := room.newMark(strings.Map(func(r rune) rune { return r - '0' + 'a' }, fmt.Sprint(number)))
	close(m.stored)
	for p := range w.people {
		w.posted[m] = append(w.posted[m], w.standpoints(p, m.room))
	}
	body := fmt.Sprintf(`{"key":%q,"text":"news for @town0 @town1 @town2 @town3: %s"}`, m.text, m.text)
	took := w.people[person].page("POST", "/rooms/"+string(room.room)+"/posts", body).status < 300
	if w.await(w.t, w.head()); took {
		w.reach(w.standpoints(person, m.room), person, m, "writing")
	}
	return took
}

// visit lets a person listen to a room in one more way, and ask at some doors.
func (w *town) visit(person int, room *scene, some int) {
	v := w.people[person]
	about := *room
	about.user, v.scene = v.user, &about
	var got browser.Token
	_ = json.Unmarshal([]byte(v.request(v.node, nil, "", "POST", browser.BotPrefix+"/rooms/{room}/token", "", "Authorization", v.basic(firstPassword)).text), &got)
	v.bot = got.Token
	if e := pick(w.rng, ears()); e.route != tail {
		e.listen(v)
	}
	for range some {
		d := pick(w.rng, doors())
		sent := w.marksIn(d.ask(v))
		for _, m := range sent {
			w.reach(w.standpoints(person, m.room), person, m, d.route)
		}
		if at := w.standpoints(person, room.room); len(sent) == 0 && at[0].side|at[1].side != 0 {
			w.withheld++
		}
	}
	for _, m := range w.marksIn(v.heard()) {
		if then := w.posted[m]; then != nil {
			w.reach(then[person], person, m, "listening")
		}
	}
}

func (w *town) standpoints(person int, room event.RoomID) (at [2]standpoint) {
	for i := range w.walls {
		if wall := &w.walls[i]; wall.up && !wall.exempt[room] && !wall.crossers[crosser{room, person}] {
			at[i] = standpoint{period{i, wall.periods[room], room}, wall.sides[person]}
		}
	}
	return at
}

// reach notes that a person has had a mark.
func (w *town) reach(at [2]standpoint, person int, m *mark, how string) {
	for _, s := range at {
		if s.side == 0 {
			continue
		}
		w.given++
		if w.reached[s.period] |= s.side; w.reached[s.period] == event.SideBoth {
			w.t.Errorf("-walls.seed=%d: with %s, which town%d has by %s, its room has reached both sides of wall %d", *wallSeed, m.text, person, how, s.wall)
		}
	}
}
