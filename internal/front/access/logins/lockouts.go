package logins

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/ldapconn"
	"parley/internal/front/access/lockout"
	"parley/log/event"
)

// LockoutRiskError says that a password was not checked, because one more wrong password would lock the account.
type LockoutRiskError struct {
	Wait    time.Duration
	Lasting bool // waiting does not help: only a right password resets the directory's count
}

func (e *LockoutRiskError) Error() string {
	return fmt.Sprintf("one more wrong password would lock the account in the directory; wait %v", e.Wait)
}

// bindUnlessItLocks checks a password at a controller of Active Directory, unless a wrong one would lock the account.
func (d *Directories) bindUnlessItLocks(
	ctx context.Context, c *ldapconn.Conn, user event.UserID, dn, password string,
) error {
	domain, err := readDomain(c)
	if err != nil {
		return err
	}
	outcome := lockout.NotCounted
	histories := []lockout.History{d.Attempts.Begin(user)}
	defer func() { d.Attempts.End(user, domain.controller, outcome, time.Now()) }()
	if d.OtherAttempts != nil {
		histories = append(histories, d.OtherAttempts(ctx, user)...)
	}

	entry, err := readEntry(c, dn, "badPwdCount", "badPasswordTime", resultantPolicy, computedFlags)
	if err != nil {
		return err
	}
	if flags, _ := number(entry, computedFlags); flags&flagLockedOut != 0 {
		return &ldapconn.AccountError{URL: c.URL(), Name: dn, Reason: ldapconn.Locked}
	}
	policy, err := domain.policyOf(c, entry)
	if err != nil {
		return err
	}
	if wait := policy.Wait(domain.countOf(entry), histories, time.Now()); wait > 0 {
		return &LockoutRiskError{Wait: wait}
	}

	err = d.bind(c, dn, password)
	outcome = outcomeOf(err)
	return err
}

// Attributes of a user that the controller computes.
const (
	resultantPolicy = "msDS-ResultantPSO" // the fine-grained password policy, if one applies
	computedFlags   = "msDS-User-Account-Control-Computed"
	flagLockedOut   = 0x10
)

// domain is what a controller says about itself and its domain.
type domain struct {
	controller string
	clockAhead time.Duration // of the controller, compared with this node; up to a second too small
	policy     lockout.Policy
}

func readDomain(c *ldapconn.Conn) (domain, error) {
	root, err := readEntry(c, "", "dsServiceName", "defaultNamingContext", "currentTime")
	if err != nil {
		return domain{}, err
	}
	d := domain{controller: root.GetEqualFoldAttributeValue("dsServiceName"), policy: lockout.Strictest}
	if d.controller == "" {
		d.controller = c.URL()
	}
	if now, ok := generalizedTime(root, "currentTime"); ok {
		d.clockAhead = time.Until(now)
	}
	entry, err := readEntry(c, root.GetEqualFoldAttributeValue("defaultNamingContext"),
		"lockoutThreshold", "lockOutObservationWindow")
	if err != nil {
		return domain{}, err
	}
	if policy, ok := policyIn(entry, "lockoutThreshold", "lockOutObservationWindow"); ok {
		d.policy = policy
	}
	return d, nil
}

// policyOf returns the policy for a user. Usually only administrators can read a fine-grained policy. A controller that
// hides the user's count may also hide that such a policy applies.
func (d *domain) policyOf(c *ldapconn.Conn, user *ldap.Entry) (lockout.Policy, error) {
	if name := user.GetEqualFoldAttributeValue(resultantPolicy); name != "" {
		entry, err := readEntry(c, name, "msDS-LockoutThreshold", "msDS-LockoutObservationWindow")
		if err != nil {
			return lockout.Policy{}, err
		}
		if policy, ok := policyIn(entry, "msDS-LockoutThreshold", "msDS-LockoutObservationWindow"); ok {
			return policy, nil
		}
	} else if d.countOf(user).Known {
		return d.policy, nil
	}
	assumed := lockout.Strictest
	if d.policy.Threshold > 0 {
		assumed.Threshold = min(assumed.Threshold, d.policy.Threshold)
		assumed.Window = max(assumed.Window, d.policy.Window)
	}
	return assumed, nil
}

// tick is the unit of times and intervals in Active Directory.
const tick = 100 * time.Nanosecond

func policyIn(entry *ldap.Entry, thresholdAttribute, windowAttribute string) (lockout.Policy, bool) {
	threshold, hasThreshold := number(entry, thresholdAttribute)
	ticks, hasWindow := number(entry, windowAttribute) // intervals are negative
	const longest = math.MaxInt64 / int64(tick) / 2    // "for ever" does not fit into a Duration
	window := time.Duration(-max(ticks, -longest)) * tick
	return lockout.Policy{Threshold: int(threshold), Window: window}, hasThreshold && hasWindow
}

func (d *domain) countOf(user *ldap.Entry) lockout.Count {
	const secondsFrom1601To1970 = 11_644_473_600
	wrong, hasCount := number(user, "badPwdCount")
	ticks, hasTime := number(user, "badPasswordTime")
	last := time.Unix(ticks/int64(time.Second/tick)-secondsFrom1601To1970, 0)
	return lockout.Count{
		Controller: d.controller,
		Known:      hasCount && (hasTime || wrong == 0),
		Wrong:      int(wrong),
		Last:       last.Add(-d.clockAhead),
	}
}

func number(entry *ldap.Entry, attribute string) (int64, bool) {
	n, err := strconv.ParseInt(entry.GetEqualFoldAttributeValue(attribute), 10, 64)
	return n, err == nil
}

// readEntry reads attributes of one entry. An entry that the server does not show is empty.
func readEntry(c *ldapconn.Conn, dn string, attributes ...string) (*ldap.Entry, error) {
	found, err := c.Search(&ldap.SearchRequest{
		BaseDN: dn, Scope: ldap.ScopeBaseObject, Filter: "(objectClass=*)", Attributes: attributes,
	})
	if err = c.Explain(err); ldapconn.Unavailable(err) {
		return nil, err
	}
	if err == nil && len(found.Entries) == 1 {
		return found.Entries[0], nil
	}
	return new(ldap.Entry), nil
}
