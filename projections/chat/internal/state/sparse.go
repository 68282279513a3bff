package state

import (
	"slices"

	"parley/internal/text/roomxml"
	"parley/log/event"
)

// FoldSparse is FoldAfterGap for a state that gets no messages and no corrections of the clock.
func FoldSparse(s *State, e *event.Envelope) error {
	fitted := event.Envelope{Offset: e.Offset, At: max(e.At, s.At()), Meta: e.Meta, Event: e.Event}
	fitted.Ahead = max(s.LogTime()-fitted.At, 0)
	if v, ok := e.Event.(*event.SettingPublished); ok && v.Setting.Category == roomxml.Read {
		fitted.Event = &event.SettingPublished{Setting: withoutPosition(v.Setting)}
	}
	return FoldAfterGap(s, &fitted)
}

// withoutPosition returns a read marker that names no message. A state without messages would ignore another one.
func withoutPosition(setting event.Setting) event.Setting {
	if content, ok := roomxml.Parse(setting.Content); ok {
		if _, _, readable := content.Mark(); readable {
			setting.Content = roomxml.WithMark(setting.Content, 0, nil)
		}
	}
	return setting
}

// FoldAfterGap applies an event although events since the last one were skipped. It ends the sessions that the
// skipped events must have ended, and ignores the end of a session or setting that they have begun.
func FoldAfterGap(s *State, e *event.Envelope) error {
	fitted := *e
	fitted.Command = event.CommandID{}
	var ended []Session
	switch v := e.Event.(type) {
	case *event.Joined:
		if session, open := s.FindSession(e.Room, e.By, v.Endpoint, e.Node); open {
			ended = append(ended, session)
		}
	case *event.Parted:
		if !s.Joined(e.Room, e.By, v.Endpoint, e.Node) {
			return nil
		}
	case *event.RoomRemoved:
		ended = slices.Collect(s.SessionsIn(e.Room))
	case *event.UserRemoved:
		ended = slices.Collect(s.SessionsOf(v.User))
	case *event.UserRenamed:
		ended = slices.Collect(s.SessionsOf(v.User))
	case *event.SettingPublished:
		if v.Setting.Category != roomxml.Follow && v.Setting.Category != roomxml.Read {
			return nil
		}
		fitted.Event = &event.SettingPublished{Setting: withNextVersion(s, e.By, v.Setting)}
	case *event.SettingRemoved:
		if s.FindSetting(e.By, v.Category, v.Instance) == nil {
			return nil
		}
	}
	for _, session := range ended {
		meta := event.Meta{By: session.User, Room: session.Room, Node: session.Node}
		part := event.Draft{Meta: meta, Event: &event.Parted{Endpoint: session.Endpoint}}
		if err := s.FoldDrafts([]event.Draft{part}, s.At()); err != nil {
			return err
		}
	}
	s.Head.Offset = e.Offset - 1
	return s.Fold(fitted, nil)
}

// withNextVersion returns a setting with the version that the state expects, which depends on skipped events.
func withNextVersion(s *State, user event.Principal, setting event.Setting) event.Setting {
	published := &PublishedSetting{Setting: setting, User: user}
	s.Link(published)
	setting.Version = s.VersionOf(published, s.FindSetting(user, setting.Category, setting.Instance)) + 1
	return setting
}
