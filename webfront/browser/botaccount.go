package browser

import (
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// accountToken lets a program act as an account, in all its rooms.
type accountToken struct {
	Token   string `json:"token"`
	Address string `json:"address"` // of the account
}

// issueAccountToken gives a program that sends an account's password a token for all its rooms.
func (f *Front) issueAccountToken(w http.ResponseWriter, r *http.Request) error {
	name, password, _ := r.BasicAuth()
	st := f.cfg.Pool.State()
	user, scheme, err := f.auth.Identify(w, r, st, event.DoorBot, name, password)
	if err != nil {
		return err
	}
	ticket, err := f.auth.BeginToken(r, st, user, &chat.SignIn{Door: event.DoorBot, Scheme: scheme})
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusCreated, accountToken{Token: ticket.String(), Address: user.Address()})
}

// forAccount returns a handler that refuses the token of one room.
func forAccount(handle func(*call) error) func(*call) error {
	return func(c *call) error {
		if !c.in.ForAllRooms() {
			return chat.Refuse(chat.CodeForbidden,
				"this token is for one room; POST %s/token gives one for all rooms of the account", BotPrefix)
		}
		return handle(c)
	}
}

// botRoom is a room as a bot account gets it.
type botRoom struct {
	ID      event.RoomID  `json:"id"`
	Name    string        `json:"name"`
	Topic   string        `json:"topic,omitempty"`
	Direct  bool          `json:"direct,omitempty"`
	With    []view.Person `json:"with,omitempty"` // the other people of a direct conversation
	MayPost bool          `json:"may_post"`
}

func botRoomOf(st *chat.State, r *view.Room) botRoom {
	room := botRoom{ID: r.ID, Name: r.Name, Topic: r.Topic, Direct: r.Direct, MayPost: r.MayPost}
	for _, partner := range r.With {
		room.With = append(room.With, view.WithTokenLabel(st, partner))
	}
	return room
}

// listedRooms returns the rooms that a user belongs to, by id.
func listedRooms(st *chat.State, user event.Principal) (rooms []chat.Room) {
	for _, id := range slices.Compact(slices.Sorted(slices.Values(st.Listable(user)))) {
		if r, _ := st.Room(id); st.Listed(&r, user) {
			rooms = append(rooms, r)
		}
	}
	return rooms
}

// botRooms answers with the rooms and direct conversations of the account, by name.
func (c *call) botRooms() error {
	st := c.front.cfg.Pool.State()
	var rooms []view.Room
	for _, r := range listedRooms(st, c.in.User) {
		rooms = append(rooms, c.front.reader.RoomOf(st, &r, c.in.User))
	}
	view.SortByName(rooms)
	out := []botRoom{}
	for i := range rooms {
		out = append(out, botRoomOf(st, &rooms[i]))
	}
	return answer.JSON(c.w, http.StatusOK, map[string][]botRoom{"rooms": out})
}

// botOpenDirect answers with the direct conversation of the account and some people.
func (c *call) botOpenDirect() error {
	var in directPeople
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	id, err := c.findOrCreateDirect(in.With, false)
	if err != nil {
		return err
	}
	room, err := c.presentRoom(id)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, botRoomOf(c.front.cfg.Pool.State(), &room))
}

// botMembers is the list of a room's members for a bot.
type botMembers struct {
	Members   []roomMember `json:"members"`
	Everybody bool         `json:"everybody,omitempty"`
}

// botMembers answers with all members of a room that the account may see, once the read is recorded.
func (c *call) botMembers() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	if err := c.gate().RecordMembers(c.r.Context(), room.ID); err != nil {
		return err
	}
	var out botMembers
	st := c.front.cfg.Pool.State()
	out.Members, out.Everybody = c.visibleMembers(st, &room)
	for i := range out.Members {
		out.Members[i].Person = view.WithTokenLabel(st, out.Members[i].Person)
	}
	return answer.JSON(c.w, http.StatusOK, out)
}
