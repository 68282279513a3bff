package signin

import (
	"encoding/base64"
	"net/http"
	"strings"

	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// Negotiate signs a browser in by its Kerberos ticket (RFC 4559). Only this route challenges, and only a request without a token:
// at a second challenge browsers ask for a password, or try for ever. One request has the whole proof, so nothing depends on
// the connection or the node that a proxy chooses.
func (s *Service) Negotiate(w http.ResponseWriter, r *http.Request) (event.Principal, error) {
	if s.cfg.Tickets == nil {
		return "", chat.Refuse(chat.CodeNotFound, "this server takes no Kerberos tickets: it has no negotiate_keytab")
	}
	none := &chat.Refusal{Code: answer.CodeUnauthenticated, Text: "the browser has sent no Kerberos ticket"}
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Negotiate") {
		w.Header().Set("WWW-Authenticate", "Negotiate")
		return "", none
	}
	if err := s.wait(r, admission.SignIn, 1); err != nil {
		return "", err
	}
	token, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(text)) // a part is no ticket either
	t, err := s.cfg.Tickets(token)
	if err != nil {
		s.cfg.SignIns.Refused(event.DoorPage, event.CauseWrong, "", r.RemoteAddr)
		return "", chat.Refuse(chat.CodeForbidden, "%v", err)
	} else if t == nil {
		return "", none
	}
	st := s.cfg.Pool.State()
	user, ok := t.Owner(st)
	if !ok {
		s.cfg.SignIns.Refused(event.DoorPage, event.CauseNotEnabled, "", r.RemoteAddr)
		return "", chat.Refuse(chat.CodeForbidden, "%s has no account here: ask an administrator", t.Names[0])
	}
	if account, _ := st.User(user); account.Info.Origin.PasswordChangedAfter(t.Authenticated) {
		s.cfg.SignIns.Refused(event.DoorPage, event.CauseWrong, user, r.RemoteAddr)
		return "", chat.Refuse(chat.CodeForbidden,
			"the Kerberos ticket is older than your password; sign in to the computer again, or run kinit")
	}
	if err := s.cfg.CheckCapacity(user); err != nil {
		return "", err
	}
	in := &chat.SignIn{Door: event.DoorPage, Scheme: "kerberos"}
	if err := s.startOnce(w, r, st, user, in, signins.KerberosCommandID(t.TokenID)); err != nil {
		return "", err
	}
	return user, nil
}
