package access

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/testutil/suite"
)

var (
	barrierSteps = flag.Int("barriers.steps", 60, "random changes in TestEveryEndpoint/random_barriers")
	barrierSeed  = flag.Uint64("barriers.seed", 1, "their seed")
)

const barrierCount = 2

// sides is a set of the sides of one barrier.
type sides int

const (
	sideA     sides = 1
	sideB     sides = 2
	bothSides       = sideA | sideB
)

// A randomBarriersTest has people, rooms and barriers that change at random. It knows who is on which side from the
// answers to its own requests, and nothing of the rules.
type randomBarriersTest struct {
	*scenario
	random   *rand.Rand
	people   []*clients
	rooms    []*scenario
	barriers [barrierCount]*barrier

	whenPosted      map[*marker][]standpoints // of each person, for those who get the message at once
	reached         map[period]sides          // by the texts of a room
	given, withheld int                       // answers to people on a side
}

type barrier struct {
	name     string
	exists   bool
	sides    map[int]sides   // by person
	exempt   map[string]bool // by room
	crossers map[crosser]bool
	periods  map[string]int // the number of each room's present period
}

type crosser struct {
	room   string
	person int
}

// A period is a time in which a barrier has held for a room without a break.
type period struct {
	barrier, room string
	number        int
}

// standpoints has the sides that count for a person in a room, at each barrier.
type standpoints [barrierCount]struct {
	period period
	sides  sides
}

// testRandomBarriers fails if texts of a room reach both sides of a barrier, at once or one after the other.
func (f *fixture) testRandomBarriers(t *testing.T) {
	r := &randomBarriersTest{
		random:     rand.New(rand.NewPCG(*barrierSeed, 0)),
		whenPosted: map[*marker][]standpoints{}, reached: map[period]sides{},
	}
	r.createPeopleAndRooms(t, f)
	r.createSides()

	steps := suite.Size(25, *barrierSteps)
	for step := 0; step < steps && !t.Failed(); step++ {
		r.tryChange()
		r.pool.Settle()
		r.postSomewhere(step)
		r.visit(r.random.IntN(len(r.people)), pooltest.Pick(r.random, r.rooms), 2)
	}
	for person := range r.people {
		for _, room := range r.rooms {
			r.visit(person, room, 1+steps/30)
		}
	}
	t.Logf("people on a side got texts %d times, and none %d times", r.given, r.withheld)
	if r.given == 0 || r.withheld == 0 {
		t.Error("the run shows nothing")
	}
}

func (r *randomBarriersTest) createPeopleAndRooms(t *testing.T, f *fixture) {
	for i := range 4 {
		s := f.newScenario(t, fmt.Sprint("person", i), closedRoom)
		s.must(`PATCH /users/{user} {"display_name":"Writer"}`)
		s.isUndisturbed = true
		r.scenario = s
		r.rooms = append(r.rooms, s)
		r.people = append(r.people, s.connect(s.name, s.pool.Nodes[i%len(s.pool.Nodes)]))
	}
	for _, room := range r.rooms {
		room.must(`PATCH /categories/{category} {"allowed_members":{"add":["person0","person1","person2","person3"]}}`)
	}
}

// createSides gives everybody a side of the first barrier, and two people one of the second.
func (r *randomBarriersTest) createSides() {
	for i := range r.barriers {
		b := &barrier{
			name:  fmt.Sprint("random", i),
			sides: map[int]sides{}, exempt: map[string]bool{}, crossers: map[crosser]bool{}, periods: map[string]int{},
		}
		r.barriers[i] = b
		r.must(`POST /groups {"name":"`+b.group(sideA)+`"}`, `POST /groups {"name":"`+b.group(sideB)+`"}`)
		for person := range r.people {
			if i == 0 || person%3 == 0 {
				r.toggleSide(b, person, sideA+sides(person>>i&1))
			}
		}
	}
}

func (b *barrier) group(side sides) string { return fmt.Sprint(b.name, "side", side) }

// toggle returns the operation that changes whether something is in a list.
func toggle(isInList bool) string {
	if isInList {
		return "remove"
	}
	return "add"
}

// toggleSide puts a person on a side, or takes them off it.
func (r *randomBarriersTest) toggleSide(b *barrier, person int, side sides) {
	operation := toggle(b.sides[person]&side != 0)
	r.must(fmt.Sprintf(`PATCH /groups/%s {"members":{%q:[%q]}}`, b.group(side), operation, r.people[person].account))
	b.sides[person] ^= side
}

// accepts sends a request about the scenario's room to the admin API, which may refuse it.
func (s *scenario) accepts(format string, args ...any) bool {
	return s.try(fmt.Sprintf(format, args...)).OK()
}

// tryChange tries one change. Many are refused.
func (r *randomBarriersTest) tryChange() {
	b := pooltest.Pick(r.random, r.barriers[:])
	person := r.random.IntN(len(r.people))
	account := r.people[person].account
	room := pooltest.Pick(r.random, r.rooms)
	side := pooltest.Pick(r.random, []sides{sideA, sideB})
	switch n := r.random.IntN(20); {
	case !b.exists && n < 15:
		b.exists = room.accepts(`POST /walls {"name":%q,"between":%q,"and":%q}`, b.name, b.group(sideA), b.group(sideB))
	case n < 1 && room.accepts(`DELETE /walls/%s`, b.name):
		b.exists = false
		clear(b.exempt)
		clear(b.crossers)
		for _, each := range r.rooms {
			b.periods[each.room]++
		}
	case n < 3:
		if room.accepts(`PATCH /walls/%s {"exempt":{%q:["{room}"]}}`, b.name, toggle(b.exempt[room.room])) {
			b.exempt[room.room] = !b.exempt[room.room]
			b.periods[room.room]++
		}
	case n < 6:
		room.accepts(`POST /walls/%s/choose {"side":%q,"all":true}`, b.name, b.group(side))
	case n < 9: // from one side to the other, by way of none or of both
		r.toggleSide(b, person, side)
		r.visit(person, room, 1)
		r.toggleSide(b, person, side^bothSides)
	case n < 10:
		r.toggleSide(b, person, side)
	case n < 12:
		r.toggleCrossing(person, room)
	case n < 13:
		r.tryDirectConversation(person, room)
	case n < 14:
		room.accepts(`PATCH /rooms/{room} {"category":%q}`, pooltest.Pick(r.random, r.rooms).fill("{category}"))
	case n < 15:
		operation := pooltest.Pick(r.random, []string{"add", "remove", "remove"})
		room.accepts(`PATCH /categories/{category} {"denied_members":{%q:[%q]}}`, operation, account)
	case n < 16:
		privacy := pooltest.Pick(r.random, []string{"open", "closed", "secret"})
		room.accepts(`PATCH /rooms/{room} {"privacy":%q}`, privacy)
	default:
		operation := pooltest.Pick(r.random, []string{"add", "add", "add", "remove"})
		room.accepts(`PATCH /rooms/{room} {"members":{%q:[%q]}}`, operation, account)
	}
}

// toggleCrossing ends a person's wall crossing, or else tries to begin one.
func (r *randomBarriersTest) toggleCrossing(person int, room *scenario) {
	account := r.people[person].account
	ended := room.accepts(`POST /rooms/{room}/crossings/end {"user":%q}`, account)
	begun := !ended &&
		room.accepts(`POST /rooms/{room}/crossings {"user":%q,"reason":"a deal","until":"{tomorrow}"}`, account) &&
		room.accepts(`POST /rooms/{room}/crossings/approve {"user":%q}`, account)
	for _, b := range r.barriers {
		b.crossers[crosser{room.room, person}] = begun && b.exists
	}
}

// tryDirectConversation adds a new direct conversation to the rooms. It gets its other placeholders from template.
func (r *randomBarriersTest) tryDirectConversation(person int, template *scenario) {
	reply := r.people[person].browser.Do(`POST /direct {"with":[%q]}`, pooltest.Pick(r.random, r.people).account)
	if !reply.OK() {
		return
	}
	conversation := template.inRoom(r.idOf(reply))
	isKnown := slices.ContainsFunc(r.rooms, func(s *scenario) bool { return s.room == conversation.room })
	if !isKnown && r.tryPost(person, conversation, len(r.rooms)+*barrierSteps) {
		r.rooms = append(r.rooms, conversation)
	}
}

// postSomewhere lets somebody post in the first room that takes the message.
func (r *randomBarriersTest) postSomewhere(step int) {
	person := r.random.IntN(len(r.people))
	for _, i := range r.random.Perm(len(r.rooms)) {
		if r.tryPost(person, r.rooms[i], step) {
			return
		}
	}
}

// tryPost tries to post a marker that mentions everybody. number tells it from the room's other markers.
func (r *randomBarriersTest) tryPost(person int, room *scenario, number int) (accepted bool) {
	asLetter := func(digit rune) rune { return digit - '0' + 'a' }
	m := room.newPlainMarker(strings.Map(asLetter, fmt.Sprint(number)))
	for each := range r.people {
		r.whenPosted[m] = append(r.whenPosted[m], r.standpoints(each, m.room))
	}
	const mentions = "@person0 @person1 @person2 @person3"
	reply := r.people[person].browser.Do(`POST /rooms/%s/posts {"key":%q,"text":"news for %s: %s"}`,
		room.room, m.word, mentions, m.word)
	r.pool.Settle()
	if reply.OK() {
		r.noteReach(r.standpoints(person, m.room), person, m, "writing")
	}
	return reply.OK()
}

// visit lets a person listen to a room in one more way, and ask at some endpoints.
func (r *randomBarriersTest) visit(person int, room *scenario, endpoints int) {
	c := r.people[person]
	c.scenario = room
	c.roomBot, _ = c.askForBotToken(room.room)
	l := pooltest.Pick(r.random, listeners())
	if _, isAdmin := adminPath(l.route); !isAdmin {
		l.listen(c)
	}
	for range endpoints {
		e := pooltest.Pick(r.random, userEndpoints())
		sent := r.markersIn(e.ask(c))
		for _, m := range sent {
			r.noteReach(r.standpoints(person, m.room), person, m, e.route)
		}
		if len(sent) == 0 && r.standpoints(person, room.room).haveSide() {
			r.withheld++
		}
	}
	for _, m := range r.markersIn(c.takePushed()) {
		if then := r.whenPosted[m]; then != nil {
			r.noteReach(then[person], person, m, "listening")
		}
	}
}

func (r *randomBarriersTest) standpoints(person int, room string) (at standpoints) {
	for i, b := range r.barriers {
		if b.exists && !b.exempt[room] && !b.crossers[crosser{room, person}] {
			at[i].period = period{b.name, room, b.periods[room]}
			at[i].sides = b.sides[person]
		}
	}
	return at
}

func (all standpoints) haveSide() bool {
	for _, at := range all {
		if at.sides != 0 {
			return true
		}
	}
	return false
}

// noteReach notes that a person has had a marker, and fails if its room has now reached both sides of a barrier.
func (r *randomBarriersTest) noteReach(all standpoints, person int, m *marker, how string) {
	for _, at := range all {
		if at.sides == 0 {
			continue
		}
		r.given++
		r.reached[at.period] |= at.sides
		if r.reached[at.period] == bothSides {
			r.t.Errorf("-barriers.seed=%d: %s has %s by %s, so its room has reached both sides of the barrier %s",
				*barrierSeed, r.people[person].account, m.word, how, at.period.barrier)
		}
	}
}
