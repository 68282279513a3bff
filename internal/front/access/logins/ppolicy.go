package logins

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/ldapconn"
	"parley/internal/front/access/lockout"
	"parley/log/event"
)

// OpenLDAP locks accounts with its overlay ppolicy (slapo-ppolicy(5)). An entry lists the times of its wrong passwords,
// and names its policy unless that is the default one, which only the server's configuration names.

const (
	failureTimes = "pwdFailureTime"
	ownPolicy    = "pwdPolicySubentry"
	// anyServer stands for the controller in attempts. A server locks by its own count, whatever others have seen.
	anyServer = "openldap"
	// forever stands for a pwdFailureCountInterval of 0: only a right password resets the count.
	forever = time.Duration(math.MaxInt64 / 4)
)

// bindUnlessPolicyLocks checks a password at a server that is not Active Directory, unless a wrong one would lock the
// account. familiar says that the user has signed in from the client's address before.
func (d *Directories) bindUnlessPolicyLocks(
	ctx context.Context, c *ldapconn.Conn, user event.UserID, dn, password string, familiar bool,
) error {
	entry, err := readEntry(c, dn, ownPolicy, failureTimes)
	if err != nil {
		return err
	}
	policy, err := passwordPolicyOf(c, entry)
	if err != nil {
		return err
	}
	// A count that never lapses would keep the user out for good, so nothing is held back at a familiar address.
	if policy.Threshold == 0 || policy.Window == forever && familiar {
		return d.countedBind(ctx, c, user, dn, password, nil)
	}
	return d.countedBind(ctx, c, user, dn, password, func(histories []lockout.History) error {
		count, err := failuresOf(c, dn, policy.Window)
		if wait := policy.Wait(count, histories, time.Now()); err == nil && wait > 0 {
			return &LockoutRiskError{Wait: wait, Lasting: policy.Window == forever && wait > lockout.Moment}
		}
		return err
	})
}

// countedBind sends a password unless check refuses, and records the attempt for the checks of all nodes.
func (d *Directories) countedBind(
	ctx context.Context, c *ldapconn.Conn, user event.UserID, dn, password string, check func([]lockout.History) error,
) error {
	outcome := lockout.NotCounted
	histories := []lockout.History{d.Attempts.Begin(user)}
	defer func() { d.Attempts.End(user, anyServer, outcome, time.Now()) }()
	if check != nil {
		if d.OtherAttempts != nil {
			histories = append(histories, d.OtherAttempts(ctx, user)...)
		}
		if err := check(histories); err != nil {
			return err
		}
	}
	err := d.bind(c, dn, password)
	outcome = outcomeOf(err)
	return err
}

func outcomeOf(bindErr error) lockout.Outcome {
	switch {
	case bindErr == nil:
		return lockout.Accepted
	case errors.Is(bindErr, ldapconn.ErrAccount): // such a refusal is for the account's state, and is not counted
		return lockout.NotCounted
	}
	return lockout.Refused
}

// passwordPolicyOf returns the entry's own policy, or else the strictest one that the server shows. If the server has
// the overlay and shows none, it assumes lockout.Strictest.
func passwordPolicyOf(c *ldapconn.Conn, entry *ldap.Entry) (lockout.Policy, error) {
	root, err := readEntry(c, "", "namingContexts", "supportedControl")
	if err != nil {
		return lockout.Policy{}, err
	}
	controls := root.GetEqualFoldAttributeValues("supportedControl")
	hasOverlay := slices.Contains(controls, ldap.ControlTypeBeheraPasswordPolicy)
	if !hasOverlay && len(entry.Attributes) == 0 {
		return lockout.Policy{}, nil
	}
	request := &ldap.SearchRequest{
		BaseDN: entry.GetEqualFoldAttributeValue(ownPolicy), Scope: ldap.ScopeBaseObject,
		Filter:     "(objectClass=pwdPolicy)",
		Attributes: []string{"pwdLockout", "pwdMaxFailure", "pwdFailureCountInterval"},
	}
	if request.BaseDN == "" {
		request.BaseDN, request.Scope = contextOf(entry.DN, root), ldap.ScopeWholeSubtree
	}
	found, err := c.Search(request)
	if err = c.Explain(err); ldapconn.Unavailable(err) {
		return lockout.Policy{}, err
	}
	if err != nil || len(found.Entries) == 0 {
		return lockout.Strictest, nil //nolint:nilerr // the server hides its policies
	}
	return strictestOf(found.Entries), nil
}

// contextOf returns the top of the tree that contains an entry.
func contextOf(dn string, root *ldap.Entry) string {
	for _, top := range root.GetEqualFoldAttributeValues("namingContexts") {
		if strings.HasSuffix(strings.ToLower(dn), strings.ToLower(top)) {
			return top
		}
	}
	return dn
}

func strictestOf(policies []*ldap.Entry) (strictest lockout.Policy) {
	for _, policy := range policies {
		threshold, _ := number(policy, "pwdMaxFailure")
		if threshold <= 0 || !strings.EqualFold(policy.GetEqualFoldAttributeValue("pwdLockout"), "TRUE") {
			continue
		}
		window := forever
		if seconds, _ := number(policy, "pwdFailureCountInterval"); seconds > 0 && seconds < math.MaxInt32 {
			window = time.Duration(seconds) * time.Second
		}
		if strictest.Threshold == 0 || int(threshold) < strictest.Threshold {
			strictest.Threshold = int(threshold)
		}
		strictest.Window = max(strictest.Window, window)
	}
	return strictest
}

// failuresOf returns the server's count of an entry's wrong passwords. The filter finds nothing if they are hidden.
func failuresOf(c *ldapconn.Conn, dn string, window time.Duration) (lockout.Count, error) {
	count := lockout.Count{Controller: anyServer}
	found, err := c.Search(&ldap.SearchRequest{
		BaseDN: dn, Scope: ldap.ScopeBaseObject, Attributes: []string{failureTimes},
		Filter: "(|(" + failureTimes + "=*)(!(" + failureTimes + "=*)))",
	})
	if err = c.Explain(err); ldapconn.Unavailable(err) {
		return count, err
	}
	if count.Known = err == nil && len(found.Entries) == 1; !count.Known {
		return count, nil
	}
	for _, text := range found.Entries[0].GetEqualFoldRawAttributeValues(failureTimes) {
		at, err := ber.ParseGeneralizedTime(text)
		if err != nil {
			return lockout.Count{Controller: anyServer}, nil //nolint:nilerr // the count is not known
		}
		if time.Since(at) < window+time.Second {
			count.Wrong++
		}
		if at.After(count.Last) {
			count.Last = at
		}
	}
	return count, nil
}
