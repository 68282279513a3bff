package ldaptest

import (
	"slices"
	"strings"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"
)

// truth is the result of a filter (RFC 4511 section 4.5.1.7). "And" is the minimum, and "or" the maximum.
type truth int

const (
	isFalse truth = iota - 1
	isUndefined
	isTrue
)

func (c *Content) evaluate(filter *ber.Packet, e *Entry) truth {
	switch filter.Tag {
	case ldap.FilterAnd:
		all := isTrue
		for _, part := range filter.Children {
			all = min(all, c.evaluate(part, e))
		}
		return all
	case ldap.FilterOr:
		some := isFalse
		for _, part := range filter.Children {
			some = max(some, c.evaluate(part, e))
		}
		return some
	case ldap.FilterNot:
		return -c.evaluate(filter.Children[0], e)
	case ldap.FilterPresent:
		if filter.Data.String() == "objectClass" {
			return isTrue
		}
		return c.hasValue(e, filter.Data.String(), func(string) bool { return true })
	case ldap.FilterEqualityMatch:
		attribute, wanted := filter.Children[0].Data.String(), filter.Children[1].Data.String()
		return c.hasValue(e, attribute, func(v string) bool { return strings.EqualFold(v, wanted) })
	}
	return isUndefined
}

func (c *Content) hasValue(e *Entry, attribute string, wanted func(string) bool) truth {
	attribute = strings.ToLower(attribute)
	hidden := c.Hides != nil && c.Hides(e, attribute)
	if hidden && c.HiddenIsEmpty {
		return isFalse
	}
	if hidden || slices.Contains(c.Unknown, attribute) {
		return isUndefined
	}
	for name, values := range e.Values {
		if strings.EqualFold(name, attribute) && slices.ContainsFunc(values, wanted) {
			return isTrue
		}
	}
	return isFalse
}

// exceedsSizeLimit reports whether a search finds more of these entries than SizeLimit.
func (c *Content) exceedsSizeLimit(base string, filter *ber.Packet, entries []*Entry) bool {
	if c.SizeLimit == 0 {
		return false
	}
	found := 0
	for _, e := range entries {
		if strings.HasSuffix(e.DN, base) && c.evaluate(filter, e) == isTrue {
			found++
		}
	}
	return found > c.SizeLimit
}

// visible returns an entry without its hidden attributes.
func (c *Content) visible(e *Entry) *Entry {
	if c.Hides == nil {
		return e
	}
	shown := &Entry{e.DN, map[string][]string{}}
	for name, values := range e.Values {
		if !c.Hides(e, strings.ToLower(name)) {
			shown.Values[name] = values
		}
	}
	return shown
}

// compare returns the result code for a compare request.
func (s *Server) compare(request *ber.Packet) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	e, assertion := s.content.Entry(request.Children[0].Data.String()), request.Children[1].Children
	attribute, wanted := strings.ToLower(assertion[0].Data.String()), assertion[1].Data.String()
	if slices.Contains(s.content.Unknown, attribute) {
		return ldap.LDAPResultUndefinedAttributeType
	}
	if e == nil {
		return ldap.LDAPResultNoSuchObject
	}
	switch s.content.hasValue(e, attribute, func(v string) bool { return v == wanted }) {
	case isTrue:
		return ldap.LDAPResultCompareTrue
	case isFalse:
		return ldap.LDAPResultCompareFalse
	default:
		return ldap.LDAPResultInsufficientAccessRights
	}
}
