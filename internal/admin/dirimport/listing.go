package dirimport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/internal/base/ldapconn"
	"parley/internal/text/sipaddr"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/directory/plan"
)

// Object is an account, group or unit of a live directory. Its texts are valid in a pool.
type Object struct {
	Kind    bulk.Kind // empty: an entry that is ignored
	DN      string
	ID      string // empty for a unit whose entry was not read, and for an entry with a Fault
	Name    string
	In      *Object // its unit; nil: the top
	Changed event.Time
	Fault   string // what is wrong with the entry
	Doubt   string // what may be a mistake in an entry that counts all the same

	Email, Description string

	Address, AddressFrom                     string // empty: it has none. The attribute is in lower case
	DisplayName, GivenName, Surname, Company string
	Title, SID                               string
	Off                                      bool
	// Addresses are the values of AddressFrom that the account may go by, if there are several. Address is the first;
	// their order does not depend on the server's.
	Addresses []string
	// Logins are the values of uid and sAMAccountName of an account with several addresses.
	Logins []string
	// StateHidden names the attributes that the server hides, of those that say whether the account is enabled and
	// what its primary group is. Such an account is Off, and has a Fault.
	StateHidden string
	// PasswordChanged is when the password was last set; zero if the directory does not tell.
	PasswordChanged time.Time
	// InOtherForest says that the entry only stands for the real account, which SID names.
	InOtherForest bool
	// Login is the state that counts for entries of other forests that stand for this account.
	Login LoginState
	// Home is the real account of an entry with InOtherForest, if another directory shows it.
	Home *HomeAccount

	// Members are accounts and groups, also those that have it as primary group or match its memberURL.
	Members        []*Object
	SkippedMembers []SkippedMember
	// Ambiguous are the accounts that a memberUid of the group may mean: they share that uid, or have it in another
	// case. They are not in Members, and must join only a group that keeps people out. SkippedMembers has the value,
	// as AmbiguousLogin or LoginCase.
	Ambiguous []*Object
	// Computed says that people join and leave the group by a change of their own entries, not of the group's.
	Computed bool

	read    bool   // otherwise it is only a name that another entry has mentioned
	skipped Reason // why Kind is empty
}

// Implied reports whether the server has not sent the entry, as for a unit above the base.
func (o *Object) Implied() bool { return !o.read }

// Listing collects the entries of an LDAP server. Unlike a file it is the whole directory, so a missing attribute is an empty one, and
// nobody can repair it, so texts are made valid and not refused.
type Listing struct {
	Accounts, Groups []*Object
	Units            []*Object // parents first
	Mark             event.DirectoryMark

	// Entries counts what the server has sent. Each entry is in Accounts, Groups or Units, or is counted in Skipped.
	// Accounts also has those without an address, because a pool may know them. Units also has implied ones.
	Entries int
	Skipped Tallies
	// Uncounted is a sentence for the report if only people, groups and units were read; otherwise it is empty. It is
	// set before End.
	Uncounted string
	// FilterDoubt says why the filter may include people whom it is meant to leave out, and what to do; empty if there
	// is no such doubt. With a doubt nobody may get an account, or be enabled again.
	FilterDoubt string
	// Filtered are the people whom the filter leaves out, with only DN, ID, Changed, Address and Addresses.
	Filtered []*Object

	o      Options
	entry  entry                // reused
	names  map[string]attribute // cache: attributes without values, by the server's spelling
	at     map[string]*Object   // by distinguished name as it is spelled
	normal map[string]*Object   // the entries by normal name; nil until one is not found as it is spelled
	units  []*Object            // entries that can be units
	placed map[*Object]bool     // those in Units
	gaps   map[gapSet][]*Object // accounts and groups by the decisive attributes that they lack

	primaryKeys map[*Object]primaryKey   // of groups
	primary     map[primaryKey][]*Object // accounts by their primary group
	logins      map[string][]*Object     // entries by uid
	lowerLogins map[string][]*Object     // the same by uid in lower case; nil until a memberUid is not found
	memberUIDs  map[*Object][]string     // of groups
	dynamic     []DynamicGroup
}

// NewListing returns an empty listing. Of the options it uses Now, AddressFrom, Base and Includes.
func NewListing(o Options) *Listing {
	return &Listing{
		o: o, names: map[string]attribute{}, at: map[string]*Object{}, placed: map[*Object]bool{},
		gaps: map[gapSet][]*Object{}, primaryKeys: map[*Object]primaryKey{}, primary: map[primaryKey][]*Object{},
		logins: map[string][]*Object{}, memberUIDs: map[*Object][]string{},
	}
}

// entryAttributes are the attributes that files and listings use, besides those of offWhen and for addresses.
var entryAttributes = []string{
	"objectclass", "objectguid", "entryuuid", "objectsid", originator, "samaccountname", "uid",
	"primarygroupid", "gidnumber", "member", "uniquemember", "memberuid", "memberurl",
	"description", "displayname", "cn", "gecos", "mail", "givenname", "sn", "company", "title",
}

// Attributes returns the attributes that the listing uses. Servers give operational ones only to those who name them.
func (l *Listing) Attributes() []string {
	all := slices.Concat(entryAttributes, l.o.addressFrom(), []string{"ipaUniqueID", "nsUniqueId"})
	all = slices.AppendSeq(all, maps.Keys(offWhen))
	all = slices.AppendSeq(all, maps.Keys(passwordTimes))
	for i := range all {
		all[i] = strings.ToLower(all[i])
	}
	slices.Sort(all)
	return append(slices.Compact(all), "modifyTimestamp")
}

// Value adds a value to the next entry.
func (l *Listing) Value(name, value string) {
	a, known := l.names[name]
	if !known {
		if a.name, a.option, _ = strings.Cut(strings.ToLower(name), ";"); len(l.names) < maxNames {
			l.names[name] = a
		}
	}
	a.value = value
	l.entry.attributes = append(l.entry.attributes, a)
}

// named returns the object with a distinguished name, whether its entry comes earlier, later or never.
func (l *Listing) named(name string) *Object {
	o := l.at[name]
	if o == nil {
		o = &Object{DN: name}
		l.at[name] = o
	}
	return o
}

// Entry ends an entry.
func (l *Listing) Entry(name string) error {
	e := &l.entry
	defer func() { e.attributes = e.attributes[:0] }()
	o := l.named(name)
	if o.read {
		return fmt.Errorf("the server has sent %q twice, so the directory has changed during the read", name)
	}
	o.read = true
	l.Entries++
	o.Kind, o.skipped = e.kind()
	if o.Kind == bulk.KindUser && l.o.Includes != nil && !l.o.Includes(name) {
		o.Kind, o.skipped = "", Filtered
		l.noteFiltered(o, e)
	}
	if o.Kind == bulk.KindUser || o.Kind == "" {
		for _, login := range e.all("uid") {
			if others := l.logins[login]; len(others) == 0 || others[len(others)-1] != o {
				l.logins[login] = append(others, o)
			}
		}
	}
	switch {
	case o.skipped.mayBeUnit():
		l.units = append(l.units, o)
		return nil
	case o.Kind == "":
		l.Skipped.Add(o.skipped, name)
		return nil
	}
	_, o.Name, _ = firstStep(name)
	o.ID, o.Fault = lastingID(e)
	if t, err := parseGeneralized(e.first("modifytimestamp")); err == nil {
		o.Changed = event.Time(t.UnixNano())
	}
	o.Email = valid(e.email(), plan.MaxNameBytes)
	switch o.Kind {
	case bulk.KindUser:
		l.account(o, e)
	case bulk.KindGroup:
		o.Description = valid(e.first("description"), plan.MaxTextBytes)
		l.noteMembers(o, e)
		l.noteGaps(o, e)
		l.Groups = append(l.Groups, o)
	default:
		o.Description = valid(e.first("description"), plan.MaxTextBytes)
		l.units = append(l.units, o)
	}
	return nil
}

func (l *Listing) account(o *Object, e *entry) {
	o.DisplayName, o.GivenName = valid(e.first("displayname"), plan.MaxNameBytes), valid(e.first("givenname"), plan.MaxNameBytes)
	o.Surname, o.Company = valid(e.first("sn"), plan.MaxNameBytes), valid(e.first("company"), plan.MaxNameBytes)
	o.Title = valid(e.first("title"), plan.MaxNameBytes)
	o.SID = ldapconn.SID([]byte(cmp.Or(e.first(originator), e.first("objectsid"))))
	if o.DisplayName == "" {
		o.DisplayName = valid(e.commonName(), plan.MaxNameBytes)
	}
	addresses, from := e.addresses(l.o.addressFrom())
	o.Address, o.AddressFrom = cmp.Or(addresses...), strings.ToLower(from)
	if len(addresses) > 1 {
		o.Addresses, o.Logins = addresses, slices.Concat(e.all("uid"), e.all("samaccountname"))
	}
	o.InOtherForest = e.standsIn() && e.first(originator) != e.first("objectsid")
	o.PasswordChanged = e.passwordChanged()
	on, _, err := e.enabled(l.o.now())
	err = cmp.Or(err, e.checkGroupNumbers())
	o.Off = !on || err != nil
	o.Login = LoginEnabled
	if o.Off || e.standsIn() {
		o.Login = e.loginState(l.o.now())
	}
	if err != nil {
		o.Fault = valid(err.Error(), plan.MaxNameBytes) + "; the account counts as disabled"
	}
	if sipaddr.Rest(o.Address) != "" {
		o.Doubt = noteCutAddress
	}
	if key, ok := e.primaryGroup(); ok {
		l.primary[key] = append(l.primary[key], o)
	}
	l.noteGaps(o, e)
	l.Accounts = append(l.Accounts, o)
}

// lastingID returns the id of an entry, or why it has none.
func lastingID(e *entry) (id, fault string) {
	id, err := guid(e)
	if id == "" && err == nil { // FreeIPA and 389, whose own form has four parts of eight digits
		if id = strings.ToLower(strings.ReplaceAll(cmp.Or(e.first("ipauniqueid"), e.first("nsuniqueid")), "-", "")); len(id) == 32 {
			id = id[:8] + "-" + id[8:12] + "-" + id[12:16] + "-" + id[16:20] + "-" + id[20:]
		}
	}
	if !event.IsGUID(id) {
		return "", "it has no lasting id in objectGUID or entryUUID, or the bind account may not read it"
	}
	return id, ""
}

// valid returns a text as one line of at most some bytes.
func valid(text string, limit int) string {
	text = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, text)
	return strings.TrimSpace(strings.ToValidUTF8(userinput.Trim(text[:min(len(text), limit)]), ""))
}

// firstStep returns type and value of the first part of a distinguished name, and the rest.
func firstStep(name string) (typ, value, rest string) {
	first := name
	for i := 0; i < len(name); i++ {
		if name[i] == '\\' {
			i++
		} else if name[i] == ',' {
			first, rest = name[:i], strings.TrimLeft(name[i+1:], " ")
			break
		}
	}
	typ, value, _ = strings.Cut(first, "=") // as it is, if it cannot be parsed
	if steps, err := dn.Parse(first); err == nil {
		value = steps[0].Value
	}
	return strings.ToLower(strings.TrimSpace(typ)), cmp.Or(valid(value, plan.MaxNameBytes), "?"), rest
}

// Normal returns a distinguished name in a form in which all its spellings are equal.
func Normal(name string) string {
	if steps, err := dn.Parse(name); err == nil {
		name = path(steps)
	}
	return event.FoldName(name)
}

// find returns the entry that a name means, or nil.
func (l *Listing) find(mentioned *Object) *Object {
	if mentioned.read && mentioned.skipped != ForeignMember {
		return mentioned
	}
	if l.normal == nil {
		l.normal = make(map[string]*Object, len(l.at))
		for _, o := range l.at {
			if o.read {
				l.normal[Normal(o.DN)] = o
			}
		}
		for _, o := range l.Accounts { // a member from another forest is CN=SID,CN=ForeignSecurityPrincipals
			l.normal[o.SID] = o
		}
	}
	found := l.normal[Normal(mentioned.DN)]
	if found != nil && found.skipped != ForeignMember {
		return found
	}
	if _, sid, _ := firstStep(mentioned.DN); strings.HasPrefix(sid, "S-1-") {
		return cmp.Or(l.normal[sid], found)
	}
	return found
}

// End links the objects, after the last entry.
func (l *Listing) End() {
	for _, g := range l.Groups {
		l.resolveMembers(g)
	}
	for _, o := range slices.Concat(l.Accounts, l.Groups) {
		_, _, parent := firstStep(o.DN)
		o.In = l.unit(parent, 0)
	}
	for _, o := range l.units { // other containers count only with somebody in them
		if typ, _, _ := firstStep(o.DN); typ == "ou" && o.Kind == bulk.KindUnit {
			l.unit(o.DN, 0)
		}
	}
	for _, o := range l.units {
		if !l.placed[o] {
			l.Skipped.Add(o.whyNoUnit(), o.DN)
		}
	}
	*l = Listing{
		Accounts: l.Accounts, Groups: l.Groups, Units: l.Units, Mark: l.Mark, Entries: l.Entries, Skipped: l.Skipped,
		Uncounted: l.Uncounted, FilterDoubt: l.FilterDoubt,
		Filtered: l.Filtered,
	}
}

// whyNoUnit returns why an entry that could be a unit is none.
func (o *Object) whyNoUnit() Reason {
	if typ, _, _ := firstStep(o.DN); typ == "dc" && o.Kind == bulk.KindUnit {
		return DomainRoot
	}
	if o.skipped == ClassesHidden {
		return Unreadable
	}
	return cmp.Or(o.skipped, EmptyContainer)
}

// maxSteps limits the parts of a distinguished name that are followed.
const maxSteps = 256

// unit returns the unit with a distinguished name, and adds it to Units with all that contain it. Those above the base were not read.
func (l *Listing) unit(name string, steps int) *Object {
	if o := l.at[name]; l.placed[o] {
		return o
	}
	typ, value, parent := firstStep(name)
	if name == "" || typ == "dc" || steps > maxSteps {
		return nil
	}
	o := l.named(name)
	if found := l.find(o); found != nil {
		o = found
	} else {
		l.normal[Normal(name)] = o
	}
	if o.read && o.Kind != bulk.KindUnit && !o.skipped.mayBeUnit() { // such as an account with entries below it
		return l.unit(parent, steps+1)
	}
	if !l.placed[o] {
		l.placed[o] = true
		o.Kind, o.Name, o.In = bulk.KindUnit, value, l.unit(parent, steps+1)
		l.Units = append(l.Units, o)
	}
	return o
}
