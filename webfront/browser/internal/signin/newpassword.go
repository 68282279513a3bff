package signin

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/guessable"
)

// minPassword is the least number of characters in a password that a user chooses.
const minPassword = 8

// checkNewPassword refuses a password that a user must not choose. The web client translates the texts.
func checkNewPassword(password string, user event.Principal, info *event.UserInfo) error {
	if len([]rune(password)) < minPassword {
		return chat.Refuse(chat.CodeInvalid, "the password needs at least %d characters", minPassword)
	}
	if guessable.IsName(password, user.Address(), info.Email, info.DisplayName, info.GivenName+" "+info.Surname) {
		return chat.Refuse(chat.CodeInvalid, "this password is your name or address: choose another one")
	}
	common, err := guessable.IsCommon(password)
	if common {
		return chat.Refuse(chat.CodeInvalid, "this password is too common: choose another one")
	}
	return err
}
