package admin

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// followsWithin is how soon a request for a token must come after a change of roles to belong to the same script.
const followsWithin = 10 * time.Minute

// warnOfAccount says that a bare name was taken for a chat account. Scripts of release 0.3 mean admin:NAME by it.
func warnOfAccount(w http.ResponseWriter, name string, p event.Principal) {
	if strings.Contains(name, "@") || strings.HasPrefix(string(p), "admin:") {
		return
	}
	const warning = "%+q means the chat account %+q here, whose user gets its roles in the console; " +
		"for an administrator without an account, such as a script, write %+q"
	name = strings.TrimSpace(name)
	w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(warning, name, p.Address(), "admin:"+name))
}

// completeTokenRoles handles a token without roles for a bare NAME, where only the chat account NAME has roles. Such a
// token is for admin:NAME, and never acts as the account. It gets the roles that the caller has just given to the
// account, because a script of release 0.3 meant them for admin:NAME. Without such roles, the request is refused.
func (a *API) completeTokenRoles(w http.ResponseWriter, r *http.Request, c *adminapi.TokenChange) error {
	if c.Admin == nil || len(c.Roles) > 0 {
		return nil
	}
	s := a.Pool.State()
	owner, err := a.adminName(s, *c.Admin)
	if err != nil {
		return err
	}
	account, err := a.adminOrAccount(s, *c.Admin)
	if err != nil || account == owner || s.AdminRoles(account) == 0 {
		return err
	}
	given, err := a.rolesJustGiven(r.Context(), s, account, core.CallerOf(r).Who)
	if err != nil {
		return err
	}
	if given == 0 {
		const text = "%q is ambiguous, because that chat account has roles. For a script, run `parley admin set %s " +
			"--roles-add ROLE` and `parley admin token new %[2]s`. For a token of the account, write %s"
		return chat.Refuse(chat.CodeInvalid, text, *c.Admin, owner, account.Address())
	}
	c.Roles = given.Names()
	list := strings.Join(c.Roles, ",")
	const warning = "the token is for %+q, with the roles that you have just given to the chat account %+q: %s; " +
		"if the account should not have them, run `parley admin set %+[2]q --roles-remove %[3]s`"
	w.Header().Add(adminapi.WarningHeader, fmt.Sprintf(warning, owner, account.Address(), list))
	return nil
}

// rolesJustGiven returns the roles that a caller has added to an account lately, and that it still has.
func (a *API) rolesJustGiven(ctx context.Context, s *chat.State, account, caller event.Principal) (roles.Set, error) {
	events := auditindex.Range(1, s.Offset())
	if a.Index != nil {
		kinds := auditindex.Kinds(event.KindAdminChanged, event.KindUserRenamed)
		events = a.Index.Find(1, s.Offset(), auditindex.All{kinds})
	}
	since := a.Now() - event.Time(followsWithin)
	held := map[event.Principal]roles.Set{}
	var given roles.Set
	err := events.Each(ctx, a.Log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.UserRenamed:
			held[v.To] = held[v.User]
			delete(held, v.User)
		case *event.AdminChanged:
			now, err := roles.Of(v.Roles...)
			if err != nil {
				return fmt.Errorf("read the roles of event %d: %w", e.Offset, err)
			}
			if v.Admin == account && e.By == caller && e.At >= since {
				given |= now &^ held[account]
			}
			held[v.Admin] = now
			if v.Admin == account {
				given &= now
			}
		}
		return nil
	})
	return given & s.AdminRoles(account), err
}
