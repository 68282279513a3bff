package dirimport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/projections/chat/directory/bulk"
)

// A server leaves out the attributes that an account may not read, without an error. So a missing attribute may be
// empty or hidden. The Listing collects the entries that lack one which decides about access, and its caller asks the
// server which of the two it is.

// Decisive is an attribute that can take access away: it disables an account, or puts people into a group that may be
// denied.
type Decisive struct {
	Name    string
	Class   string // of the entries that can have it; empty: any account of that kind of server
	Example string // a valid value
}

// family is a kind of server, as far as its entries show.
type family uint8

const (
	anyOther        family = iota // all but Active Directory
	activeDirectory               // also AD LDS
	openLDAP                      // and others with entryUUID
	netscape                      // 389 Directory Server, FreeIPA
)

const exampleTime = "20240229235959Z"

var decisive = []struct {
	Decisive
	kind   bulk.Kind
	family family
}{
	{Decisive{"userAccountControl", "user", "512"}, bulk.KindUser, activeDirectory},
	{Decisive{"accountExpires", "user", "0"}, bulk.KindUser, activeDirectory},
	{Decisive{"primaryGroupID", "user", "513"}, bulk.KindUser, activeDirectory},
	{Decisive{"objectSid", "group", ""}, bulk.KindGroup, activeDirectory},
	{Decisive{"member", "group", "cn=x"}, bulk.KindGroup, activeDirectory},

	{Decisive{"pwdAccountLockedTime", "", exampleTime}, bulk.KindUser, openLDAP},
	{Decisive{"pwdStartTime", "", exampleTime}, bulk.KindUser, openLDAP},
	{Decisive{"pwdEndTime", "", exampleTime}, bulk.KindUser, openLDAP},
	{Decisive{"nsAccountLock", "", "true"}, bulk.KindUser, netscape},
	{Decisive{"shadowExpire", "shadowAccount", "1"}, bulk.KindUser, anyOther},
	{Decisive{"krbPrincipalExpiration", "krbPrincipalAux", exampleTime}, bulk.KindUser, anyOther},
	{Decisive{"sambaAcctFlags", "sambaSamAccount", "[U]"}, bulk.KindUser, anyOther},
	{Decisive{"sambaKickoffTime", "sambaSamAccount", "1"}, bulk.KindUser, anyOther},
	{Decisive{"gidNumber", "posixAccount", "1"}, bulk.KindUser, anyOther},

	{Decisive{"gidNumber", "posixGroup", "1"}, bulk.KindGroup, anyOther},
	{Decisive{"memberUid", "posixGroup", "x"}, bulk.KindGroup, anyOther},
	{Decisive{"member", "groupOfNames", "cn=x"}, bulk.KindGroup, anyOther},
	{Decisive{"member", "groupOfMembers", "cn=x"}, bulk.KindGroup, anyOther},
	{Decisive{"member", "groupOfEntries", "cn=x"}, bulk.KindGroup, anyOther},
	{Decisive{"uniqueMember", "groupOfUniqueNames", "cn=x"}, bulk.KindGroup, anyOther},
	{Decisive{"memberURL", "groupOfURLs", "ldap:///"}, bulk.KindGroup, anyOther},
}

// decisiveNames are the names in decisive, in lower case.
var decisiveNames = func() []string {
	names := make([]string, len(decisive))
	for i, d := range decisive {
		names[i] = strings.ToLower(d.Name)
	}
	return names
}()

// gapSet has a bit for each index of decisive.
type gapSet uint32

func (e *entry) family() family {
	switch {
	case e.inActiveDirectory():
		return activeDirectory
	case e.first("nsuniqueid") != "" || e.first("ipauniqueid") != "":
		return netscape
	case e.first("entryuuid") != "":
		return openLDAP
	}
	return anyOther
}

// noteGaps keeps an enabled account, or a group, if its entry lacks decisive attributes.
func (l *Listing) noteGaps(o *Object, e *entry) {
	if o.Off || e.standsIn() {
		return
	}
	var missing gapSet
	family := e.family()
	for i := range decisive {
		d := &decisive[i]
		applies := d.family == family || d.family == anyOther && family != activeDirectory
		if applies && d.kind == o.Kind && !e.has(decisiveNames[i]) && (d.Class == "" || e.is(d.Class)) {
			missing |= 1 << i
		}
	}
	if missing != 0 {
		l.gaps[missing] = append(l.gaps[missing], o)
	}
}

// Gap has the accounts, or the groups, that were sent without the same decisive attributes.
type Gap struct {
	Missing         []Decisive
	Objects         []*Object
	ActiveDirectory bool
}

// Gaps returns what the server may have hidden. Before End, the caller calls Hide for what is indeed hidden.
func (l *Listing) Gaps() []Gap {
	var gaps []Gap
	for _, missing := range slices.Sorted(maps.Keys(l.gaps)) {
		gap := Gap{Objects: l.gaps[missing]}
		for i, d := range decisive {
			if missing&(1<<i) != 0 {
				gap.Missing = append(gap.Missing, d.Decisive)
				gap.ActiveDirectory = d.family == activeDirectory
			}
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// Hide records that the server hides attributes of the object. An account then counts as disabled, and a group has an
// unresolved member.
func (o *Object) Hide(attributes ...string) {
	names := strings.Join(attributes, ", ")
	if o.Kind == bulk.KindGroup {
		o.SkipMember(names, MembersHidden)
		return
	}
	o.Off, o.StateHidden = true, names
	o.Login = LoginUnknown
	o.Fault = cmp.Or(o.Fault, "the account counts as disabled, because the bind account may not read its "+names+". "+
		PermissionFor(names))
}

// PermissionFor says what the bind account needs to read the attributes in an Object's StateHidden.
func PermissionFor(attributes string) string {
	if strings.Contains(attributes, "userAccountControl") || strings.Contains(attributes, "accountExpires") {
		return `Give it the permission "Read account restrictions" on user objects below the base, or make it a ` +
			`member of the group "Pre-Windows 2000 Compatible Access"`
	}
	return "Give it read access to these attributes in the server's access rules"
}

// CheckReadable returns an error if the state of most accounts is hidden. That is a missing permission, and no reason
// to disable them all.
func (l *Listing) CheckReadable() error {
	people := slices.DeleteFunc(slices.Clone(l.Accounts), func(o *Object) bool { return o.Address == "" })
	if len(people) == 0 {
		people = l.Accounts
	}
	var hidden []*Object
	var attributes []string
	for _, o := range people {
		if o.StateHidden == "" {
			continue
		}
		hidden = append(hidden, o)
		for name := range strings.SplitSeq(o.StateHidden, ", ") {
			if !slices.Contains(attributes, name) {
				attributes = append(attributes, name)
			}
		}
	}
	if len(hidden)*2 <= len(people) {
		return nil
	}
	names := strings.Join(attributes, ", ")
	return fmt.Errorf("the bind account may not read %s of %d of %d people, such as %q, so it cannot be told "+
		"who is to have access. %s", names, len(hidden), len(people), hidden[0].DN, PermissionFor(names))
}

// Reasons why the search of a valid memberURL may not have found all members.
const (
	RefusedMemberURL  Reason = "a memberURL whose search the server refuses"
	HiddenInMemberURL Reason = "a memberURL with an attribute that the bind account may not read, or the server lacks"
)
