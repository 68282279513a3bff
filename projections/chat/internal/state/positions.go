package state

import (
	"cmp"
	"slices"

	"parley/internal/rules/received"
	"parley/log/event"
)

// PresentBySIP returns the users who have a SIP session in a room on a node, ascending.
func (s *State) PresentBySIP(room event.RoomID, node event.NodeID) (users []event.Principal) {
	for x := range s.SessionsIn(room) {
		if x.Node == node && received.IsSIP(x.Endpoint) {
			users = append(users, x.User)
		}
	}
	return slices.Compact(users)
}

func (s *State) received(e *event.Envelope, v *event.Received, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	users := v.Users
	if v.Present {
		users = append(Without(s.PresentBySIP(e.Room, e.Node), v.Except), users...)
	}
	for _, user := range users {
		m := s.Mark(user, e.Room)
		s.setPosition(save, m, m.Position.After(&v.Receipt))
	}
	return nil
}

func (s *State) setPosition(save Saver, old Mark, position received.Position) {
	if position == old.Position {
		return
	}
	m := old
	m.Position, m.At = position, cmp.Or(m.At, s.Head.at)
	if !old.empty() { // a post moves thousands of positions, and nothing else depends on them
		s.MarkTable.put(save, &m)
	} else if s.Dir.User(m.User) != nil {
		s.putMark(save, &m)
	}
}

// noteHistorySent notes that the messages of a read may reach a SIP device.
func (s *State) noteHistorySent(save Saver, e *event.Envelope, read *event.HistoryRead) {
	if received.IsSIP(read.Endpoint) && s.Uses(event.Format06) {
		m := s.Mark(e.By, e.Room)
		s.setPosition(save, m, m.Position.AfterSending(read.Last))
	}
}

// noteLiveSent notes that a SIP session which ends may have got all messages of its room.
func (s *State) noteLiveSent(save Saver, x Session) {
	if !received.IsSIP(x.Endpoint) {
		return
	}
	if m := s.Mark(x.User, x.Room); m.Position != (received.Position{}) {
		s.setPosition(save, m, m.Position.AfterSending(s.LastMessage(x.Room)))
	}
}

// PositionOf returns how far a user has received a room over SIP. isOwn picks the session of the asking device. Each
// other SIP session may be that of a lost connection, which has got all messages.
func PositionOf(s *State, user event.Principal, room event.RoomID, isOwn func(Session) bool) received.Position {
	mark := s.Mark(user, room)
	if !s.Uses(event.Format06) {
		return s.positionOfDevices(&mark)
	}
	position := mark.Position
	for _, link := range s.SessionIndex.Between(user, room) {
		if l := link.Value; received.IsSIP(l.endpoint) && !s.hasEnded(l) && !isOwn(l.session(room, user)) {
			position = position.AfterSending(s.LastMessage(room))
		}
	}
	return position
}

// positionOfDevices returns the furthest of the positions that format 0.5 has for each device.
func (s *State) positionOfDevices(m *Mark) (position received.Position) {
	for _, device := range m.Deliveries {
		position.Next = max(position.Next, device.UpTo+1)
	}
	return position.AfterSending(s.LastMessage(m.Room))
}

// gapSetting is the setting by which release 0.5 notes that a softphone has missed messages of a room.
const gapSetting = "sipGap"

// migratePositions carries the positions of format 0.5 over. The gaps are not needed: a softphone that returns to a
// room without a position is told that it may have missed messages.
func (s *State) migratePositions(save Saver) {
	if !s.Uses(event.Format06) {
		return
	}
	var marks []Mark
	inKeyOrder(s.MarkTable.links.ByPrincipal, func(m Mark) bool {
		if len(m.Deliveries) > 0 {
			marks = append(marks, m)
		}
		return true
	})
	for room := range s.Rooms() { // a first message may have been sent without an answer
		if room.Info.Direct == 0 {
			continue
		}
		for member := range s.Access(room.ID) {
			m := s.Mark(member.Principal, room.ID)
			if len(m.Deliveries) == 0 && m.Read < room.LastMessage && s.Dir.User(m.User) != nil {
				marks = append(marks, m)
			}
		}
	}
	for _, m := range marks {
		m.Position = s.positionOfDevices(&m)
		m.Deliveries = nil
		s.putMark(save, &m)
	}
	for _, gap := range s.settingsOfCategory(gapSetting) {
		s.swapSetting(save, gap, nil)
	}
}
