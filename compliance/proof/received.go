package proof

import (
	"fmt"
	"maps"
	"slices"
	"sort"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// ReceivedRoom says what the people of a case received or read in a room: all that was written there in the ranges.
type ReceivedRoom struct {
	Room   event.RoomID       `json:"room"`
	Ranges event.OffsetRanges `json:"ranges"`
}

// receivedRanges returns Received by room.
func (c *Custodians) receivedRanges() map[event.RoomID]event.OffsetRanges {
	return rangesByRoom(c.Received)
}

func rangesByRoom(rooms []ReceivedRoom) map[event.RoomID]event.OffsetRanges {
	byRoom := make(map[event.RoomID]event.OffsetRanges, len(rooms))
	for _, r := range rooms {
		byRoom[r.Room] = r.Ranges
	}
	return byRoom
}

// checkReceived returns an error if the fields about received messages are not well-formed.
func (p *Proof) checkReceived() error {
	c := p.Case
	if c.WithRooms && !c.WithConversations || !c.WithRooms && len(c.Received) > 0 {
		return fmt.Errorf("%s: received needs with_rooms, and that needs with_conversations", FileProof)
	}
	for i, room := range c.ImportedConversations {
		_, listed := slices.BinarySearch(c.Conversations, room)
		if !listed || i > 0 && c.ImportedConversations[i-1] >= room {
			return fmt.Errorf("%s: the imported conversations are not in order, or not among the conversations",
				FileProof)
		}
	}
	for i, r := range c.Received {
		inOrder := r.Room != "" && (i == 0 || c.Received[i-1].Room < r.Room)
		merged := len(r.Ranges) > 0 && slices.Equal(r.Ranges, event.MergeRanges(slices.Clone(r.Ranges)))
		if !inOrder || !merged || r.Ranges[0].First < p.First || r.Ranges[len(r.Ranges)-1].Last > p.Last {
			return fmt.Errorf("%s: what was received in room %q is not in order, or not among the events %d to %d",
				FileProof, r.Room, p.First, p.Last)
		}
	}
	return nil
}

// receptionCheck compares what a case says that its people received with what the events prove by themselves: a
// person gets the messages of a room in which they have a session, and those that they read. Who belonged to a room
// without being connected follows from groups and rights, which a case does not have.
type receptionCheck struct {
	about    *Case
	people   map[event.Principal]bool
	sessions map[event.RoomID]map[openSession]bool // under the addresses of the people
	omitted  map[event.RoomID][]idRun              // messages of the case's rooms and period that it does not select
}

type openSession struct {
	user     event.Principal
	endpoint event.Endpoint
	node     event.NodeID
}

// idRun is messages of a room with consecutive ids.
type idRun struct{ first, last uint64 }

// newReceptionCheck returns nil, which checks nothing, unless a proof is of a complete case with rooms.
func newReceptionCheck(p *Proof) *receptionCheck {
	if p.Case == nil || !p.Case.WithRooms || p.IsSelection() {
		return nil
	}
	c := &receptionCheck{
		about: p.Case, people: map[event.Principal]bool{},
		sessions: map[event.RoomID]map[openSession]bool{}, omitted: map[event.RoomID][]idRun{},
	}
	for _, address := range p.Case.People {
		c.people[address] = true
	}
	return c
}

// isCustodian is false at the moment in which an address changes hands, because the time does not tell the owner then.
func (c *receptionCheck) isCustodian(address event.Principal, at event.Time) bool {
	during := c.about.During
	return c.people[address] && during.Allows(address, at-1) && during.Allows(address, at+1)
}

// follow learns the sessions of the people.
func (c *receptionCheck) follow(e *event.Head) {
	if c == nil {
		return
	}
	switch v := e.Event.(type) {
	case *event.Joined:
		if !c.people[e.By] {
			return
		}
		if c.sessions[e.Room] == nil {
			c.sessions[e.Room] = map[openSession]bool{}
		}
		c.sessions[e.Room][openSession{e.By, v.Endpoint, e.Node}] = true
	case *event.Parted:
		delete(c.sessions[e.Room], openSession{e.By, v.Endpoint, e.Node})
	case *event.NodeLost, *event.NodeStarted:
		for _, sessions := range c.sessions {
			maps.DeleteFunc(sessions, func(x openSession, _ bool) bool { return x.node == e.Node })
		}
	}
}

// check follows the next event of the case. It returns an error if the case lacks a message that one of the people has
// provably got.
func (c *receptionCheck) check(e *event.Head, selected bool, by *contents.Selection) error {
	if c == nil {
		return nil
	}
	c.follow(e)
	switch v := e.Event.(type) {
	case *event.RoomCreated: // an import can create a removed room again, and its ids begin anew
		delete(c.omitted, e.Room)
	case *event.HistoryRead:
		return c.checkRead(e, e.Room, idRun{v.First, v.Last})
	case *event.MessageSearched:
		for _, hit := range v.Shown {
			if err := c.checkRead(e, hit.Room, idRun{hit.MessageID, hit.MessageID}); err != nil {
				return err
			}
		}
	}
	message, isMessage := event.MessageOf(&e.Envelope)
	inRooms := (len(by.Rooms) == 0 || slices.Contains(by.Rooms, e.Room)) && !by.IsOutOfRange(e)
	if selected || !isMessage || !inRooms || by.Period != nil && !by.Period.Has(&e.Envelope, false) {
		return nil
	}
	c.omit(e.Room, message.ID)
	if e.Kind() != event.KindPosted {
		return nil
	}
	for session := range c.sessions[e.Room] {
		if c.isCustodian(session.user, e.At) {
			return fmt.Errorf("lacks event %d, a message that was posted in room %s while one of the selected "+
				"people was in it", e.Offset, e.Room)
		}
	}
	return nil
}

func (c *receptionCheck) omit(room event.RoomID, id uint64) {
	runs := c.omitted[room]
	if last := len(runs) - 1; last >= 0 && runs[last].last+1 == id {
		runs[last].last = id
	} else {
		c.omitted[room] = append(runs, idRun{id, id})
	}
}

func (c *receptionCheck) checkRead(e *event.Head, room event.RoomID, read idRun) error {
	if read.last == 0 || read.first > read.last || !c.isCustodian(e.By, e.At) {
		return nil
	}
	runs := c.omitted[room]
	i := sort.Search(len(runs), func(i int) bool { return runs[i].last >= read.first })
	if i == len(runs) || runs[i].first > read.last {
		return nil
	}
	return fmt.Errorf("lacks message %d of room %s, which %s read with event %d",
		max(runs[i].first, read.first), room, e.By.Address(), e.Offset)
}
