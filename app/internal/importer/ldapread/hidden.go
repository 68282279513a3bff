package ldapread

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
	"parley/projections/chat/directory/bulk"
)

// findHidden asks the server whether the decisive attributes that entries lack are empty, or hidden from the bind
// account.
func (r *reader) findHidden() error {
	for _, gap := range r.list.Gaps() {
		check := r.probeGap
		if gap.ActiveDirectory {
			check = r.judgeActiveDirectoryGap
		}
		if err := check(gap); err != nil {
			return fmt.Errorf("check whether %s may be read: %w", gap.Missing[0].Name, err)
		}
	}
	return nil
}

// Values of supportedCapabilities in the root entry ([MS-ADTS] 3.1.1.3.4.3).
const (
	capabilityDomain = "1.2.840.113556.1.4.800"
	capabilityLDS    = "1.2.840.113556.1.4.1851"
)

// judgeActiveDirectoryGap needs no probes, which Active Directory answers as if a hidden attribute were empty. In a
// domain every account and group has the decisive attributes, except member. AD LDS has none of them.
func (r *reader) judgeActiveDirectoryGap(gap dirimport.Gap) error {
	if r.root == nil {
		var err error
		if r.root, err = told(r.c, "", "supportedCapabilities"); err != nil {
			return err
		}
	}
	capabilities := r.root.GetEqualFoldAttributeValues("supportedCapabilities")
	isDomain, isLDS := slices.Contains(capabilities, capabilityDomain), slices.Contains(capabilities, capabilityLDS)
	var hidden []string
	for _, missing := range gap.Missing {
		switch {
		case missing.Name == "member":
			if !isDomain && !isLDS {
				continue
			}
			if err := r.findByMemberOf(gap.Objects); err != nil {
				return err
			}
		case isDomain, missing.Name == "userAccountControl" && !isLDS:
			hidden = append(hidden, missing.Name)
		}
	}
	if len(hidden) > 0 {
		for _, o := range gap.Objects {
			o.Hide(hidden...)
		}
	}
	return nil
}

// groupsPerSearch limits the size of a filter.
const groupsPerSearch = 100

// findByMemberOf finds the groups that seem empty although entries have them in memberOf, and gives them those members.
func (r *reader) findByMemberOf(groups []*dirimport.Object) error {
	for chunk := range slices.Chunk(groups, groupsPerSearch) {
		var filter strings.Builder
		for _, group := range chunk {
			fmt.Fprintf(&filter, "(memberOf=%s)", ldap.EscapeFilter(group.DN))
		}
		members := map[string][]string{}
		request := subtree(r.base, "(|"+filter.String()+")", "memberOf")
		err := r.search(request, func(e *ldap.Entry) error {
			for _, group := range e.GetEqualFoldAttributeValues("memberOf") {
				members[group] = append(members[group], e.DN)
			}
			return nil
		})
		if err != nil {
			return err
		}
		for _, group := range chunk {
			if names := members[group.DN]; names != nil {
				r.list.AddMembers(group, names)
				group.Hide("member")
			}
		}
	}
	return nil
}

// probeGap uses that a filter on a hidden attribute is neither true nor false (RFC 4511 section 4.5.1.7): the filter
// (!(attribute=*)) matches an entry only if the server is willing to say that the attribute is empty.
func (r *reader) probeGap(gap dirimport.Gap) error {
	var missing []dirimport.Decisive
	filter := ""
	for _, attribute := range gap.Missing {
		matters, err := r.matters(attribute, gap.Objects[0])
		if err != nil {
			return err
		}
		if !matters {
			continue
		}
		missing = append(missing, attribute)
		filter += isEmpty(attribute.Name)
		if attribute.Class != "" { // keeps the answer small
			filter += "(objectClass=" + attribute.Class + ")"
		}
	}
	if len(missing) == 0 {
		return nil
	}
	if gap.Objects[0].Kind == bulk.KindUser { // other entries would count against the server's size limit
		filter += anyPerson
	}
	doubtful, err := r.notMatching(gap.Objects, "(&"+filter+")")
	if err != nil || len(doubtful) == 0 {
		return err
	}
	var all, hidden []string
	for _, attribute := range missing {
		empty, err := r.matches(doubtful[0].DN, isEmpty(attribute.Name))
		if err != nil {
			return err
		}
		all = append(all, attribute.Name)
		if !empty {
			hidden = append(hidden, attribute.Name)
		}
	}
	if len(hidden) == 0 { // the example has changed meanwhile
		hidden = all
	}
	for _, o := range doubtful {
		o.Hide(hidden...)
	}
	return nil
}

func isPresent(attribute string) string { return "(" + ldap.EscapeFilter(attribute) + "=*)" }

func isEmpty(attribute string) string { return "(!" + isPresent(attribute) + ")" }

// matters reports whether a decisive attribute could have a value that changes somebody's access. It cannot if the
// server does not know it, as OpenLDAP does not know those of the password policy without that module.
func (r *reader) matters(attribute dirimport.Decisive, example *dirimport.Object) (bool, error) {
	if attribute.Name == "gidNumber" && example.Kind == bulk.KindUser {
		groups, err := r.firstPage(subtree(r.base, "(objectClass=posixGroup)"))
		if err != nil || len(groups) == 0 {
			return false, err
		}
	}
	empty, err := r.matches(example.DN, isEmpty(attribute.Name))
	if err != nil || empty {
		return true, err
	}
	_, err = r.c.Compare(example.DN, attribute.Name, attribute.Example)
	if explained := r.c.Explain(err); errors.Is(explained, ldapconn.ErrUnreachable) {
		return false, explained
	}
	unknown := ldap.IsErrorAnyOf(err, ldap.LDAPResultUndefinedAttributeType, ldap.LDAPResultUnwillingToPerform)
	return !unknown, nil
}

// notMatching returns the objects that a filter does not match.
func (r *reader) notMatching(objects []*dirimport.Object, filter string) ([]*dirimport.Object, error) {
	var others []*dirimport.Object
	if len(objects) > sampleSize {
		matching, err := r.names(subtree(r.base, filter))
		others = slices.DeleteFunc(slices.Clone(objects), func(o *dirimport.Object) bool { return matching[o.DN] })
		return others, err
	}
	for _, o := range objects {
		matches, err := r.matches(o.DN, filter)
		if err != nil {
			return nil, err
		}
		if !matches {
			others = append(others, o)
		}
	}
	return others, nil
}

// matches reports whether an entry exists, and matches a filter.
func (r *reader) matches(name, filter string) (bool, error) {
	found, err := r.c.Search(&ldap.SearchRequest{BaseDN: name, Filter: filter, Attributes: []string{noAttributes}})
	if ldap.IsErrorAnyOf(err, ldap.LDAPResultNoSuchObject, ldap.LDAPResultInsufficientAccessRights) {
		return false, nil
	}
	if err != nil {
		return false, r.c.Explain(err)
	}
	return len(found.Entries) > 0, nil
}
