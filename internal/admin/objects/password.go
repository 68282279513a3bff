package objects

import (
	"unicode/utf8"

	"parley/internal/admin/objects/internal/guessable"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

// The limits of a new password.
const (
	minPassword = 8    // characters
	MaxPassword = 1024 // bytes
)

// Secret checks a new password, whoever sets it, and returns the secret that the pool stores for it. names has the
// names that the account is about to get; its present ones count too.
func (e *Env) Secret(s *chat.State, u event.Principal, names *event.UserInfo, password string) (event.Secret, error) {
	account, _ := s.User(u)
	if err := checkNewPassword(password, u, names, &account.Info); err != nil {
		return event.Secret{}, err
	}
	if err := e.Vault.CheckSealing(); err != nil {
		return event.Secret{}, chat.Refuse(chat.CodeConflict, "%v", err)
	}
	return e.Vault.SecretUnlessSame(&account.Secret, u, s.Domain(), password, e.DigestMD5), nil
}

// checkNewPassword refuses a password that no client can send, or that is easy to guess. The web client translates the
// texts.
func checkNewPassword(password string, user event.Principal, infos ...*event.UserInfo) error {
	refuse := func(format string, args ...any) error {
		return chat.Refuse(chat.CodeInvalid, format, args...).About(user)
	}
	if len(password) > MaxPassword {
		return refuse("the password has %d bytes; the maximum is %d", len(password), MaxPassword)
	}
	if err := passwords.Check(password); err != nil {
		return refuse("the password cannot be used: %v", err)
	}
	if utf8.RuneCountInString(password) < minPassword {
		return refuse("the password needs at least %d characters", minPassword)
	}
	names := []string{user.Address()}
	for _, info := range infos {
		names = append(names, info.Email, info.DisplayName, info.GivenName+" "+info.Surname)
	}
	if guessable.IsName(password, names...) {
		return refuse("this password is the user's name or address: choose another one")
	}
	common, err := guessable.IsCommon(password)
	if common {
		return refuse("this password is too common: choose another one")
	}
	return err
}
