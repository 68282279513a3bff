package chat

import "parley/log/event"

// Sidebar returns the own topic feeds and sections of a user, and the offset of the event that has set them, or 0. The
// caller must not change the lists.
func (s *State) Sidebar(user event.Principal) (event.SidebarSet, event.Offset) {
	return s.state.Personal.Sidebar(user)
}

// ForgetSidebar is ForgetTexts for the topic feeds and sections of a user.
func (s *State) ForgetSidebar(user event.Principal) {
	_, at := s.Sidebar(user)
	s.state.Personal.SetSidebar(nil, user, event.SidebarSet{}, at)
}

// TopicFeedSeen returns the offset after which the matches of a topic feed are new to a user.
func (s *State) TopicFeedSeen(user event.Principal, topicFeed string) event.Offset {
	upTo, _ := s.state.Personal.Seen(user, topicFeed)
	return upTo
}
