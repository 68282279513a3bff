package browser

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
)

// room returns the room of a request's path, if the user may know of it.
func (c *call) room() (chat.Room, error) { return c.roomWithID(c.r.PathValue("room")) }

// roomWithID returns a room, if the user may know of it.
func (c *call) roomWithID(given string) (chat.Room, error) {
	id := event.RoomID(strings.ToLower(given))
	for learnt := false; ; learnt = true {
		st := c.front.cfg.Pool.State()
		r, ok := st.Room(id)
		if ok && st.Rights(id, c.ticket.User).See {
			return r, nil
		}
		if learnt {
			c.front.reportAttempt(c.ticket.User, id)
			return r, chat.Refuse(chat.CodeNotFound, "there is no such room")
		}
		if err := c.learn(); err != nil {
			return r, err
		}
	}
}

// reportAttempt has a refused request for a room recorded, if an information barrier keeps the user out.
func (f *Front) reportAttempt(user event.Principal, room event.RoomID) {
	apart.ReportAttempt(f.cfg.Pool, f.cfg.Node, user, room)
}

func (c *call) showRoom(id event.RoomID) error {
	room, err := c.presentRoom(id)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, room)
}

// presentRoom returns a room as the user sees it now.
func (c *call) presentRoom(id event.RoomID) (view.Room, error) {
	st := c.front.cfg.Pool.State()
	r, ok := st.Room(id)
	if !ok || apart.KeptOut(st, id, c.ticket.User) {
		return view.Room{}, chat.Refuse(chat.CodeNotFound, "there is no such room")
	}
	return c.front.reader.RoomOf(st, &r, c.ticket.User), nil
}

// Inside is a room that the user has entered.
type Inside struct {
	Room   view.Room     `json:"room"`
	People []view.Person `json:"people"`         // who is there; empty if too many are
	Many   bool          `json:"many,omitempty"` // too many people to list

	Members int `json:"members,omitempty"` // the total of GET members; in a large room up to 30 seconds old
}

// enterRoom opens a session in a room. From then on the streams of this browser tell everything that happens there, and
// that of the tab also who is there.
func (c *call) enterRoom() error {
	return c.atStreams(func(id event.RoomID) error {
		if err := c.join([]event.RoomID{id}, false); err != nil {
			return err
		}
		c.front.hub.Show(&c.device.in, c.tab(), id)
		return nil
	}, c.showInside)
}

func (c *call) showInside(id event.RoomID) error {
	st := c.front.cfg.Pool.State()
	r, ok := st.Room(id)
	if !ok || apart.KeptOut(st, id, c.ticket.User) {
		return chat.Refuse(chat.CodeNotFound, "there is no such room")
	}
	users, many := hub.RosterOf(st, id)
	in := Inside{Room: c.front.reader.RoomOf(st, &r, c.ticket.User), People: view.PersonsOf(st, users), Many: many}
	in.Members = c.front.memberCounts.of(st, &r, time.Now())
	return answer.JSON(c.w, http.StatusOK, in)
}

// join opens sessions in rooms where this device has none. In a batch, rooms that refuse the user are left out.
func (c *call) join(rooms []event.RoomID, batch bool) error {
	if !batch {
		c.joined = slices.Clone(rooms)
	}
	d := c.device
	c.front.mu.Lock()
	st := c.front.cfg.Pool.State()
	leaving := d.leaving != nil || st.Offset() < d.left // what is open may end any moment: the join comes after that
	if d.deaf.IsZero() {
		d.deaf = time.Now()
	}
	c.front.mu.Unlock()
	seen := map[event.RoomID]bool{}
	rooms = slices.DeleteFunc(rooms, func(id event.RoomID) bool {
		twice := seen[id]
		seen[id] = true
		return twice || !leaving && st.Joined(id, c.device.user, c.device.endpoint, c.front.cfg.Node)
	})
	if len(rooms) == 0 {
		return nil
	}
	_, err := c.do(&chat.Join{Rooms: rooms[:min(len(rooms), chat.MaxJoinRooms)], Batch: batch}, event.CommandID{})
	return err
}

// leaveRoom ends the session of this browser in a room.
func (c *call) leaveRoom() error {
	return c.atStreams(func(id event.RoomID) (err error) {
		if c.front.cfg.Pool.State().Joined(id, c.device.user, c.device.endpoint, c.front.cfg.Node) {
			_, err = c.do(&chat.Part{Rooms: []event.RoomID{id}, Reason: event.PartAsked}, event.CommandID{})
		}
		if errors.Is(err, chat.ErrNotJoined) { // the session of a browser without a stream has just ended
			return nil
		}
		return err
	}, c.showRoom)
}
