package age

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"parley/app/internal/bench/company"
	"parley/log/event"
	"parley/projections/chat"
)

// Size is the size of a firm and of its history.
type Size struct {
	People int `json:"people"`
	Days   int `json:"days"` // working days
}

func (s Size) String() string { return fmt.Sprintf("%d people, %d days", s.People, s.Days) }

// The rooms of a person, and what a person does on a working day.
const (
	roomSize       = 30
	roomsPerPerson = 14
	chatterRooms   = 2 // of a person's rooms; these have the short retention
	visitsPerDay   = 4
	readsPerVisit  = 2
	postsPerVisit  = 2
	browserEvery   = 3 // every third person also reads in a browser, which sets read markers
)

// The times of a working day, in UTC.
const (
	day         = 24 * time.Hour
	dayBegins   = 8 * time.Hour
	visitLength = 150 * time.Minute
	visitMargin = 30 * time.Minute // people connect within the first margin of a visit, and leave within the last
)

// The days for which the two categories keep messages.
const (
	recordsRetention = 10 * 365
	chatterRetention = 10
)

// Names in every pool.
const (
	recordsCategory = "Company"
	barrierName     = "Deals"
	everybodyGroup  = event.GroupID("00000000-0002-4000-8000-000000000000")
	exportedRoom    = 0
)

// firm says who is in which room. People with even and odd numbers share no room, so an information barrier holds.
type firm struct {
	members [][]int               // by room
	roomsOf [][roomsPerPerson]int // by person
	chatter int                   // the first room with the short retention
}

// newFirm deals people into rooms. From 60 people on, exportedRoom has the same members in every firm.
func newFirm(people int) *firm {
	f := &firm{roomsOf: make([][roomsPerPerson]int, people)}
	var sides [2][]int
	for person := range people {
		sides[person%2] = append(sides[person%2], person)
	}
	rng := rand.New(rand.NewPCG(1, 0))
	for nth := range roomsPerPerson {
		if nth == roomsPerPerson-chatterRooms {
			f.chatter = len(f.members)
		}
		for _, side := range sides {
			for members := range slices.Chunk(slices.Clone(side), roomSize) {
				for _, person := range members {
					f.roomsOf[person][nth] = len(f.members)
				}
				f.members = append(f.members, members)
			}
			rng.Shuffle(len(side), func(i, j int) { side[i], side[j] = side[j], side[i] })
		}
	}
	return f
}

// directory returns the commands that create the accounts, the rooms and the barrier.
func (f *firm) directory(secret func(event.Principal) event.Secret) []chat.Command {
	const (
		records  = event.CategoryID("00000000-0001-4000-8000-000000000000")
		chatter  = event.CategoryID("00000000-0001-4000-8000-000000000001")
		banking  = event.GroupID("00000000-0002-4000-8000-000000000001")
		research = event.GroupID("00000000-0002-4000-8000-000000000002")
	)
	category := func(id event.CategoryID, name string, days uint64) chat.Command {
		info := event.CategoryInfo{Name: name, Allowed: []event.Principal{chat.Everyone}, ChatHistory: true}
		info.RetentionDays = days
		return &chat.CreateCategory{ID: id, Info: info}
	}
	list := event.GroupInfo{Name: "List of everybody"}
	commands := []chat.Command{
		category(records, recordsCategory, recordsRetention), category(chatter, "Chatter", chatterRetention),
		&chat.CreateGroup{ID: everybodyGroup, Info: list},
	}
	var everybody []event.Principal
	for person := range f.roomsOf {
		user := company.User(person)
		info := event.UserInfo{DisplayName: fmt.Sprint("User ", person), Email: user.Address(), Enabled: true}
		commands = append(commands, &chat.CreateUser{User: user, Info: info, Secret: secret(user)})
		everybody = append(everybody, user)
	}
	for some := range slices.Chunk(everybody, chat.MaxPrincipals) {
		commands = append(commands, &chat.ChangeGroup{ID: everybodyGroup, Info: list, Add: some})
	}
	for room, members := range f.members {
		info := event.RoomInfo{Name: fmt.Sprint("Room ", room), Category: records, Type: event.RoomNormal,
			Privacy: event.PrivacyClosed, Invitations: event.InvitationsFalse}
		if room >= f.chatter {
			info.Category = chatter
		}
		create := &chat.CreateRoom{ID: company.RoomID(room), Info: info}
		for _, user := range accounts(members) {
			create.Access = append(create.Access, event.Access{Principal: user, Role: event.RoleMember})
		}
		create.Access[0].Role |= event.RoleManager
		commands = append(commands, create)
	}
	colleagues := func(person int) []event.Principal { return accounts(f.members[f.roomsOf[person][0]]) }
	barrier := event.WallInfo{Name: barrierName, A: event.GroupPrincipal(banking), B: event.GroupPrincipal(research)}
	return append(commands,
		&chat.CreateGroup{ID: banking, Info: event.GroupInfo{Name: "Banking"}, Members: colleagues(0)},
		&chat.CreateGroup{ID: research, Info: event.GroupInfo{Name: "Research"}, Members: colleagues(1)},
		&chat.SetWall{Info: barrier})
}

func accounts(people []int) (users []event.Principal) {
	for _, person := range people {
		users = append(users, company.User(person))
	}
	return users
}

// actKind is what a person does.
type actKind int

const (
	connect     actKind = iota // signs in by SIP, and joins all rooms
	readHistory                // of one room
	post
	openBrowser // signs in to the web client
	markRead    // one room, in the web client
	disconnect
)

// act is something that a person does.
type act struct {
	at           time.Duration // since midnight
	kind         actKind
	person, room int
}

// workingDay returns the acts of a day in their order. ago counts working days back from the last one. What a person
// does depends on nothing else, so the last days of exportedRoom are the same in larger and in older pools.
func (f *firm) workingDay(ago int) (acts []act) {
	for person, rooms := range f.roomsOf {
		rng := rand.New(rand.NewPCG(uint64(person), uint64(ago)))
		add := func(kind actKind, room int, from, within time.Duration) {
			acts = append(acts, act{from + time.Duration(rng.Int64N(int64(within))), kind, person, room})
		}
		hasBrowser := person%browserEvery == 0
		if hasBrowser {
			add(openBrowser, 0, dayBegins, visitMargin)
		}
		for visit := range time.Duration(visitsPerDay) {
			begin := dayBegins + visit*visitLength
			present, stay := begin+visitMargin, visitLength-2*visitMargin
			add(connect, 0, begin, visitMargin)
			for range readsPerVisit {
				add(readHistory, rooms[rng.IntN(len(rooms))], present, stay)
			}
			for range postsPerVisit {
				add(post, rooms[rng.IntN(len(rooms))], present, stay)
			}
			if hasBrowser {
				for _, room := range rooms {
					add(markRead, room, present, stay)
				}
			}
			add(disconnect, 0, present+stay, visitMargin)
		}
	}
	slices.SortFunc(acts, func(a, b act) int { return cmp.Compare(a.at, b.at) })
	return acts
}

// workingDates returns the midnights of the last n weekdays that have ended before a time, the oldest first.
func workingDates(n int, before time.Time) (dates []time.Time) {
	for date := before.UTC().Truncate(day).Add(-day); len(dates) < n; date = date.Add(-day) {
		if date.Weekday() != time.Saturday && date.Weekday() != time.Sunday {
			dates = append(dates, date)
		}
	}
	slices.Reverse(dates)
	return dates
}
