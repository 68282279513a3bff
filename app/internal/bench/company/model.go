// Package company plays the user model by which Microsoft sizes a pool of Persistent Chat servers ("Capacity planning for
// Persistent Chat Server", Lync Server 2013). Model says who is in which room and what happens in a day, Crowd is the people's
// clients, and Tally is what they saw.
package company

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Domain and Password are those of all accounts.
const (
	Domain   = "contoso.test"
	Password = "a day in the company"
)

// Nodes is the size of the pool.
const Nodes = 4

// Numbers of people for one per cent of the model.
const (
	accounts = 1500
	active   = 800 // are in rooms
	// connected sign in. At full size that is 19,000 on each of four nodes, which a limit of 20,000 open files allows.
	connected = 760
)

// Every account is in a team, each team in a division, and each division in 100 to 190 distribution lists. With the groups that
// rooms name, a person has the model's 100 to 200 groups above them.
const (
	teamSize      = 10
	divisionTeams = 50
	leastLists    = 100
	mostLists     = 190
)

// Size is a class of rooms.
type Size int

// Rooms have 30 people, 150, or a fifth of all who are active.
const (
	Small Size = iota
	Medium
	Large
)

// sizes is the table of the model. Shares are in per cent of the rooms of a size.
var sizes = [...]struct {
	name                      string
	teams, perPerson          int // teams in a room, 0: a fifth of all; rooms of a person
	auditorium, open, byGroup int
	groups                    int     // in the list of members, if it names groups
	posts                     float64 // in a second, in all rooms of the full model
}{
	Small:  {"small", 3, 12, 1, 3, 50, 3, 22.22},
	Medium: {"medium", 15, 2, 1, 3, 90, 5, 1.67},
	Large:  {"large", 0, 2, 50, 50, 100, 10, 0.15},
}

func (s Size) String() string { return sizes[s].name }

// officers is the number of managers of a room, who are also the presenters of an auditorium.
const officers = 6

// Room is a room of the model.
type Room struct {
	Size                               Size
	Teams                              []int // whose people are in it
	Auditorium, Open, ByGroup, Invites bool
}

// People returns the numbers of all people in the room.
func (r *Room) People() []int { return peopleOf(r.Teams...) }

func peopleOf(teams ...int) (people []int) {
	for _, t := range teams {
		for i := range teamSize {
			people = append(people, t*teamSize+i)
		}
	}
	return people
}

// Model is a company. People are numbered, and the connected ones come first.
type Model struct {
	Percent, Accounts, Connected int
	Rooms                        []Room
	OneNode                      bool // only the people of the first node have clients

	seed    uint64
	roomsOf [][]int // by team
}

// New returns a company with 1 to 100 per cent of the model's people. The same arguments give the same company.
func New(percent int, seed uint64) *Model {
	teams := active * percent / teamSize
	m := &Model{Percent: percent, Accounts: accounts * percent, Connected: connected * percent, seed: seed, roomsOf: make([][]int, teams)}
	rng := rand.New(rand.NewPCG(seed, 0))
	for size, s := range sizes {
		if s.teams == 0 {
			s.teams = teams / 5
		}
		dealt := deal(rng, teams, s.perPerson, s.teams)
		share := func(percent int) []bool {
			has := make([]bool, len(dealt))
			for _, i := range rng.Perm(len(dealt))[:(len(dealt)*percent+50)/100] {
				has[i] = true
			}
			return has
		}
		auditorium, open, byGroup, invites := share(s.auditorium), share(s.open), share(s.byGroup), share(50)
		for i, in := range dealt {
			for _, t := range in {
				m.roomsOf[t] = append(m.roomsOf[t], len(m.Rooms))
			}
			m.Rooms = append(m.Rooms, Room{Size(size), in, auditorium[i], open[i], byGroup[i], invites[i]})
		}
	}
	return m
}

// deal shuffles the numbers below n several times and deals them into hands of a size. No hand has a number twice.
func deal(rng *rand.Rand, n, times, size int) [][]int {
	var deck []int
	for range times {
		begun := deck[len(deck)-len(deck)%size:]
		next := slices.DeleteFunc(rng.Perm(n), func(t int) bool { return slices.Contains(begun, t) })
		deck = slices.Concat(deck, next, begun)
	}
	return slices.Collect(slices.Chunk(deck, size))
}

// RoomsOf returns the numbers of an active person's rooms, the small ones first.
func (m *Model) RoomsOf(person int) []int { return m.roomsOf[person/teamSize] }

// homeOf returns the index of the node at which a person signs in. Each node gets both kinds of clients.
func homeOf(person int) int { return person / 2 % Nodes }

// isRemote reports whether a stand-in gives the commands of a person.
func (m *Model) isRemote(person int) bool { return m.OneNode && homeOf(person) != 0 }

// readers returns the people of a room whose clients get its messages.
func (m *Model) readers(room int) []int {
	return slices.DeleteFunc(m.present(m.Rooms[room].People()), m.isRemote)
}

func (m *Model) present(people []int) []int {
	return slices.DeleteFunc(people, func(p int) bool { return p >= m.Connected })
}

// officers returns the managers of a room. They are connected, if anybody in the room is.
func (r *Room) officers() []int { return peopleOf(slices.Min(r.Teams))[:officers] }

// User returns the account of a person.
func User(person int) event.Principal {
	return event.UserPrincipal(fmt.Sprintf("user%d@%s", person, Domain))
}

// RoomID returns the id of a room.
func RoomID(room int) event.RoomID { return event.RoomID(guid(0, room)) }

// guid returns the n-th id of a kind. Like real ones, consecutive ids are far apart.
func guid(kind, n int) string {
	return fmt.Sprintf("%08x-%04x-4000-8000-%012d", uint32(n)*2654435761, kind, n)
}

// Commands returns the commands that make the company in an empty pool, in order. The accounts have no secrets yet.
func (m *Model) Commands() []chat.Command {
	category := event.CategoryID(guid(1, 0))
	out := []chat.Command{&chat.CreateCategory{ID: category,
		Info: event.CategoryInfo{Name: "Company", Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, Invitations: true}}}
	for p := range m.Accounts {
		out = append(out, &chat.CreateUser{User: User(p), Info: event.UserInfo{DisplayName: fmt.Sprint("User ", p), Email: User(p).Address(), Enabled: true}})
	}
	group := func(kind string, members []event.Principal) event.Principal {
		id := event.GroupID(guid(2, len(out)))
		out = append(out, &chat.CreateGroup{ID: id, Info: event.GroupInfo{Name: fmt.Sprint(kind, " ", len(out))}, Members: members})
		return event.GroupPrincipal(id)
	}
	teams := make([]event.Principal, m.Accounts/teamSize)
	for t := range teams {
		teams[t] = group("Team", each(peopleOf(t), User))
	}
	rng := rand.New(rand.NewPCG(m.seed, 1))
	lists := make([][]event.Principal, max(mostLists, 10*m.Percent))
	for part := range slices.Chunk(teams, divisionTeams) {
		division := group("Division", part)
		for _, l := range rng.Perm(len(lists))[:leastLists+rng.IntN(mostLists-leastLists+1)] {
			lists[l] = append(lists[l], division)
		}
	}
	for _, divisions := range lists {
		group("List", divisions)
	}
	for i := range m.Rooms {
		r := &m.Rooms[i]
		var members []event.Principal
		switch in, n := each(r.Teams, func(t int) event.Principal { return teams[t] }), sizes[r.Size].groups; {
		case r.Open:
		case !r.ByGroup:
			members = each(r.People(), User)
		case len(in) <= n:
			members = in
		default:
			for g := range n {
				members = append(members, group("Project", in[g*len(in)/n:(g+1)*len(in)/n]))
			}
		}
		out = append(out, r.create(i, category, members))
	}
	return out
}

func (r *Room) create(number int, category event.CategoryID, members []event.Principal) *chat.CreateRoom {
	c := &chat.CreateRoom{ID: RoomID(number), Info: event.RoomInfo{Name: fmt.Sprint("Room ", number), Category: category,
		Type: event.RoomNormal, Privacy: event.PrivacyClosed, Invitations: event.InvitationsFalse}}
	office := event.RoleMember | event.RoleManager
	if r.Auditorium {
		c.Info.Type, office = event.RoomAuditorium, office|event.RolePresenter
	}
	if r.Open {
		c.Info.Privacy, office = event.PrivacyOpen, office&^event.RoleMember
	}
	if r.Invites {
		c.Info.Invitations = event.InvitationsInherit
	}
	managers := each(r.officers(), User)
	for _, p := range managers {
		c.Access = append(c.Access, event.Access{Principal: p, Role: office})
	}
	for _, p := range members {
		if !slices.Contains(managers, p) {
			c.Access = append(c.Access, event.Access{Principal: p, Role: event.RoleMember})
		}
	}
	return c
}

func each[T any](numbers []int, f func(int) T) []T {
	out := make([]T, len(numbers))
	for i, n := range numbers {
		out[i] = f(n)
	}
	return out
}

// roomOf returns the number of the room with an id or a URI, or -1.
func roomOf(id string) int {
	n, err := strconv.Atoi(id[strings.LastIndexByte(id, '-')+1:])
	if err != nil {
		return -1
	}
	return n
}
