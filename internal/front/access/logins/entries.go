package logins

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/ldapconn"
	"parley/log/event"
	"parley/projections/chat"
)

// maxEntries is how many entries with one login are looked at.
const maxEntries = 10

// search returns entries with their ids.
func search(c *ldapconn.Conn, base string, scope int, filter string) ([]*ldap.Entry, error) {
	ids := []string{"objectGUID", "objectSid", "entryUUID", "ipaUniqueID", "nsUniqueId"}
	found, err := c.Search(&ldap.SearchRequest{
		BaseDN: base, Scope: scope, Filter: filter, SizeLimit: maxEntries, EnforceSizeLimit: true,
		Attributes: append(ids, changeTimes...),
	})
	if err != nil {
		return nil, c.Explain(err)
	}
	return found.Entries, nil
}

// entryOf finds the entry of an account by its id. It returns ErrWrong if there is none.
func entryOf(c *ldapconn.Conn, src *chat.Source, u *chat.User) (*ldap.Entry, error) {
	mine := func(e *ldap.Entry) bool { return idOf(e) == u.Info.ID }
	if dn := u.Info.Origin.DN; dn != "" { // first, because OpenLDAP has no index of ids unless it is told to
		entries, err := search(c, dn, ldap.ScopeBaseObject, "(objectClass=*)")
		if ldapconn.Unavailable(err) { // after any other error the entry may have moved
			return nil, err
		}
		if i := slices.IndexFunc(entries, mine); i >= 0 {
			return entries[i], nil
		}
	}
	entries, err := search(c, src.Info.Base, ldap.ScopeWholeSubtree, idFilter(u.Info.ID))
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(entries, mine); i >= 0 {
		return entries[i], nil
	}
	return nil, ErrWrong
}

// changeTimes are the attributes that have the time of the last password change in whole seconds.
var changeTimes = []string{"pwdChangedTime", "krbLastPwdChange"}

// untilAfterChange returns what is left of the second in which the password was changed. A sync ends all sign-ins up to
// the end of that second, because it cannot tell which password they had.
func untilAfterChange(e *ldap.Entry, now time.Time) time.Duration {
	var left time.Duration
	for _, attribute := range changeTimes {
		if changed, ok := generalizedTime(e, attribute); ok {
			left = max(left, changed.Add(time.Second).Sub(now))
		}
	}
	return min(left, time.Second)
}

func generalizedTime(e *ldap.Entry, attribute string) (time.Time, bool) {
	t, err := ber.ParseGeneralizedTime(e.GetEqualFoldRawAttributeValue(attribute))
	return t, err == nil
}

func accountOf(st *chat.State, e *ldap.Entry) (event.Principal, bool) {
	if u, ok := st.UserByID(idOf(e)); ok {
		return u.URI, true
	}
	return bySID(st, sidOf(e))
}

func sidOf(e *ldap.Entry) string { return ldapconn.SID(e.GetEqualFoldRawAttributeValue("objectSid")) }

func idOf(e *ldap.Entry) event.UserID {
	text := e.GetEqualFoldAttributeValue
	id := cmp.Or(ldapconn.GUID(e.GetEqualFoldRawAttributeValue("objectGUID")), text("entryUUID"), text("ipaUniqueID"), text("nsUniqueId"))
	if h := strings.ReplaceAll(strings.ToLower(id), "-", ""); len(h) == 32 {
		return event.UserID(h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:])
	}
	return ""
}

// idFilter finds an id in each of its forms.
func idFilter(id event.UserID) string {
	h := strings.ReplaceAll(string(id), "-", "")
	if !event.IsGUID(string(id)) {
		return "(!(objectClass=*))"
	}
	raw := ""
	for _, i := range []int{3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15} {
		raw += `\` + h[2*i:2*i+2]
	}
	return fmt.Sprintf("(|(objectGUID=%s)(entryUUID=%[2]s)(ipaUniqueID=%[2]s)(nsUniqueId=%s-%s-%s-%s))", raw, id, h[:8], h[8:16], h[16:24], h[24:])
}
