package ldapread

import (
	"fmt"
	"slices"
	"strings"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/dirimport"
)

// assertion is a part of a filter that tests one attribute.
type assertion struct {
	filter    string
	attribute string
	value     string // of a test for equality, or with a matching rule
}

// negatedAssertions returns the assertions that a filter matches because they are false.
func negatedAssertions(filter *ber.Packet, negated bool) ([]assertion, error) {
	var a assertion
	switch filter.Tag {
	case ldap.FilterAnd, ldap.FilterOr, ldap.FilterNot:
		var all []assertion
		for _, part := range filter.Children {
			more, err := negatedAssertions(part, negated != (filter.Tag == ldap.FilterNot))
			if err != nil {
				return nil, err
			}
			all = append(all, more...)
		}
		return all, nil
	case ldap.FilterPresent:
		a.attribute = filter.Data.String()
	case ldap.FilterEqualityMatch:
		a.attribute, a.value = filter.Children[0].Data.String(), filter.Children[1].Data.String()
	case ldap.FilterExtensibleMatch:
		for _, part := range filter.Children {
			switch part.Tag {
			case ldap.MatchingRuleAssertionType:
				a.attribute = part.Data.String()
			case ldap.MatchingRuleAssertionMatchValue:
				a.value = part.Data.String()
			case ldap.MatchingRuleAssertionDNAttributes: // it tests the name, which is never hidden
				return nil, nil
			}
		}
	default:
		a.attribute = filter.Children[0].Data.String()
	}
	if !negated || a.attribute == "" {
		return nil, nil
	}
	var err error
	a.filter, err = ldap.DecompileFilter(filter)
	return []assertion{a}, err
}

// doubtFilter returns why the filter for people may include some whom it is meant to leave out, or "".
func (r *reader) doubtFilter(filter string) (string, error) {
	if filter == "" {
		return "", nil
	}
	compiled, err := ldap.CompileFilter(filter)
	if err != nil {
		return "", fmt.Errorf("the filter %s: %w", filter, err)
	}
	assertions, err := negatedAssertions(compiled, false)
	if err != nil {
		return "", fmt.Errorf("the filter %s: %w", filter, err)
	}
	for _, a := range assertions {
		check := r.doubtAttribute
		if strings.EqualFold(a.attribute, "memberOf") && a.value != "" {
			check = r.doubtMemberOf
		}
		doubt, err := check(a)
		if err != nil {
			return "", fmt.Errorf("check whether %s may be read: %w", a.attribute, err)
		}
		if doubt != "" {
			return fmt.Sprintf("the filter is meant to leave out %.300s, but %s", a.filter, doubt), nil
		}
	}
	return "", nil
}

// doubtAttribute looks for a user of Active Directory who shows a negated attribute. Active Directory takes a hidden
// attribute for an empty one. Other servers match nobody by a hidden attribute, even if it is negated (see probeGap).
func (r *reader) doubtAttribute(a assertion) (string, error) {
	const user = "(objectClass=user)"
	users, err := r.firstPage(subtree(r.base, user, "entryUUID"))
	if err != nil || len(users) == 0 || users[0].GetEqualFoldAttributeValue("entryUUID") != "" {
		return "", err
	}
	users, err = r.firstPage(subtree(r.base, "(&"+user+isPresent(a.attribute)+")", loginAttributes...))
	// The bind account proves nothing, because every account may read its own entry.
	if err != nil || len(slices.DeleteFunc(users, r.isBindAccount)) > 0 {
		return "", err
	}
	return fmt.Sprintf("no user shows %s, and Active Directory does not tell whether an attribute is empty or hidden. "+
		"Let the bind account read it. If nobody has it, give one user a value that the filter accepts",
		a.attribute), nil
}

var loginAttributes = []string{"userPrincipalName", "sAMAccountName"}

// isBindAccount reports whether an entry with loginAttributes is the bind account, which Active Directory also knows as
// USER@DOMAIN and DOMAIN\USER.
func (r *reader) isBindAccount(e *ldap.Entry) bool {
	login, _, _ := strings.Cut(r.bindDN[strings.LastIndexByte(r.bindDN, '\\')+1:], "@")
	return dirimport.Normal(e.DN) == dirimport.Normal(r.bindDN) ||
		strings.EqualFold(e.GetEqualFoldAttributeValue("userPrincipalName"), r.bindDN) ||
		strings.EqualFold(e.GetEqualFoldAttributeValue("sAMAccountName"), login)
}

// doubtMemberOf compares the people whom a negated memberOf finds with the members that the group itself lists. That
// somebody shows memberOf is not enough: a hardened domain still shows that of its administrators and computers.
func (r *reader) doubtMemberOf(a assertion) (string, error) {
	found, err := r.names(subtree(r.base, "(&"+anyPerson+a.filter+")"))
	if err != nil {
		return "", err
	}
	group, err := told(r.c, a.value, "member")
	switch {
	case err != nil:
		return "", err
	case group.DN == "" && len(found) == 0:
		return "that group does not exist or cannot be read, and nobody shows it in memberOf. Correct --filter, or " +
			"let the bind account read the group", nil
	}
	var missed []string
	for _, attribute := range group.Attributes { // of a large group, the first range
		for _, member := range attribute.Values {
			if len(missed) < sampleSize && !found[member] && dirimport.IsBelow(member, r.base) {
				missed = append(missed, member)
			}
		}
	}
	for _, member := range missed {
		passes, err := r.matches(member, "(&"+anyPerson+"(!"+a.filter+"))")
		if err != nil {
			return "", err
		}
		if passes {
			return fmt.Sprintf("the group's member %.300q does not show it in memberOf. Let the bind account read "+
				"memberOf of the people below the base", member), nil
		}
	}
	return "", nil
}
