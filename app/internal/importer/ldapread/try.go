package ldapread

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
	"parley/log/event"
)

const (
	// tryWithin limits each request of Try, for which somebody waits.
	tryWithin = 8 * time.Second
	// sampleSize is how many people Try reads.
	sampleSize = 50
)

// Try connects, binds, and looks for the base. With a sample of the people it checks the filter, the attributes for
// addresses, and that the account may read who is enabled.
func Try(ctx context.Context, info *event.DirectoryInfo, password string) error {
	return servers(info, password, tryWithin).Use(ctx, func(c *ldapconn.Conn) error {
		if _, err := one(c, info.Base, noAttributes); err != nil {
			return err
		}
		r := newReader(c, info, func(int) error { return nil })
		if err := r.checkSpelling(info); err != nil {
			return err
		}
		sample, err := r.sample(info)
		if err != nil {
			return err
		}
		doubt, err := r.doubtFilter(info.Filter)
		if err != nil {
			return err
		}
		if doubt != "" {
			return errors.New(doubt)
		}
		for _, e := range sample {
			if err := r.entry(e); err != nil {
				return err
			}
		}
		if err := r.findHidden(); err != nil {
			return err
		}
		return r.list.CheckReadable()
	})
}

// sample returns some people with an address. If there are none, it names the setting that is to blame. A directory
// that has no people yet, or none with an address in the usual attributes, is no error.
func (r *reader) sample(info *event.DirectoryInfo) ([]*ldap.Entry, error) {
	people := func(filter string) ([]*ldap.Entry, error) {
		return r.firstPage(subtree(r.base, "(&"+anyPerson+filter+")", r.list.Attributes()...))
	}
	sample, err := people(info.Filter + r.hasAddress)
	if err != nil || len(sample) > 0 {
		return sample, err
	}
	if sample, err = people(info.Filter); err != nil {
		return nil, err
	}
	if len(sample) > 0 && len(info.AddressFrom) > 0 {
		return nil, fmt.Errorf("nobody below the base has an address in %s, for example not %q: check --address-from, "+
			"and that the bind account may read it", strings.Join(info.AddressFrom, ", "), sample[0].DN)
	}
	if len(sample) > 0 || info.Filter == "" {
		return nil, nil
	}
	if sample, err = people(""); err != nil || len(sample) == 0 {
		return nil, err
	}
	return nil, fmt.Errorf("the filter %s matches nobody below the base, for example not %q: check --filter, and that "+
		"the bind account may read its attributes", info.Filter, sample[0].DN)
}

// firstPage returns at most sampleSize entries of a search.
func (r *reader) firstPage(request *ldap.SearchRequest) ([]*ldap.Entry, error) {
	request.Controls = []ldap.Control{ldap.NewControlPaging(sampleSize)}
	page, err := r.c.SearchMany(request)
	if err != nil {
		return nil, fmt.Errorf("search below %q: %w", request.BaseDN, r.c.Explain(err))
	}
	return page.Entries[:min(len(page.Entries), sampleSize)], nil
}

// checkSpelling returns an error if the settings name an attribute that the server does not know. The usual attributes
// for addresses need not exist.
func (r *reader) checkSpelling(info *event.DirectoryInfo) error {
	unusual := slices.DeleteFunc(slices.Clone(info.AddressFrom), func(name string) bool {
		return slices.ContainsFunc(dirimport.DefaultAddress, func(a string) bool { return strings.EqualFold(a, name) })
	})
	names := slices.Concat(unusual, filterAttributes(info.Filter))
	if len(names) == 0 {
		return nil
	}
	known, err := schemaAttributes(r.c)
	if err != nil || len(known) == 0 {
		return err
	}
	for i, name := range names {
		if known[strings.ToLower(name)] {
			continue
		}
		// Servers leave some attributes out of the schema that they publish.
		users, err := r.firstPage(subtree(r.base, isPresent(name)))
		switch {
		case err != nil:
			return err
		case len(users) > 0:
		case i < len(unusual):
			return fmt.Errorf("%s knows no attribute %q: check --address-from", r.c.URL(), name)
		default:
			return fmt.Errorf("%s knows no attribute %q: check --filter", r.c.URL(), name)
		}
	}
	return nil
}

// typeNames matches the names in the description of an attribute type (RFC 4512 section 4.1.2).
var typeNames = regexp.MustCompile(`NAME\s+(\([^)]*\)|'[^']*')`)

// schemaAttributes returns the names of all attributes in lower case, or none if the server does not show its schema.
func schemaAttributes(c *ldapconn.Conn) (map[string]bool, error) {
	root, err := told(c, "", "subschemaSubentry")
	if err != nil {
		return nil, err
	}
	name := root.GetEqualFoldAttributeValue("subschemaSubentry")
	if name == "" {
		return nil, nil
	}
	schema, err := told(c, name, "attributeTypes")
	if err != nil {
		return nil, err
	}
	known := map[string]bool{}
	for _, description := range schema.GetEqualFoldAttributeValues("attributeTypes") {
		if match := typeNames.FindStringSubmatch(description); match != nil {
			for _, name := range strings.Fields(strings.Trim(match[1], "()")) {
				known[strings.ToLower(strings.Trim(name, "'"))] = true
			}
		}
	}
	return known, nil
}
