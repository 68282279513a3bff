package dirimport

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/base/ldapconn"
	"parley/internal/text/sipaddr"
	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/dn"
)

// attribute is one value of an entry.
type attribute struct{ name, option, value string } // name and option are in lower case

// entry is an object of another directory: a record of LDIF, or a row of a table with distinguished names.
type entry struct {
	line       uint32
	attributes []attribute
	partial    bool // the table has only some attributes, so a missing one means nothing

	keepsDisplayName bool // the table has no column displayName

	steps  []dn.RDN // parts of its distinguished name, without those of the domain
	domain string
}

// all returns the values of an attribute, first those without an option such as a language.
func (e *entry) all(name string) (values []string) {
	name = strings.ToLower(name)
	for _, plain := range []bool{true, false} {
		for _, a := range e.attributes {
			if a.name == name && (a.option == "") == plain {
				values = append(values, a.value)
			}
		}
	}
	return values
}

// first returns the first of all. name is in lower case.
func (e *entry) first(name string) string {
	var withOption *attribute
	for i := range e.attributes {
		switch a := &e.attributes[i]; {
		case a.name != name:
		case a.option == "":
			return a.value
		case withOption == nil:
			withOption = a
		}
	}
	if withOption == nil {
		return ""
	}
	return withOption.value
}

// has reports whether the entry has an attribute, even with an empty value. name is in lower case.
func (e *entry) has(name string) bool {
	return slices.ContainsFunc(e.attributes, func(a attribute) bool { return a.name == name })
}

// take yields the row of an entry, or keeps it if it depends on later entries of the file. It reports whether more
// rows are wanted.
func (in *reading) take(e *entry, name string) bool {
	in.entries++
	row, skip, err := in.entryRow(e, name)
	switch {
	case errors.As(err, new(poolError)):
		in.yield(chat.ImportRow{}, err)
		return false
	case err != nil:
		return in.give(row, &RowError{e.line, err})
	case skip != "":
		in.skip(e.line, skip)
		return true
	case row.Remove || row.Kind == bulk.KindUser:
		return in.give(row, nil)
	}
	in.r.since = 0
	return true
}

// entryRow returns the row of an entry, or why the entry is ignored.
func (in *reading) entryRow(e *entry, name string) (row chat.ImportRow, skip string, err error) {
	row = chat.ImportRow{Line: e.line, Lenient: in.o.Lenient}
	kind, why := e.kind()
	if e.steps, e.domain, err = dn.Split(userinput.Trim(name)); err != nil {
		if kind == "" && len(e.all("changetype")) == 0 && len(e.all("objectclass")) > 0 {
			return row, string(why), nil // directories also have other objects, with other forms of names
		}
		return row, "", err
	}
	switch change := strings.ToLower(e.first("changetype")); change {
	case "", "add":
	case "delete":
		row.Remove = true
	default:
		return row, "", fmt.Errorf("the change type %q is not supported: only entries, and changes that add or delete an entry, can be read", change)
	}
	if len(e.all("control")) > 0 {
		return row, "", errors.New("the record has an LDAP control, which is not supported; remove the control from the record")
	}
	if len(e.steps) == 0 {
		return row, string(DomainRoot), nil
	}
	place(&row, e.steps)
	in.tree.seeDomain(e)
	if row.ID, err = guid(e); err != nil {
		return row, "", err
	}
	if row.Remove {
		return removal(row, e.steps[0].Type)
	}
	row.Kind = kind
	if err := e.checkGroupNumbers(); err != nil && kind != "" {
		return row, "", err
	}
	switch kind {
	case "":
		skip = string(why)
	case bulk.KindUnit:
		if err = setOptional(&row, e, "description"); err == nil {
			in.tree.unit(row, e)
		}
	case bulk.KindGroup:
		if err = setOptional(&row, e, "description", "mail"); err == nil {
			var merged bool
			merged, err = in.tree.group(row, e)
			if merged {
				in.merged++
			}
		}
	default:
		if row, skip, err = in.person(row, e); err == nil && skip == "" {
			in.tree.user(&row, e)
		}
	}
	if skip != "" {
		in.tree.skip(e, Reason(skip))
	}
	return row, skip, err
}

// place sets name and unit from the distinguished name.
func place(row *chat.ImportRow, steps []dn.RDN) {
	row.Name, row.Unit = steps[0].Value, path(steps[1:])
	row.Has |= bulk.HasName | bulk.HasUnit
}

// path returns steps as a distinguished name.
func path(steps []dn.RDN) string {
	var b strings.Builder
	for i, s := range steps {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(dn.Step(s.Type, s.Value))
	}
	return b.String()
}

// removal returns the row for a deleted entry, of which only the name is known.
func removal(row chat.ImportRow, typ string) (chat.ImportRow, string, error) {
	if typ == "ou" {
		row.Kind = bulk.KindUnit
		return row, "", nil
	}
	return row, "", errors.New("the file does not say whether this was an account or a group; remove it by address or name (CSV, column remove)")
}

func setOptional(row *chat.ImportRow, e *entry, names ...string) error {
	for _, n := range names {
		v := e.all(n)
		if len(v) == 0 {
			continue
		}
		if !utf8.ValidString(v[0]) {
			return fmt.Errorf("%s is not UTF-8; the program that wrote the file has used a code page", n)
		}
		if same, ok := aliases[n]; ok {
			n = same
		}
		setField(row, n, userinput.Trim(v[0]))
	}
	return nil
}

func (in *reading) person(row chat.ImportRow, e *entry) (chat.ImportRow, string, error) {
	if err := setOptional(&row, e, "displayname", "mail", "givenname", "sn", "company"); err != nil {
		return row, "", err
	}
	if email := e.email(); email != "" {
		row.Email = email
	}
	// A table without the column leaves the display name as it is.
	if name := e.commonName(); row.DisplayName == "" && name != "" && !e.keepsDisplayName {
		if !utf8.ValidString(name) {
			return row, "", errors.New("cn is not UTF-8; the program that wrote the file has used a code page")
		}
		setField(&row, "display_name", userinput.Trim(name))
	}
	addresses, _ := e.addresses(in.o.addressFrom())
	if len(addresses) == 0 {
		return row, NoAddress, nil
	}
	var err error
	if row.Address, err = in.chooseAddress(&row, addresses); err != nil {
		return row, "", err
	}
	if sipaddr.Rest(row.Address) != "" {
		in.note(e.line, noteCutAddress, row.Address)
	}
	on, known, err := e.enabled(in.o.now())
	if known {
		row.Enabled, row.Has = on, row.Has|bulk.HasEnabled
	}
	if err == nil && !known && e.inActiveDirectory() && e.has("objectguid") {
		err = in.checkStateless(&row)
	}
	return row, "", err
}

var errNoState = errors.New("this account of Active Directory has no userAccountControl, so it may be disabled; " +
	"export that attribute with an account that may read it")

// checkStateless refuses a new account whose state the file hides. An existing account keeps its state.
func (in *reading) checkStateless(row *chat.ImportRow) error {
	if in.o.HasAddress == nil {
		return errNoState
	}
	switch exists, err := in.o.HasAddress(in.ctx, row.Address); {
	case err != nil:
		return poolError{err}
	case !exists:
		return errNoState
	}
	return nil
}

// poolError is an error of a question to the pool. It is no fault of a row, and ends the reading.
type poolError struct{ error }

func (e poolError) Unwrap() error { return e.error }

// chooseAddress returns the address under which the pool has the account already, or else the first.
func (in *reading) chooseAddress(row *chat.ImportRow, addresses []string) (string, error) {
	if len(addresses) == 1 || in.o.HasAccount == nil {
		return addresses[0], nil
	}
	for _, address := range addresses {
		known, err := in.o.HasAccount(in.ctx, address, row.ID, row.Name)
		if err != nil {
			return "", poolError{err}
		}
		if known {
			return address, nil
		}
	}
	return addresses[0], nil
}

// guid returns the entry's GUID from objectGUID or from entryUUID.
func guid(e *entry) (string, error) {
	if id := e.first("entryuuid"); id != "" {
		return strings.ToLower(userinput.Bare(id)), nil
	}
	text := e.first("objectguid")
	if text == "" {
		return "", nil
	}
	if len(text) == 16 {
		return ldapconn.GUID([]byte(text)), nil
	}
	if plain := strings.ToLower(strings.Trim(userinput.Bare(text), "{}")); len(plain) == 36 && strings.Count(plain, "-") == 4 {
		return plain, nil
	}
	return "", fmt.Errorf("objectGUID has %d bytes instead of 16", len(text))
}
