// Package logins finds the account for what a directory calls its users by: a login, or a Kerberos ticket. And it has the directory
// check a password, which is kept nowhere.
//
// An account and an entry belong together by their id or SID alone. Names change, and pass to other people, between two reads of
// the directory.
package logins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/ldapconn"
	"parley/internal/base/wait"
	"parley/internal/front/access/lockout"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

const (
	within = 5 * time.Second // for each answer of a directory
	// rest is how long a directory is left alone after it has refused the account that reads it. Otherwise the sign-ins of
	// one morning would lock that account.
	rest = time.Minute
)

// Errors beside *ldapconn.AccountError and *LockoutRiskError. Any other says that the directory could not be asked.
var (
	ErrWrong     = errors.New("the name or the password is wrong")
	ErrElsewhere = errors.New("the password of this account is in another forest, which the server does not know")
)

// Directories asks the directories of a pool.
type Directories struct {
	Vault    *passwords.Vault // opens the passwords of the accounts that read
	Attempts *lockout.Ledger  // the passwords that this node has sent to directories
	// OtherAttempts asks the other nodes for theirs; nil: there are no other nodes.
	OtherAttempts func(ctx context.Context, user event.UserID) []lockout.History
	// Trial says that the pool is a trial copy. It asks no directory, where wrong passwords would lock real accounts.
	Trial bool

	refused sync.Map // refusal by the name of the directory
	outages ldapconn.Outages
}

type refusal struct {
	secret string // that was refused
	until  time.Time
	err    error
}

// Keeps reports whether a directory has the password of an account.
func Keeps(st *chat.State, user event.Principal) bool {
	u, _ := st.User(user)
	_, ok := st.Source(u.Info.Origin.Directory)
	return ok
}

// Any reports whether the pool has a directory.
func Any(st *chat.State) bool {
	for range st.Sources() {
		return true
	}
	return false
}

// Ticket is what a valid Kerberos ticket says of its user.
type Ticket struct {
	Names []string // as addresses
	SID   string   // empty: it is not from Active Directory

	Authenticated time.Time // when the user has shown the password
	TokenID       string    // the same for each copy of the token that has brought the ticket
}

// Owner returns the account of a ticket's user. An account that has a SID is found only by that.
func (t *Ticket) Owner(st *chat.State) (event.Principal, bool) {
	var named event.Principal
	for _, name := range t.Names {
		switch u, ok := st.User(event.UserPrincipal(name)); {
		case ok && u.Info.Origin.SID == "" && named == "":
			named = u.URI
		case ok && t.SID != "" && u.Info.Origin.SID == t.SID && st.Enabled(u.URI):
			return u.URI, true
		}
	}
	if user, ok := bySID(st, t.SID); ok {
		return user, true
	}
	return named, named != ""
}

// bySID returns the account with a SID. With two forests a person can have an account from each; one that may chat goes
// first.
func bySID(st *chat.State, sid string) (user event.Principal, ok bool) {
	for _, user = range st.Directory().UsersWithSID(sid) {
		if st.Enabled(user) {
			break
		}
	}
	return user, user != ""
}

// Account returns the account for a login: name, DOMAIN\name, or a user principal name. It returns ErrWrong unless there is
// exactly one.
func (d *Directories) Account(ctx context.Context, st *chat.State, typed string) (event.Principal, error) {
	domain, name, ok := strings.Cut(strings.TrimSpace(typed), `\`)
	if !ok {
		domain, name = "", domain
	}
	if name == "" || len(name) > chat.MaxPrincipalBytes {
		return "", ErrWrong
	}
	// Active Directory has no index of uid: the classes keep it from looking at every entry.
	filter := fmt.Sprintf("(|(sAMAccountName=%[1]s)(userPrincipalName=%[1]s)(&(|(objectClass=inetOrgPerson)(objectClass=posixAccount))(uid=%[1]s)))", ldap.EscapeFilter(name))
	var all, inDomain []event.Principal
	var failed error
	for src := range st.Sources() {
		var entries []*ldap.Entry
		err := d.use(ctx, &src, func(c *ldapconn.Conn) (err error) {
			entries, err = search(c, src.Info.Base, ldap.ScopeWholeSubtree, filter)
			return err
		})
		failed = errors.Join(failed, err)
		for _, e := range entries {
			user, ok := accountOf(st, e)
			if !ok || slices.Contains(all, user) {
				continue
			}
			// The short name of a domain is usually the first part of its long one.
			if _, dcs, _ := strings.Cut(strings.ToLower(e.DN)+",", ",dc="); strings.HasPrefix(dcs, strings.ToLower(domain)+",") {
				inDomain = append(inDomain, user)
			}
			all = append(all, user)
		}
	}
	switch {
	case len(inDomain) == 1:
		return inDomain[0], nil
	case len(all) == 1:
		return all[0], nil
	case failed != nil:
		return "", failed
	}
	return "", ErrWrong
}

// Check returns nil if the password is that of an account that a directory Keeps. It binds as the user at most once, because each
// wrong password counts towards a lockout there. familiar says that the user has signed in from the client's address.
func (d *Directories) Check(
	ctx context.Context, st *chat.State, user event.Principal, password string, familiar bool,
) error {
	u, _ := st.User(user)
	home, ok := st.Source(u.Info.Origin.Directory)
	if !ok || password == "" || len(password) > 1024 || passwords.Check(password) != nil {
		return ErrWrong
	}
	err := d.checkAt(ctx, &home, &u, password, familiar)
	if !errors.Is(err, ErrElsewhere) {
		return err
	}
	for src := range st.Sources() {
		if src.Name == home.Name {
			continue
		}
		if found, failed := d.checkBySID(ctx, &src, &u, password); found {
			return failed
		} else if failed != nil {
			err = failed
		}
	}
	return err
}

// checkAt binds as the entry of an account in its own directory.
func (d *Directories) checkAt(
	ctx context.Context, src *chat.Source, u *chat.User, password string, familiar bool,
) error {
	return d.use(ctx, src, func(c *ldapconn.Conn) error {
		entry, err := entryOf(c, src, u)
		if err != nil {
			return err
		}
		if sid := u.Info.Origin.SID; sid != "" && sid != sidOf(entry) { // the entry only stands for the user
			return ErrElsewhere
		}
		return d.checkEntry(ctx, c, u, entry, password, familiar)
	})
}

// checkBySID binds as the entry with the SID of an account, if the directory has it.
func (d *Directories) checkBySID(
	ctx context.Context, src *chat.Source, u *chat.User, password string,
) (found bool, err error) {
	sid := u.Info.Origin.SID
	filter := "(&(objectClass=user)(objectSid=" + ldap.EscapeFilter(sid) + "))"
	err = d.use(ctx, src, func(c *ldapconn.Conn) error {
		entries, err := search(c, src.Info.Base, ldap.ScopeWholeSubtree, filter)
		found = len(entries) == 1 && sidOf(entries[0]) == sid
		if !found {
			return err
		}
		return d.checkEntry(ctx, c, u, entries[0], password, false)
	})
	return found, err
}

// checkEntry binds as the entry of a user. Entries with a SID are those of Active Directory.
func (d *Directories) checkEntry(
	ctx context.Context, c *ldapconn.Conn, u *chat.User, entry *ldap.Entry, password string, familiar bool,
) error {
	if err := wait.Sleep(ctx, untilAfterChange(entry, time.Now())); err != nil {
		return err
	}
	if sidOf(entry) != "" {
		return d.bindUnlessItLocks(ctx, c, u.Info.ID, entry.DN, password)
	}
	return d.bindUnlessPolicyLocks(ctx, c, u.Info.ID, entry.DN, password, familiar)
}

// bind sends a user's password. If the answer is lost, no other server gets the password: it would count twice.
func (d *Directories) bind(c *ldapconn.Conn, dn, password string) error {
	err := c.Bind(dn, password)
	switch {
	case errors.Is(err, ldapconn.ErrCredentials):
		return ErrWrong
	case ldapconn.Unavailable(err):
		return fmt.Errorf("%w: %s", ldapconn.ErrAnswerLost, err.Error())
	}
	return err
}

// use calls work with a connection of the account that reads, at the first server that is available.
func (d *Directories) use(ctx context.Context, src *chat.Source, work func(*ldapconn.Conn) error) error {
	if d.Trial {
		return errors.New("this pool is a trial copy, and asks no directory")
	}
	if v, ok := d.refused.Load(src.Name); ok {
		if r := v.(refusal); r.secret == string(src.Secret.Sealed) && time.Now().Before(r.until) {
			return r.err
		}
	}
	password, err := d.Vault.Reveal(src.Info.Account(), &src.Secret)
	if err != nil {
		return fmt.Errorf("directory %s: %w", src.Name, err)
	}
	servers := ldapconn.Replicas{
		URLs: src.Info.URLs(), CA: []byte(src.Info.CA), Timeout: within,
		BindDN: src.Info.BindDN, Password: password, Outages: &d.outages,
	}
	var workErr error
	err = servers.Use(ctx, func(c *ldapconn.Conn) error {
		workErr = work(c)
		return workErr
	})
	refused := errors.Is(err, ldapconn.ErrCredentials) || errors.Is(err, ldapconn.ErrAccount)
	if refused && !errors.Is(err, workErr) {
		err = errors.New(err.Error()) // so that nobody takes it for an error of the user
		d.refused.Store(src.Name, refusal{string(src.Secret.Sealed), time.Now().Add(rest), err})
	}
	return err
}
