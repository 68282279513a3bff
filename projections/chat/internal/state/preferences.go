package state

import (
	"cmp"

	"parley/log/event"
)

func (s *State) foldPersonal(e *event.Envelope, save Saver) error {
	u := s.Dir.User(e.By)
	if u == nil {
		return contradiction("there is no user %s", e.By)
	}
	switch v := e.Event.(type) {
	case *event.SidebarSet:
		s.Personal.SetSidebar(save, u.URI, *v, e.Offset)
	case *event.TopicFeedSeen:
		s.Personal.SetSeen(save, u.URI, v)
	case *event.ProfileSet, *event.PictureSet:
		s.Profiles.Fold(save, u.URI, e)
	default:
		s.Personal.Fold(save, u.URI, e)
	}
	return nil
}

func (s *State) erasureOrdered(v *event.ErasureOrdered, save Saver) {
	if v.Person == "" {
		return
	}
	s.Profiles.MarkErased(save, v.Person)
	if _, at := s.Personal.Sidebar(v.User); at != 0 {
		s.Personal.SetSidebar(save, v.User, event.SidebarSet{}, 0)
	}
	if u := s.Dir.User(v.User); u != nil {
		s.Personal.SetWords(save, u.URI, nil, 0)
	}
}

// Preferences returns what a user has chosen. The caller must not change the lists.
func (s *State) Preferences(user event.Principal) event.Preferences {
	return s.Personal.Preferences(user)
}

// Notify returns of which messages of a room a user wants to be told. It is never empty.
func (s *State) Notify(r *Room, user event.Principal) event.Notify {
	if r.Info.Direct != 0 {
		return cmp.Or(s.Mark(user, r.ID).Notify, event.NotifyAll)
	}
	return cmp.Or(s.Mark(user, r.ID).Notify, s.Preferences(user).Notify, event.NotifyMentions)
}

func (s *State) pictureSynced(e *event.Envelope, v *event.PictureSynced, save Saver) error {
	u := s.Dir.User(v.User)
	if u == nil {
		return contradiction("there is no user %s", v.User)
	}
	s.Profiles.Fold(save, u.URI, e)
	return nil
}

// HasDirectoryPicture reports whether a directory decides the profile picture of a user.
func (s *State) HasDirectoryPicture(user event.Principal) bool {
	u := s.Dir.User(user)
	return u != nil && u.Info.Origin.Directory != "" && s.Profiles.Of(user).Checksum != 0
}
