package audience

import (
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// FoldSparse applies an event although the events since the last one were skipped. It is for a state that answers
// only who belongs to which room. That state needs all events that change rights and all that start or end a node,
// and for the people of interest all joins, parts, marks and settings. It needs no messages.
func FoldSparse(s *state.State, e *event.Envelope) error {
	draft := event.Draft{Meta: e.Meta, Event: e.Event}
	switch v := e.Event.(type) {
	case *event.SettingPublished:
		if v.Setting.Category != roomxml.Follow && v.Setting.Category != roomxml.Read {
			return nil
		}
		draft.Event = &event.SettingPublished{Setting: fitSetting(s, e.By, v.Setting)}
	case *event.SettingRemoved:
		if s.FindSetting(e.By, v.Category, v.Instance) == nil {
			return nil
		}
	}
	s.Head.Offset = e.Offset - 1
	return s.FoldDrafts([]event.Draft{draft}, e.At)
}

// fitSetting returns the setting of a SIP client as a state without messages accepts it. Such a state would ignore a
// read marker, because the marker names a message, and would then expect other versions.
func fitSetting(s *state.State, user event.Principal, setting event.Setting) event.Setting {
	if content, ok := roomxml.Parse(setting.Content); ok && setting.Category == roomxml.Read {
		if _, _, readable := content.Mark(); readable {
			setting.Content = roomxml.WithMark(setting.Content, 0, nil)
		}
	}
	published := &state.PublishedSetting{Setting: setting, User: user}
	s.Link(published)
	setting.Version = s.VersionOf(published, s.FindSetting(user, setting.Category, setting.Instance)) + 1
	return setting
}
