package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
)

// MaxPictureBytes limits a profile picture as it is stored.
const MaxPictureBytes = accounts.MaxPictureBytes

// Profile returns the profile of a user, which may be empty.
func (s *State) Profile(user event.Principal) Profile { return s.state.Profiles.Of(user) }

// ForgetProfileTexts is ForgetTexts for the title and the status of a user.
func (s *State) ForgetProfileTexts(user event.Principal) { s.state.Profiles.ForgetTexts(user) }

// ProfileClearedAt returns the offset at which the profile of a person was last cleared, 0 if it never was.
func (s *State) ProfileClearedAt(person event.UserID) event.Offset {
	return s.state.Profiles.ClearedAt(person)
}

// IsErased reports whether the erasure of a person was ever ordered. A directory gives such a person no picture.
func (s *State) IsErased(person event.UserID) bool { return s.state.Profiles.IsErased(person) }

// NotificationWordsAt returns the offset of the event whose body has the notification words of a user, or 0.
func (s *State) NotificationWordsAt(user event.Principal) event.Offset {
	return s.state.Personal.WordsAt(user)
}

// ForgetNotificationWords is ForgetTexts for the notification words of a user.
func (s *State) ForgetNotificationWords(user event.Principal) {
	s.state.Personal.SetWords(nil, user, nil, s.NotificationWordsAt(user))
}

// IsBot reports whether an account is a bot account, or has a token for all its rooms now. That says nothing about
// its messages: see event.Posted.ByBot.
func (s *State) IsBot(user event.Principal) bool {
	for in := range s.state.SignIns(user) {
		if in.ForAllRooms() {
			return true
		}
	}
	account, _ := s.User(user)
	return account.Info.Bot
}

// AccountsChangedAt returns an offset after which no account was created, changed or removed. It is for caches, and can
// differ between nodes.
func (s *State) AccountsChangedAt() event.Offset { return s.state.AccountsChanged }

// AccountsChangedAfter returns the addresses of the accounts that were created, changed or removed after an offset,
// some of them twice. It is for caches. A node remembers only recent changes: if known is false, read all accounts.
func (s *State) AccountsChangedAfter(offset event.Offset) (accounts []event.Principal, known bool) {
	return s.state.AccountsChangedAfter(offset)
}
