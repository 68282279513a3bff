package rooms

import (
	"cmp"
	"slices"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// MarkCommand returns c, or before format 0.3 a command about a setting that does the same; nil if none is needed. That one can
// meet a conflict: then ask a newer state.
func MarkCommand(s *state.State, user event.Principal, c *ChangeMark) rules.Command {
	if s.Uses(event.Format03) || c.Change > MarkJoin { // no setting says that: it is refused
		return c
	}
	m, differs := changedMark(s, s.Mark(user, c.Room), c)
	if !differs {
		return nil
	}
	p := state.MarkAsSetting(&m, roomxml.Read)
	if c.Change == MarkFollow || c.Change == MarkUnfollow {
		p.Category = roomxml.Follow
	}
	for s.FindSetting(user, p.Category, p.Instance) != nil {
		p.Instance++
	}
	if all := s.SettingsOf(&m, p.Category); all != nil {
		p = all[len(all)-1].Setting
	}
	if c.Change == MarkUnfollow || c.Change == MarkForget {
		return &RemoveSetting{Category: p.Category, Instance: p.Instance}
	}
	p.Content = s.Content(&p, &m)
	return &PublishSetting{Setting: p}
}

// SpareMark returns a command that forgets the least useful mark of a user who is at MaxSettings before format 0.3, when a
// leader may count all settings together. It returns nil for others.
func SpareMark(s *state.State, user event.Principal) rules.Command {
	all := slices.Collect(s.Settings(user))
	full := len(all) >= MaxSettings && !s.Uses(event.Format03)
	all = slices.DeleteFunc(all, func(p state.PublishedSetting) bool {
		return p.Room == "" || p.Category == roomxml.Follow && s.RoomTable.Get(p.Room) != nil
	})
	if !full || len(all) == 0 {
		return nil
	}
	used := func(p state.PublishedSetting) event.Time {
		if s.RoomTable.Get(p.Room) == nil {
			return 0
		}
		return p.PublishedAt
	}
	p := slices.MinFunc(all, func(a, b state.PublishedSetting) int { return cmp.Compare(used(a), used(b)) })
	return &RemoveSetting{Category: p.Category, Instance: p.Instance}
}
