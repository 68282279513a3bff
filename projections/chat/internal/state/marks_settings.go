package state

import (
	"strings"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/internal/table"
)

// SIP clients publish marks as settings, and so does the pool itself until it uses format 0.3. Fold reads each of them once, and
// only the Mark counts. The setting stays beside it for the client, with PublishedSetting.Room as the link.

func (p *PublishedSetting) roomHint() uint64 { return table.Hint(string(p.Room), 0) }

func settingsByRoom(a, b *PublishedSetting) bool {
	return a.Room < b.Room || a.Room == b.Room && settingsByUser(a, b)
}

// SettingsOf returns the settings of a category that are linked to a mark.
func (s *State) SettingsOf(m *Mark, category string) []*PublishedSetting {
	if s.SettingsIn.Len() == 0 {
		return nil
	}
	first := &PublishedSetting{Room: m.Room, User: m.User, Setting: event.Setting{Category: category}}
	return table.While(s.SettingsIn.From, first, func(p *PublishedSetting) bool {
		return p.Room == first.Room && p.User == first.User && p.Category == category
	})
}

// Link sets the room of a setting that is a mark and can be read, and returns its content.
func (s *State) Link(p *PublishedSetting) (l roomxml.List) {
	if p.Category != roomxml.Follow && p.Category != roomxml.Read {
		return l
	}
	l, _ = roomxml.Parse(p.Content)
	domain, id, err := ParseRoomURI(l.Get("url"))
	if err != nil || !strings.EqualFold(domain, s.Domain()) {
		if id = ""; p.Category == roomxml.Read { // it belongs to the followed room with the same instance
			id = s.followedAs(p.User, p.Instance)
		}
	}
	room, there := s.Room(id)
	if read, _, ok := l.Mark(); there && (p.Category == roomxml.Follow || ok && read <= room.LastMessage) {
		p.Room = room.ID
	}
	return l
}

func (s *State) followedAs(user event.Principal, instance uint64) event.RoomID {
	if p := s.FindSetting(user, roomxml.Follow, instance); p != nil {
		return p.Room
	}
	for room := range s.Followed(user) {
		if roomxml.Instance(string(room)) == instance {
			return room
		}
	}
	return ""
}

// putSetting stores p instead of old, which may be nil, and lets the marks follow. content is the result of link.
func (s *State) putSetting(save Saver, at event.Time, old, p *PublishedSetting, content roomxml.List) {
	if s.swapSetting(save, old, p); old != nil && old.Room != p.Room {
		s.remark(save, at, old, content)
	}
	s.remark(save, at, p, content)
	if read := s.FindSetting(p.User, roomxml.Read, p.Instance); p.Category == roomxml.Follow && read != nil &&
		read.Room == "" {
		again := new(*read) // it may have waited for its room
		if content := s.Link(again); again.Room != "" {
			s.putSetting(save, at, read, again, content)
		}
	}
}

func (s *State) swapSetting(save Saver, old, p *PublishedSetting) {
	if old != nil {
		if s.SettingsIn.Remove(old); p == nil {
			s.SettingTable.Drop(save, old)
		}
	}
	if p != nil {
		if s.SettingTable.Put(save, p); p.Room != "" {
			s.SettingsIn.Set(p)
		}
	}
}

// remark updates the mark of a setting that has come or gone. Before format 0.3 a mark is the sum of its settings.
func (s *State) remark(save Saver, at event.Time, p *PublishedSetting, content roomxml.List) {
	if p.Room == "" {
		return
	}
	m := s.Mark(p.User, p.Room)
	all, typed := s.SettingsOf(&m, p.Category), s.Uses(event.Format03)
	if m.At = at; p.Category == roomxml.Follow {
		m.Followed, all = len(all) > 0, nil
	} else if len(all) == 0 || !typed {
		m.Opened, m.Read, m.Skipped, m.Seen, m.Standing = false, 0, nil, nil, ""
	}
	for _, o := range all {
		l := content
		if o != p && typed {
			continue
		} else if o != p {
			l, _ = roomxml.Parse(o.Content)
		}
		read, skipped, _ := l.Mark()
		AdvanceMark(&m, read, skipped)
	}
	s.putMark(save, &m)
}

// outdateSettings follows a new read position, and returns the highest version that a client can have seen. It drops a setting
// that says no more than the mark.
func (s *State) outdateSettings(save Saver, m *Mark) (version uint32) {
	for _, old := range s.SettingsOf(m, roomxml.Read) {
		p := new(*old)
		p.Version, p.PublishedAt, p.Outdated = old.Version+1, m.At, true
		if !old.Outdated && old.Instance == roomxml.Instance(string(m.Room)) {
			if l, _ := roomxml.Parse(old.Content); !l.Foreign() {
				p = nil
			}
		}
		s.swapSetting(save, old, p)
		version = max(version, uint32(old.Version))
	}
	return version
}

func (s *State) dropSettingsBeyond(save Saver, m *Mark) {
	for category, has := range m.categories {
		if !has {
			for _, p := range s.SettingsOf(m, category) {
				s.swapSetting(save, p, nil)
			}
		}
	}
}

// categories yields the categories of settings, and whether the mark has what they say.
func (m *Mark) categories(yield func(string, bool) bool) {
	_ = yield(roomxml.Follow, m.Followed) && yield(roomxml.Read, m.Opened)
}

// Unstored returns the settings that a mark would be, for what it has and no client has published. They have no content.
func (s *State) Unstored(m *Mark) (all []PublishedSetting) {
	for category, has := range m.categories {
		if has && s.SettingsOf(m, category) == nil {
			p := PublishedSetting{User: m.User, Room: m.Room, PublishedAt: m.At, Outdated: true,
				Setting: MarkAsSetting(m, category)}
			if p.Version = 1; category == roomxml.Read {
				p.Version = uint64(m.Version)
			}
			all = append(all, p)
		}
	}
	return all
}

func MarkAsSetting(m *Mark, category string) event.Setting {
	return event.Setting{Category: category, Instance: roomxml.Instance(string(m.Room)), Container: 1, ExpireType: "static"}
}

// Content returns the content of a setting that says what a mark says. It keeps all else that the setting has.
func (s *State) Content(p *event.Setting, m *Mark) string {
	if p.Content != "" {
		return roomxml.WithMark(p.Content, m.Read, m.Skipped)
	}
	room, _ := s.Room(m.Room)
	return roomxml.New(p.Category, RoomURI(s.Domain(), m.Room), room.Info.Name, m.Read, m.Skipped)
}
