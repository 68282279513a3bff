package dirimport

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/text/userinput"
	"parley/projections/chat/directory/bulk"
)

// optionalUID matches what a value of uniqueMember may have after the name (RFC 4517 section 3.3.21).
var optionalUID = regexp.MustCompile(`#'[01]*'B$`)

// memberName returns the distinguished name in a value of member or uniqueMember.
func (a *attribute) memberName() string {
	if a.name == "uniquemember" && strings.HasSuffix(a.value, "'B") {
		return optionalUID.ReplaceAllString(a.value, "")
	}
	return a.value
}

// DynamicGroup is a group whose members are the entries that searches find.
type DynamicGroup struct {
	Group *Object
	URLs  []string // the values of memberURL
}

// DynamicGroups returns the groups that have a memberURL. Before End, the caller evaluates each URL, and calls
// AddMembers or SkipMember.
func (l *Listing) DynamicGroups() []DynamicGroup { return l.dynamic }

// AddMembers adds members to a group by their distinguished names, unless it has them. It is called before End.
func (l *Listing) AddMembers(group *Object, names []string) {
	listed := make(map[*Object]bool, len(group.Members))
	for _, member := range group.Members {
		listed[member] = true
	}
	for _, name := range names {
		if member := l.named(name); !listed[member] {
			listed[member] = true
			group.Members = append(group.Members, member)
		}
	}
}

// SkipMember records a value of the group that gives no member.
func (o *Object) SkipMember(value string, why Reason) {
	o.SkippedMembers = append(o.SkippedMembers, SkippedMember{value, why})
}

// noteMembers keeps the values of a group that name its members, which End resolves.
func (l *Listing) noteMembers(group *Object, e *entry) {
	var urls []string
	for i := range e.attributes {
		a := &e.attributes[i]
		switch {
		case a.value == "": // stands in an empty group whose class demands a member
		case a.name == "member" || a.name == "uniquemember":
			group.Members = append(group.Members, l.named(a.memberName()))
		case a.name == "memberuid":
			l.memberUIDs[group] = append(l.memberUIDs[group], a.value)
		case a.name == "memberurl":
			urls = append(urls, a.value)
		}
	}
	if e.checkGroupNumbers() != nil {
		group.SkipMember(e.first("gidnumber"), BadGroupNumber)
	}
	if urls != nil {
		l.dynamic = append(l.dynamic, DynamicGroup{group, urls})
		group.Computed = true
	}
	if key, ok := e.asPrimaryGroup(); ok {
		l.primaryKeys[group] = key
	}
}

// primaryKey identifies a group as the accounts do that have it as their primary group. It does not list them.
type primaryKey struct {
	rid    bool // number is the end of the group's SID; otherwise it is a gidNumber
	number int64
}

// primaryGroup returns the primary group of an account.
func (e *entry) primaryGroup() (primaryKey, bool) {
	if n, err := strconv.ParseUint(userinput.Bare(e.first("primarygroupid")), 10, 32); err == nil {
		return primaryKey{rid: true, number: int64(n)}, true
	}
	return e.posixGroup()
}

// asPrimaryGroup returns how accounts name a group as their primary group.
func (e *entry) asPrimaryGroup() (primaryKey, bool) {
	if n := rid(e); n != 0 {
		return primaryKey{rid: true, number: int64(n)}, true
	}
	return e.posixGroup()
}

// posixGroup returns the gidNumber of an account or group. Active Directory can store that attribute too, but it gives
// no membership there.
func (e *entry) posixGroup() (primaryKey, bool) {
	value := e.first("gidnumber")
	if value == "" || e.inActiveDirectory() {
		return primaryKey{}, false
	}
	gid, err := wholeNumber(userinput.Bare(value))
	return primaryKey{number: gid}, err == nil
}

// checkGroupNumbers returns an error if the number of a primary group cannot be read, so that a member would be missed.
func (e *entry) checkGroupNumbers() error {
	for _, name := range []string{"primarygroupid", "gidnumber"} {
		value := userinput.Bare(e.first(name))
		if value == "" {
			continue
		}
		if _, err := wholeNumber(value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// resolveMembers replaces the names that a group has by objects.
func (l *Listing) resolveMembers(group *Object) {
	mentioned := group.Members
	group.Members = group.Members[:0]
	for _, name := range mentioned {
		member := l.find(name)
		if member == nil {
			group.SkipMember(name.DN, l.whyAbsent(name.DN))
			continue
		}
		group.addMember(name.DN, member)
	}
	for _, login := range l.memberUIDs[group] {
		if entries := l.logins[login]; len(entries) > 0 {
			group.addByLogin(login, entries)
		} else {
			group.skipUnknownLogin(login, l.withLoginInAnyCase(login))
		}
	}
	if key, ok := l.primaryKeys[group]; ok {
		group.Computed = group.Computed || !key.rid || len(l.primary[key]) > 0
		group.Members = slices.Grow(group.Members, len(l.primary[key]))
		for _, member := range l.primary[key] {
			group.addMember(member.DN, member)
		}
	}
}

// addByLogin adds the member that a memberUid names. entries are all that have this uid.
func (o *Object) addByLogin(login string, entries []*Object) {
	member, people := entries[0], 0
	for _, entry := range entries {
		if entry.Kind == bulk.KindUser || entry.skipped == Filtered {
			member = entry
			people++
		}
	}
	if people <= 1 {
		o.addMember(login, member)
		return
	}
	o.SkipMember(login, AmbiguousLogin)
	o.addAmbiguous(entries)
}

// skipUnknownLogin skips a memberUid that no entry has as its uid. similar are the entries that have it in another
// case. Servers compare a memberUid exactly (RFC 2307), so that gives no access, but whoever wrote it meant them.
func (o *Object) skipUnknownLogin(login string, similar []*Object) {
	switch {
	case len(similar) == 0:
		o.SkipMember(login, UnknownLogin)
	case slices.ContainsFunc(similar, func(entry *Object) bool { return entry.Kind == bulk.KindUser }):
		o.SkipMember(login, LoginCase)
		o.addAmbiguous(similar)
	default: // none can be a member, for a reason of its own
		o.addByLogin(login, similar)
	}
}

// withLoginInAnyCase returns the entries that have a uid, whatever its case, sorted by name.
func (l *Listing) withLoginInAnyCase(login string) []*Object {
	if l.lowerLogins == nil {
		l.lowerLogins = make(map[string][]*Object, len(l.logins))
		for uid, entries := range l.logins {
			lower := strings.ToLower(uid)
			l.lowerLogins[lower] = append(l.lowerLogins[lower], entries...)
		}
	}
	byName := func(a, b *Object) int { return cmp.Compare(a.DN, b.DN) }
	return slices.Compact(slices.SortedFunc(slices.Values(l.lowerLogins[strings.ToLower(login)]), byName))
}

// addAmbiguous adds the accounts among some entries to Ambiguous.
func (o *Object) addAmbiguous(entries []*Object) {
	for _, entry := range entries {
		if entry.Kind == bulk.KindUser {
			o.Ambiguous = append(o.Ambiguous, entry)
		}
	}
}

// addMember adds the entry that a value of the group names, if that can be a member.
func (o *Object) addMember(value string, member *Object) {
	if member.Kind == bulk.KindUser || member.Kind == bulk.KindGroup {
		o.Members = append(o.Members, member)
		return
	}
	if member.skipped == Filtered {
		value = member.DN // as in Listing.Filtered
	}
	o.SkipMember(value, cmp.Or(member.skipped, UnitMember))
}

// whyAbsent returns why the server has not sent the entry with this name.
func (l *Listing) whyAbsent(name string) Reason {
	if !IsBelow(name, l.o.Base) {
		return OutsideBase
	}
	if below := strings.TrimSuffix(Normal(name), Normal(l.o.Base)); strings.Contains(below, ",dc=") {
		return OtherDomain
	}
	if l.Uncounted != "" {
		return NotRead
	}
	return NotFound
}

// IsBelow reports whether a distinguished name is base, or below it.
func IsBelow(name, base string) bool {
	name, base = Normal(name), Normal(base)
	return name == base || strings.HasSuffix(name, ","+base)
}
