package core

import (
	"fmt"
	"net/http"

	"parley/internal/text/mailaddr"
	"parley/projections/chat"
)

// warnOfMailAddress says if a command gives an account a mail address that archives cannot use. s is the state before.
func warnOfMailAddress(w http.ResponseWriter, s *chat.State, c chat.Command) {
	var given string
	switch c := c.(type) {
	case *chat.CreateUser:
		given = c.Info.Email
	case *chat.ChangeUser:
		if before, ok := s.User(c.User); ok && before.Info.Email != c.Info.Email {
			given = c.Info.Email
		}
	}
	if _, usable := mailaddr.ASCII(given); given != "" && !usable {
		AddWarnings(w, []string{fmt.Sprintf("the mail address %+q is not one address that a mail header can carry, "+
			"so mail archives may not find this person by it; give one address with only ASCII before the @", given)})
	}
}
