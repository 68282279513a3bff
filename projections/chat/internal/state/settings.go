package state

import (
	"fmt"
	"iter"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/internal/table"
)

// PublishedSetting is a presence publication of a user.
//
//wiregen:method code
type PublishedSetting struct {
	event.Setting `wire:"2"`
	User          event.Principal `wire:"1"`
	PublishedAt   event.Time      `wire:"3"`
	Room          event.RoomID    `wire:"4"` // if the setting is a Mark
	Outdated      bool            `wire:"5"` // the Mark has changed since the content was published
}

func (p *PublishedSetting) hint() uint64 { return table.Hint(string(p.User), skipScheme) }

func (p *PublishedSetting) parts() []string {
	return []string{string(p.User), p.Category, fmt.Sprintf("%016x", p.Instance)}
}

func settingsByUser(a, b *PublishedSetting) bool {
	if a.User != b.User {
		return a.User < b.User
	}
	if a.Category != b.Category {
		return a.Category < b.Category
	}
	return a.Instance < b.Instance
}

// VersionOf returns the version that p has to replace: that of old, or that under which clients are shown its mark.
func (s *State) VersionOf(p, old *PublishedSetting) uint64 {
	if old != nil {
		return old.Version
	}
	for _, shown := range s.Unstored(new(s.Mark(p.User, p.Room))) {
		if shown.Category == p.Category && shown.Instance == p.Instance {
			return shown.Version
		}
	}
	return 0
}

func (s *State) FindSetting(user event.Principal, category string, instance uint64) *PublishedSetting {
	return s.SettingTable.Get(&PublishedSetting{User: user, Setting: event.Setting{Category: category, Instance: instance}})
}

func (s *State) foldSetting(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.SettingPublished:
		old := s.FindSetting(e.By, v.Setting.Category, v.Setting.Instance)
		p := &PublishedSetting{Setting: v.Setting, User: e.By, PublishedAt: e.At}
		content := s.Link(p)
		if version := s.VersionOf(p, old); v.Setting.Version != version+1 {
			return contradiction("setting %s/%d of %s gets version %d after version %d", v.Setting.Category, v.Setting.Instance,
				e.By, v.Setting.Version, version)
		}
		s.putSetting(save, e.At, old, p, content)
	case *event.SettingRemoved:
		old := s.FindSetting(e.By, v.Category, v.Instance)
		if old == nil {
			return contradiction("%s has no setting %s/%d", e.By, v.Category, v.Instance)
		}
		s.swapSetting(save, old, nil)
		s.remark(save, e.At, old, roomxml.List{})
	}
	s.foldSignInSetting(e, save)
	return nil
}

// Setting returns a publication of a user.
func (s *State) Setting(user event.Principal, category string, instance uint64) (PublishedSetting, bool) {
	p := s.FindSetting(user, category, instance)
	if p == nil {
		return PublishedSetting{}, false
	}
	return *p, true
}

// Settings returns the publications of a user, by category and instance.
func (s *State) Settings(user event.Principal) iter.Seq[PublishedSetting] {
	return func(yield func(PublishedSetting) bool) {
		s.SettingTable.From(&PublishedSetting{User: user}, func(p *PublishedSetting) bool {
			return p.User == user && yield(*p)
		})
	}
}

// Unreadable reports whether a setting should be a mark or a sign-in, but is none: its content is broken, or names a room or
// message that the pool did not have. It has no effect, and is kept for its client.
// Read markers never go back, so one for a message that does not exist yet would mark future messages as read.
func Unreadable(p *PublishedSetting) bool {
	if p.Category == SignInSetting {
		_, _, ok := readSignIn(p.Content)
		return !ok
	}
	return p.Room == "" && (p.Category == roomxml.Follow || p.Category == roomxml.Read)
}

// Unreadable returns the settings of all users that cannot be read.
func (s *State) Unreadable() iter.Seq[PublishedSetting] {
	return func(yield func(PublishedSetting) bool) {
		s.SettingTable.Scan(func(p *PublishedSetting) bool { return !Unreadable(p) || yield(*p) })
	}
}

// settingsOfCategory looks at the settings of all users.
func (s *State) settingsOfCategory(category string) (settings []*PublishedSetting) {
	s.SettingTable.Scan(func(p *PublishedSetting) bool {
		if p.Category == category {
			settings = append(settings, p)
		}
		return true
	})
	return settings
}
