package state

import (
	"cmp"
	"slices"

	"parley/internal/rules/received"
	"parley/log/event"
)

// UserDevice is one SIP device of a user.
type UserDevice struct {
	User   event.Principal
	Device received.Device
}

// DeviceOf returns the name under which the pool's format keeps the positions of a SIP endpoint.
func DeviceOf(s *State, endpoint event.Endpoint) received.Device {
	if !s.Uses(event.Format07) {
		return received.AnyDevice
	}
	return received.DeviceOf(endpoint)
}

// UserDevices pairs users with their devices, in the form that event.Received has.
func UserDevices(users []event.Principal, devices []uint64) []UserDevice {
	all := make([]UserDevice, len(users))
	for i, user := range users {
		all[i].User = user
		if i < len(devices) {
			all[i].Device = received.Device(devices[i])
		}
	}
	return all
}

// PresentBySIP returns the devices that have a SIP session in a room on a node, by user.
func PresentBySIP(s *State, room event.RoomID, node event.NodeID) (all []UserDevice) {
	tellsDevicesApart := s.Uses(event.Format07)
	for x := range s.SessionsIn(room) {
		if x.Node != node || !received.IsSIP(x.Endpoint) {
			continue
		}
		present := UserDevice{User: x.User}
		if tellsDevicesApart {
			present.Device = received.DeviceOf(x.Endpoint)
		}
		all = append(all, present)
	}
	return slices.Compact(all)
}

func (s *State) received(e *event.Envelope, v *event.Received, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	devices := UserDevices(v.Users, v.Devices)
	if v.Present {
		isExcepted := func(present UserDevice) bool {
			_, found := slices.BinarySearch(v.Except, present.User)
			return found
		}
		devices = append(slices.DeleteFunc(PresentBySIP(s, e.Room, e.Node), isExcepted), devices...)
	}
	for _, device := range devices {
		m := s.Mark(device.User, e.Room)
		s.setPositions(save, &m, AfterReceipt(s, &m, device.Device, &v.Receipt))
	}
	return nil
}

// AfterReceipt returns the positions of a mark after the receipt of a device.
func AfterReceipt(s *State, m *Mark, device received.Device, receipt *event.Receipt) received.Positions {
	isPresent := func(device received.Device) bool { return s.isPresent(m, device) }
	return PositionsOf(m).AfterReceipt(device, receipt, isPresent)
}

// isPresent reports whether a device of a mark's user has a session in its room.
func (s *State) isPresent(m *Mark, device received.Device) bool {
	open := s.sipSessions(m.User, m.Room, func(Session) bool { return false })
	return slices.ContainsFunc(open, func(x received.Session) bool { return x.Device == device })
}

// setPositions changes a mark that State.Mark has returned, and stores it.
func (s *State) setPositions(save Saver, m *Mark, positions received.Positions) {
	if positions.Equal(PositionsOf(m)) {
		return
	}
	exists := !m.empty()
	m.Position, m.MorePositions, m.At = positions.First, positions.More, cmp.Or(m.At, s.Head.at)
	if exists { // a post moves thousands of positions, and nothing else depends on them
		s.MarkTable.put(save, m)
	} else if s.Dir.User(m.User) != nil {
		s.putMark(save, m)
	}
}

// noteHistorySent notes that the messages of a read may reach a SIP device.
func (s *State) noteHistorySent(save Saver, e *event.Envelope, read *event.HistoryRead) {
	if read.Last != 0 && received.IsSIP(read.Endpoint) && s.Uses(event.Format06) {
		m := s.Mark(e.By, e.Room)
		s.setPositions(save, &m, PositionsOf(&m).AfterRead(DeviceOf(s, read.Endpoint), read.First, read.Last))
	}
}

// noteParted notes how a SIP session has ended, and that it may have got all messages of its room.
func (s *State) noteParted(save Saver, x Session, reason event.PartReason, at event.Offset) {
	last := s.LastMessage(x.Room)
	if last == 0 || !received.IsSIP(x.Endpoint) {
		return
	}
	m, device := s.Mark(x.User, x.Room), DeviceOf(s, x.Endpoint)
	switch positions := PositionsOf(&m); {
	case device == received.AnyDevice && m.Position == received.Position{}:
	case reason == event.PartBye || reason == event.PartAsked:
		isPresent := func(device received.Device) bool { return s.isPresent(&m, device) }
		s.setPositions(save, &m, positions.AfterSignOff(device, at, last, isPresent))
	default:
		session := received.Session{Device: device, Since: x.Since}
		s.setPositions(save, &m, positions.AfterLoss(session, last))
	}
}

// sipSessions returns the open SIP sessions of a user in a room, apart from those that skip picks.
func (s *State) sipSessions(user event.Principal, room event.RoomID, skip func(Session) bool) (all []received.Session) {
	for _, link := range s.SessionIndex.Between(user, room) {
		if l := link.Value; received.IsSIP(l.endpoint) && !s.hasEnded(l) && !skip(l.session(room, user)) {
			all = append(all, received.Session{Device: DeviceOf(s, l.endpoint), Since: l.since})
		}
	}
	return all
}

// ViewOf returns how far a user's devices have received a room, as one of them sees it. isOwn picks its session.
func ViewOf(s *State, m *Mark, endpoint event.Endpoint, isOwn func(Session) bool) received.View {
	open := s.sipSessions(m.User, m.Room, isOwn)
	return PositionsOf(m).ViewOf(DeviceOf(s, endpoint), open, s.LastMessage(m.Room))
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
// room without a position catches up from its user's read marker.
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
