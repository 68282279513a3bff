package dirimport

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/text/userinput"
)

// commonName returns a name for an account without a displayName, or "". That is its cn, unless cn is only a login or
// a number and the entry has something better.
func (e *entry) commonName() string {
	given, surname := userinput.Trim(e.first("givenname")), userinput.Trim(e.first("sn"))
	names := e.all("cn")
	slices.Sort(names) // LDAP promises no order
	login := cmp.Or(e.first("uid"), e.first("samaccountname"))
	fullNames := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return strings.EqualFold(name, login)
	})
	for _, name := range fullNames {
		if strings.Contains(name, surname) && strings.Contains(name, given) {
			return name
		}
	}
	if given != "" && surname != "" {
		return given + " " + surname
	}
	gecos, _, _ := strings.Cut(e.first("gecos"), ",") // the name, and then room and telephone numbers
	return cmp.Or(slices.Concat(fullNames, []string{userinput.Trim(gecos)}, names)...)
}

// NoAddress is the reason for ignoring an account that may have its address in another attribute.
const NoAddress = "an account without an address"

// addresses returns the SIP addresses from the first of these attributes that has any, and that attribute. The best
// address is first, in whatever order the directory has them.
func (e *entry) addresses(from []string) (addresses []string, attribute string) {
	for _, name := range from {
		addresses = addressesIn(name, e.all(name))
		if len(addresses) > 1 {
			e.sortAddresses(addresses)
		}
		if len(addresses) > 0 {
			return addresses, name
		}
	}
	return nil, ""
}

// email returns the best of the entry's mail addresses, or "".
func (e *entry) email() string {
	addresses, _ := e.addresses([]string{"mail"})
	return cmp.Or(addresses...)
}

// sortAddresses puts first the address that is the login, and then those with a part of the person's name, because the
// others are often shared. Values that are no addresses come last. The alphabet decides the rest.
func (e *entry) sortAddresses(addresses []string) {
	logins := slices.Concat(e.all("uid"), e.all("samaccountname"))
	nameParts := strings.Fields(strings.ToLower(strings.Join(slices.Concat(e.all("givenname"), e.all("sn")), " ")))
	rank := func(address string) int {
		user, _, isAddress := strings.Cut(strings.TrimPrefix(strings.ToLower(address), "sip:"), "@")
		switch {
		case !isAddress:
			return 3
		case slices.ContainsFunc(logins, func(login string) bool { return strings.EqualFold(user, login) }):
			return 0
		case slices.ContainsFunc(nameParts, func(part string) bool { return strings.Contains(user, part) }):
			return 1
		}
		return 2
	}
	slices.SortFunc(addresses, func(a, b string) int {
		return cmp.Or(rank(a)-rank(b), strings.Compare(strings.ToLower(a), strings.ToLower(b)), strings.Compare(a, b))
	})
}

// addressesIn returns the SIP addresses among the values of an attribute, in the memory of values. In proxyAddresses
// each value starts with its type, which is in upper case for the primary address; then the others do not count.
func addressesIn(name string, values []string) []string {
	for i, value := range values {
		values[i] = userinput.Bare(value)
	}
	unwanted := func(value string) bool { return value == "" }
	if strings.EqualFold(name, "proxyAddresses") {
		isPrimary := func(value string) bool { return strings.HasPrefix(value, "SIP:") }
		hasPrimary := slices.ContainsFunc(values, isPrimary)
		unwanted = func(value string) bool {
			return !isPrimary(value) && (hasPrimary || !strings.HasPrefix(strings.ToLower(value), "sip:"))
		}
	}
	return slices.DeleteFunc(values, unwanted)
}
