package ldapread

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
)

// expandDynamicGroups adds the entries that the memberURL of a group finds. It does so even if the server has listed
// members, which may be only the static ones.
func (r *reader) expandDynamicGroups() error {
	for _, dynamic := range r.list.DynamicGroups() {
		listed := slices.Clone(dynamic.Group.Members)
		for _, memberURL := range dynamic.URLs {
			names, incomplete, err := r.evaluate(memberURL, listed)
			if err != nil {
				return fmt.Errorf("evaluate the memberURL of %q: %w", dynamic.Group.DN, err)
			}
			r.list.AddMembers(dynamic.Group, names)
			if incomplete != "" {
				dynamic.Group.SkipMember(memberURL, incomplete)
			}
		}
	}
	return nil
}

// evaluate returns the names that a memberURL finds, and why those may not be all, or "". If the server has listed a
// member whose attributes are hidden, it is trusted to have evaluated what is hidden from the bind account.
func (r *reader) evaluate(
	memberURL string, listed []*dirimport.Object,
) (names []string, incomplete dirimport.Reason, err error) {
	request, ok := parseMemberURL(memberURL)
	if !ok {
		return nil, dirimport.BadMemberURL, nil
	}
	found, err := r.names(request)
	names = slices.Sorted(maps.Keys(found))
	var hidden map[string]bool
	if err == nil {
		hidden, err = r.peopleHiddenFrom(request)
	}
	isHidden := func(member *dirimport.Object) bool { return hidden[dirimport.Normal(member.DN)] }
	switch {
	case err != nil && !isRefusal(err):
		return nil, "", err
	case err != nil:
		incomplete = dirimport.RefusedMemberURL
	case len(hidden) > 0 && !slices.ContainsFunc(listed, isHidden):
		incomplete = dirimport.HiddenInMemberURL
	}
	return names, incomplete, r.countValues(len(names))
}

// isRefusal reports whether a working server has answered a request with an error, for example because of a limit.
func isRefusal(err error) bool {
	var answer *ldap.Error
	return !errors.Is(err, ldapconn.ErrUnreachable) && errors.As(err, &answer) && answer.ResultCode < ldap.ErrorNetwork
}

// attributeProbe asks for which people in a part of the tree some attributes can be searched.
type attributeProbe struct {
	base   string
	scope  int
	filter string
}

// peopleHiddenFrom returns the normal names of the people for whom the server does not know the attributes in the
// filter of a search, or does not let them be searched.
func (r *reader) peopleHiddenFrom(request *ldap.SearchRequest) (map[string]bool, error) {
	probe := attributeProbe{base: request.BaseDN, scope: request.Scope}
	isAboveBase := strings.HasSuffix(dirimport.Normal(r.base), ","+dirimport.Normal(probe.base))
	if isAboveBase && probe.scope == ldap.ScopeWholeSubtree { // other people get no account
		probe.base = r.base
	}
	for _, attribute := range slices.Compact(slices.Sorted(slices.Values(filterAttributes(request.Filter)))) {
		probe.filter += "(|" + isPresent(attribute) + isEmpty(attribute) + ")"
	}
	if hidden, known := r.hiddenPeople[probe]; known {
		return hidden, nil
	}
	findPeople := func(filter string) (map[string]bool, error) {
		search := subtree(probe.base, "(&"+anyPerson+r.hasAddress+filter+")")
		search.Scope = probe.scope
		return r.names(search)
	}
	all, err := findPeople("")
	if err != nil {
		return nil, err
	}
	searchable, err := findPeople(probe.filter)
	if err != nil {
		return nil, err
	}
	hidden := map[string]bool{}
	for name := range all {
		if !searchable[name] {
			hidden[dirimport.Normal(name)] = true
		}
	}
	r.hiddenPeople[probe] = hidden
	return hidden, nil
}

var filterAttribute = regexp.MustCompile(`\(([A-Za-z][A-Za-z0-9-]*)`)

// filterAttributes returns the names of the attributes in a filter, whose values have their brackets escaped.
func filterAttributes(filter string) []string {
	var names []string
	for _, match := range filterAttribute.FindAllStringSubmatch(filter, -1) {
		names = append(names, match[1])
	}
	return names
}

var scopes = map[string]int{
	"": ldap.ScopeBaseObject, "base": ldap.ScopeBaseObject, "one": ldap.ScopeSingleLevel, "sub": ldap.ScopeWholeSubtree,
}

// parseMemberURL parses ldap:///BASE??SCOPE?FILTER (RFC 4516). A URL with a host is refused, because no other server
// is to be contacted. So is one with attributes or extensions, which does not describe a list of members.
func parseMemberURL(memberURL string) (*ldap.SearchRequest, bool) {
	scheme, rest, _ := strings.Cut(strings.TrimSpace(memberURL), ":///")
	var parts [5]string
	given := strings.Split(rest, "?")
	if !strings.EqualFold(scheme, "ldap") || len(given) > len(parts) {
		return nil, false
	}
	for i, part := range given {
		var err error
		if parts[i], err = url.PathUnescape(part); err != nil {
			return nil, false
		}
	}
	base, attributes, filter, extensions := parts[0], parts[1], parts[3], parts[4]
	switch {
	case filter == "":
		filter = everything
	case !strings.HasPrefix(filter, "("):
		filter = "(" + filter + ")"
	}
	scope, knownScope := scopes[strings.ToLower(parts[2])]
	if _, err := ldap.CompileFilter(filter); err != nil || !knownScope || attributes != "" || extensions != "" {
		return nil, false
	}
	request := subtree(base, filter)
	request.Scope = scope
	return request, true
}
