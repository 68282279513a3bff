// Package upgrade finds what an upgrade changes: to which release the nodes can go back, and which accounts gain
// access. `parley pool canary`, `parley doctor` and the console report it.
package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Account is a user account whose access an upgrade widens. Up to release 0.2 a role could only be used with a token,
// so revoking the token ended the access. Since 0.3 the console also accepts the account's chat sign-in.
type Account struct {
	Address string   `json:"address"`
	Roles   []string `json:"roles"`
}

// Advice says what has changed for the account, and what to do.
func (a Account) Advice() string {
	roles := strings.Join(a.Roles, ",")
	return fmt.Sprintf("%[1]s has the role %[2]s and no valid token. Release 0.2 gave such an account no access; "+
		"later releases let it use the console with its chat sign-in. To take the access away, run "+
		"`parley admin set %[1]s --roles-remove %[2]s`. To keep it and end this warning, run that command and then "+
		"add the role again", a.Address, roles)
}

// Widened returns the enabled accounts that got their roles under release 0.1 or 0.2 and have no valid token. An
// account is left out once an administrator has changed its roles, or issued it a token, in format 0.3 or later.
// index may be nil.
func Widened(
	ctx context.Context, s *chat.State, log auditindex.Log, index *auditindex.Index, now event.Time,
) ([]Account, error) {
	accounts := withoutToken(s, now)
	if len(accounts) == 0 {
		return nil, nil
	}
	decided, err := decidedSince03(ctx, log, index, s.Offset())
	if err != nil {
		return nil, fmt.Errorf("find the accounts whose access the upgrade widens: %w", err)
	}
	var widened []Account
	for _, p := range slices.DeleteFunc(accounts, decided) {
		widened = append(widened, Account{Address: p.Address(), Roles: s.AdminRoles(p).Names()})
	}
	return widened, nil
}

// withoutToken returns the enabled accounts that have a role and no valid token.
func withoutToken(s *chat.State, now event.Time) []event.Principal {
	hasToken := map[event.Principal]bool{}
	for t := range s.AdminTokens() {
		if t.Expires == 0 || t.Expires > now {
			hasToken[t.Admin] = true
		}
	}
	var accounts []event.Principal
	for a := range s.Admins() {
		if s.Enabled(a.Name) && len(a.Roles) > 0 && !hasToken[a.Name] {
			accounts = append(accounts, a.Name)
		}
	}
	return accounts
}

// decidedSince03 returns a function that reports whether an administrator has decided on the access of an account since
// the pool writes format 0.3.
func decidedSince03(
	ctx context.Context, log auditindex.Log, index *auditindex.Index, last event.Offset,
) (func(event.Principal) bool, error) {
	first, err := log.Read(1, 1)
	if err != nil {
		return nil, err
	}
	for i := range first {
		if formed, ok := first[i].Event.(*event.PoolFormed); ok && formed.Format != "" {
			return func(event.Principal) bool { return true }, nil
		}
	}
	events := auditindex.Range(1, last)
	if index != nil {
		kinds := auditindex.Kinds(
			event.KindFormatRaised, event.KindAdminChanged, event.KindTokenIssued, event.KindUserRenamed)
		events = index.Find(1, last, auditindex.All{kinds})
	}
	raised, decided := false, map[event.Principal]bool{}
	err = events.Each(ctx, log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.FormatRaised:
			raised = true
		case *event.AdminChanged:
			decided[v.Admin] = raised
		case *event.TokenIssued:
			decided[v.Admin] = raised
		case *event.UserRenamed:
			decided[v.To] = decided[v.User]
		}
		return nil
	})
	return func(p event.Principal) bool { return decided[p] }, err
}
