// Package ldapread reads the accounts, groups and units of an LDAP server: all of them, or nothing. Only a complete read proves
// that somebody is gone.
package ldapread

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
	"parley/log/event"
)

const (
	// pageSize is below the limits of Active Directory (1,000) and OpenLDAP (500).
	pageSize = 500
	// pageWithin is a little more than the time after which Active Directory gives a search up.
	pageWithin = 130 * time.Second
	// maxEntries and maxValues limit the memory of a read. dirimport.MaxRows limits its accounts and groups.
	maxEntries = 5 * dirimport.MaxRows
	maxValues  = 50_000_000
)

const (
	everything   = "(objectClass=*)"
	noAttributes = "1.1" // RFC 4511 section 4.5.1.8
)

// anyPerson matches the entries that can be accounts, and machines.
var anyPerson = hasClass(dirimport.PersonClasses)

// hasClass returns a filter for the entries that have one of these classes.
func hasClass(classes []string) string {
	return "(|(objectClass=" + strings.Join(classes, ")(objectClass=") + "))"
}

// uncounted is the Listing's Uncounted after a search by classes.
const uncounted = "only people, groups and units were read, because all entries together exceed the server's size " +
	"limit for the bind account; entries of other classes are not counted"

func servers(info *event.DirectoryInfo, password string, timeout time.Duration) ldapconn.Replicas {
	return ldapconn.Replicas{
		URLs: info.URLs(), CA: []byte(info.CA), Timeout: timeout, BindDN: info.BindDN, Password: password,
	}
}

// one reads one entry.
func one(c *ldapconn.Conn, name string, attributes ...string) (*ldap.Entry, error) {
	found, err := c.Search(&ldap.SearchRequest{BaseDN: name, Scope: ldap.ScopeBaseObject, Filter: "(objectClass=*)", Attributes: attributes})
	if err != nil {
		return nil, fmt.Errorf("read %q: %w", name, c.Explain(err))
	}
	if len(found.Entries) != 1 {
		return nil, fmt.Errorf("read %q: the server does not show it to the bind account", name)
	}
	return found.Entries[0], nil
}

// Read reads the directory from one of its servers. If that server fails, the read begins again at the next one.
// After each page it calls paged with the number of entries so far; an error of that ends it.
//
// It reads all entries below the base, also those that are no accounts or groups: only so can it tell why a member of a
// group is missing. If that exceeds the server's size limit, it reads again without those.
func Read(
	ctx context.Context, info *event.DirectoryInfo, password string, paged func(entries int) error,
) (*dirimport.Listing, error) {
	var list *dirimport.Listing
	err := servers(info, password, pageWithin).Use(ctx, func(c *ldapconn.Conn) error {
		r := newReader(c, info, paged)
		err := r.readAll(info, everything)
		if ldap.IsErrorAnyOf(err, ldap.LDAPResultSizeLimitExceeded, ldap.LDAPResultAdminLimitExceeded) {
			r = newReader(c, info, paged)
			r.list.Uncounted = uncounted
			err = r.readAll(info, hasClass(dirimport.Classes))
		}
		if err != nil {
			return err
		}
		list = r.list
		return nil
	})
	return list, err
}

// reader is one read from one server.
type reader struct {
	c          *ldapconn.Conn
	base       string
	bindDN     string
	hasAddress string // a filter
	paged      func(entries int) error
	list       *dirimport.Listing

	values   int
	included map[string]bool // the names that the filter matches; nil: there is no filter
	root     *ldap.Entry     // with supportedCapabilities; nil until it is needed

	hiddenPeople map[attributeProbe]map[string]bool // cache of peopleHiddenFrom
}

func newReader(c *ldapconn.Conn, info *event.DirectoryInfo, paged func(int) error) *reader {
	r := &reader{c: c, base: info.Base, bindDN: info.BindDN, paged: paged}
	r.hiddenPeople = map[attributeProbe]map[string]bool{}
	from := info.AddressFrom
	if len(from) == 0 {
		from = dirimport.DefaultAddress
	}
	for _, attribute := range from {
		r.hasAddress += isPresent(attribute)
	}
	r.hasAddress = "(|" + r.hasAddress + ")"
	options := dirimport.Options{AddressFrom: info.AddressFrom, Base: info.Base}
	options.Includes = func(name string) bool { return r.included == nil || r.included[name] }
	r.list = dirimport.NewListing(options)
	return r
}

// readAll makes the listing from the entries below the base that match the filter entries.
func (r *reader) readAll(info *event.DirectoryInfo, entries string) (err error) {
	if info.Filter != "" {
		if r.included, err = r.names(subtree(r.base, "(&"+anyPerson+info.Filter+")")); err != nil {
			return fmt.Errorf("search below %q with the filter %s: %w", r.base, info.Filter, err)
		}
	}
	if r.list.FilterDoubt, err = r.doubtFilter(info.Filter); err != nil {
		return err
	}
	if err := r.search(subtree(r.base, entries, r.list.Attributes()...), r.entry); err != nil {
		return fmt.Errorf("read %q, after %d entries: %w", r.base, r.list.Entries, err)
	}
	if err := r.findHidden(); err != nil {
		return err
	}
	if err := r.list.CheckReadable(); err != nil {
		return err
	}
	if err := r.expandDynamicGroups(); err != nil {
		return err
	}
	if r.list.Mark, err = mark(r.c); err != nil { // at the end, so that it is later than all that was read
		return err
	}
	r.list.End()
	return nil
}

// subtree returns a search of all that is below a base. Without attributes it asks for names only.
func subtree(base, filter string, attributes ...string) *ldap.SearchRequest {
	if len(attributes) == 0 {
		attributes = []string{noAttributes}
	}
	return &ldap.SearchRequest{BaseDN: base, Scope: ldap.ScopeWholeSubtree, Filter: filter, Attributes: attributes}
}

// names returns the distinguished names that a search finds.
func (r *reader) names(request *ldap.SearchRequest) (map[string]bool, error) {
	names := map[string]bool{}
	err := r.search(request, func(e *ldap.Entry) error {
		names[e.DN] = true
		return nil
	})
	return names, err
}

// search calls each for all entries of a search. It is not the library's SearchWithPaging, which keeps all entries, and
// takes an answer without the control for the last page. References to other domains are ignored.
func (r *reader) search(request *ldap.SearchRequest, each func(*ldap.Entry) error) error {
	paging := ldap.NewControlPaging(pageSize)
	request.Controls = []ldap.Control{paging}
	entries := 0
	for pages := 1; ; pages++ {
		page, err := r.c.SearchMany(request)
		if err != nil {
			return r.c.Explain(err)
		}
		if entries += len(page.Entries); entries > maxEntries {
			return fmt.Errorf("the directory has more than %d entries; choose a smaller base", maxEntries)
		}
		for _, e := range page.Entries {
			if err := each(e); err != nil {
				return err
			}
		}
		if err := r.paged(r.list.Entries); err != nil {
			return err
		}
		next, pagedToo := ldap.FindControl(page.Controls, ldap.ControlTypePaging).(*ldap.ControlPaging)
		switch {
		case !pagedToo && pages > 1:
			return fmt.Errorf("the server does not say whether page %d is the last one", pages)
		case !pagedToo || len(next.Cookie) == 0:
			return nil
		case pages > entries+pageSize:
			return fmt.Errorf("the server has sent %d pages, and no end", pages)
		}
		paging.SetCookie(next.Cookie)
	}
}

// entry adds an entry to the listing, with all ranges of its values.
func (r *reader) entry(e *ldap.Entry) error {
	if len(r.list.Accounts)+len(r.list.Groups) >= dirimport.MaxRows {
		return fmt.Errorf("the directory has more than %d people and groups; choose a smaller base", dirimport.MaxRows)
	}
	for _, a := range e.Attributes {
		for from := 0; a != nil; {
			if err := r.countValues(len(a.Values)); err != nil {
				return err
			}
			name, part, ranged := strings.Cut(a.Name, ";range=")
			for _, v := range a.Values {
				r.list.Value(name, v)
			}
			if !ranged {
				break
			}
			var err error
			if a, from, err = r.nextRange(e.DN, name, part, from); err != nil {
				return err
			}
		}
	}
	return r.list.Entry(e.DN)
}

// countValues counts values that the listing keeps, and returns an error if they are too many.
func (r *reader) countValues(n int) error {
	r.values += n
	if r.values > maxValues {
		return fmt.Errorf("the directory has more than %d values; choose a smaller base", maxValues)
	}
	return nil
}

// nextRange reads the values after those of part, such as 0-1499, which must begin at from. It returns nil after the last part,
// which ends with *.
func (r *reader) nextRange(entry, name, part string, from int) (*ldap.EntryAttribute, int, error) {
	first, last, _ := strings.Cut(part, "-")
	end, err := strconv.Atoi(last)
	switch {
	case first != strconv.Itoa(from) || last != "*" && (err != nil || end < from || end > maxValues):
		return nil, 0, fmt.Errorf("%s of %q has the range %q where one from %d was due", name, entry, part, from)
	case last == "*":
		return nil, 0, nil
	}
	e, err := one(r.c, entry, fmt.Sprintf("%s;range=%d-*", name, end+1))
	if err != nil {
		return nil, 0, err
	}
	for _, a := range e.Attributes {
		if has, _, ranged := strings.Cut(a.Name, ";range="); ranged && strings.EqualFold(has, name) {
			return a, end + 1, nil
		}
	}
	return nil, 0, fmt.Errorf("the values of %s of %q from %d on are missing", name, entry, end+1)
}

// mark asks a controller of Active Directory how far it has got. Other servers do not tell, and may hide their root entry.
func mark(c *ldapconn.Conn) (m event.DirectoryMark, err error) {
	root, err := told(c, "", "dsServiceName", "highestCommittedUSN")
	if err != nil {
		return m, err
	}
	usn, err := strconv.ParseUint(root.GetEqualFoldAttributeValue("highestCommittedUSN"), 10, 64)
	if m.Server = root.GetEqualFoldAttributeValue("dsServiceName"); err != nil || m.Server == "" {
		return event.DirectoryMark{}, nil
	}
	service, err := told(c, m.Server, "invocationId")
	if err != nil {
		return m, err
	}
	m.USN, m.Invocation = usn, ldapconn.GUID(service.GetEqualFoldRawAttributeValue("invocationId"))
	return m, nil
}

// told is one for an entry that the server need not show: then it is empty.
func told(c *ldapconn.Conn, name string, attributes ...string) (*ldap.Entry, error) {
	e, err := one(c, name, attributes...)
	if err != nil && !errors.Is(err, ldapconn.ErrUnreachable) {
		return new(ldap.Entry), nil
	}
	return e, err
}
