package state

import (
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
)

// passwordSetter is the administrator who has set an account's password, if they have an account and so can be on a
// side of an information barrier. Ordinary accounts have one too, because they can be declared bots later.
//
//wiregen:method code
type passwordSetter struct {
	user event.Principal `wire:"1"`
	by   event.Principal `wire:"2"` // under the address of that time
	at   event.Time      `wire:"3"`
}

func (p *passwordSetter) key() event.Principal { return p.user }

// checkBotPassword refuses a bot's password while the administrator who knows it is on a side of a barrier.
func (s *State) checkBotPassword(bot event.Principal) error {
	setter := s.passwordSetters.Get(bot)
	if setter == nil || !s.issuerIsOnASide(setter.by, setter.at) {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden,
		"the bot's password and tokens are suspended, because the administrator who set the password is on a side of "+
			"an information barrier; ask an administrator who is on no side to set a new one").Breaks(RuleWall, bot)
}

// foldPasswordSetters follows an event that has been folded.
func (s *State) foldPasswordSetters(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		if v.NewPassword || !directory.NoSecret(&v.Secret) {
			s.notePasswordSetter(passwordSetter{v.User, e.By, e.At}, save)
		}
	case *event.UserChanged:
		if v.NewPassword || !directory.NoSecret(&v.Secret) {
			s.notePasswordSetter(passwordSetter{v.User, e.By, e.At}, save)
		}
	case *event.UserRenamed:
		if setter := s.passwordSetters.Get(v.User); setter != nil {
			s.passwordSetters.Remove(save, v.User)
			s.passwordSetters.Put(save, &passwordSetter{v.To, setter.by, setter.at})
		}
	case *event.UserRemoved:
		s.passwordSetters.Remove(save, v.User)
	}
}

func (s *State) notePasswordSetter(setter passwordSetter, save Saver) {
	if s.Uses(event.Format08) && setter.by != setter.user && s.Dir.User(setter.by) != nil {
		s.passwordSetters.Put(save, &setter)
	} else {
		s.passwordSetters.Remove(save, setter.user)
	}
}
