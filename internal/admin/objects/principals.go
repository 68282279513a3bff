package objects

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"parley/internal/front/access/apart"
	"parley/internal/text/addresslist"
	"parley/internal/text/sipaddr"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// ListChange changes a list like Microsoft's list parameters: Set replaces it, Add and Remove change it.
//
// A list of principals accepts addresses, names of users of the pool's domain and of groups, "group:NAME",
// "group:GUID", "ou:GUID", distinguished names of units and groups, "domain:NAME" for all users of a domain, and "*"
// for everyone.
type ListChange struct {
	Add    []string  `json:"add,omitempty" doc:"entries to add"`
	Remove []string  `json:"remove,omitempty" doc:"entries to remove"`
	Set    *[]string `json:"set,omitempty" doc:"replaces the list"`
}

// ApplyTo returns the changed list, sorted and without duplicates. read converts the entries.
func ApplyTo[T ~string](c *ListChange, old []T, read func(string) (T, error)) ([]T, error) {
	if c == nil {
		return old, nil
	}
	set := map[T]bool{}
	each := func(names []string, visit func(T)) error {
		for _, n := range namesIn(names, read) {
			v, err := read(n)
			if err != nil {
				return err
			}
			visit(v)
		}
		return nil
	}
	if c.Set == nil {
		for _, v := range old {
			set[v] = true
		}
	} else if err := each(*c.Set, func(v T) { set[v] = true }); err != nil {
		return nil, err
	}
	if err := each(c.Add, func(v T) { set[v] = true }); err != nil {
		return nil, err
	}
	if err := each(c.Remove, func(v T) { delete(set, v) }); err != nil {
		return nil, err
	}
	out := make([]T, 0, len(set))
	for v := range set {
		out = append(out, v)
	}
	slices.Sort(out)
	return out, nil
}

// principals applies a change to a list of principals. Removed ones need not exist any more.
func (c *ListChange) principals(s *chat.State, old []event.Principal) ([]event.Principal, error) {
	if c == nil {
		return old, nil
	}
	gone := map[string]bool{}
	for _, n := range c.Remove {
		gone[n] = true
	}
	return ApplyTo(c, old, func(name string) (event.Principal, error) {
		p := event.Principal(Lower(name))
		if gone[name] && slices.Contains(old, p) {
			return p, nil
		}
		return Principal(s, name)
	})
}

// Principal reads a principal. A single word is a user of the pool's domain, or otherwise a group.
func Principal(s *chat.State, name string) (event.Principal, error) {
	name = strings.TrimSpace(name)
	if kind, called, _ := strings.Cut(name, ":"); Lower(kind) == "group" && !event.IsGUID(Lower(called)) {
		if g := cmp.Or(s.Directory().GroupByName(name), s.Directory().GroupByName(strings.TrimSpace(called))); g != nil {
			return event.GroupPrincipal(g.ID), nil
		}
		return "", chat.Refuse(chat.CodeNotFound, "there is no group %q", strings.TrimSpace(called))
	}
	if !strings.ContainsAny(name, "@=:*") {
		user, err := Address(s, name)
		_, isUser := s.User(user)
		group := s.Directory().GroupByName(name)
		switch {
		case err != nil && group == nil && strings.Contains(name, " "):
			return "", chat.Refuse(chat.CodeInvalid, "there is no group %q, and a person is named by the address", name)
		case err != nil && group == nil:
			return "", err
		case isUser && group != nil:
			return "", chat.Refuse(chat.CodeInvalid, "%q can mean %s or group:%s; use one of these", name, user, group.ID).About(user)
		case isUser:
			return user, nil
		case group != nil:
			return event.GroupPrincipal(group.ID), nil
		}
		if isLogonName(user) {
			return "", NoUser(user)
		}
		return "", chat.Refuse(chat.CodeNotFound, "there is no user %s and no group %q", user, name).About(user)
	}
	if strings.Contains(name, "@") && !strings.Contains(name, "=") && !strings.HasPrefix(Lower(name), "ma-grp:") {
		if _, err := Address(s, name); err != nil {
			return "", err
		}
		name = unwrapped(s, name)
	}
	return s.ResolvePrincipal(name)
}

// NoUser returns the refusal of an address that has no account.
func NoUser(p event.Principal) *chat.Refusal {
	if !isLogonName(p) {
		return chat.Refuse(chat.CodeNotFound, "there is no user %s", p).About(p)
	}
	logon, _, _ := strings.Cut(p.Address(), "@")
	_, name, _ := strings.Cut(logon, `\`)
	const text = "there is no user %s: parley does not know Windows logon names; use the SIP address, which " +
		"`parley user get --filter %q` may find, or a group's name without its domain"
	return chat.Refuse(chat.CodeNotFound, text, logon, name).About(p)
}

// isLogonName reports whether Address has made a principal of a name such as CONTOSO\carol.
func isLogonName(p event.Principal) bool {
	name, _, _ := strings.Cut(p.Address(), "@")
	return strings.Contains(name, `\`)
}

// unwrapped returns the address in a text that somebody has pasted, or else the text.
func unwrapped(s *chat.State, text string) string {
	person, isWrapped := addresslist.Unwrap(text)
	if _, known := s.User(sipaddr.Principal(text)); !isWrapped || known || mayBeList(s, text, person) {
		return text
	}
	return person.Address
}

// setMail is Set for a mail address, which may be pasted.
func setMail(field, value *string) {
	if Set(field, value); value != nil {
		*field = addresslist.Bare(*field)
	}
}

// mayBeList tells "Traders, Ann <ann@example.com>" from the one person "Lee, Ann <ann@example.com>". If a list passed
// for a name, its first entries would be lost.
func mayBeList(s *chat.State, text string, person addresslist.Person) bool {
	parts := userinput.Split([]string{person.Name})
	if len(parts) < 2 || strings.HasPrefix(text, `"`) {
		return false
	}
	account, exists := s.User(event.UserPrincipal(person.Address))
	info := &account.Info
	own := event.NameWords(info.DisplayName + " " + info.Surname + " " + person.Address)
	isNotOwn := func(word string) bool { return !slices.Contains(own, word) }
	return slices.ContainsFunc(parts[:len(parts)-1], func(part string) bool {
		_, isUser := s.User(event.UserPrincipal(part + "@" + s.Domain()))
		isForeign := exists && slices.ContainsFunc(event.NameWords(part), isNotOwn)
		return isUser || isForeign || s.Directory().GroupByName(part) != nil
	})
}

// Address reads the address of an account, which need not exist. A name without "@" is in the pool's domain. The
// address may be pasted from a mail program, as in "Ann Lee <ann@example.com>".
func Address(s *chat.State, text string) (event.Principal, error) {
	name := unwrapped(s, strings.TrimSpace(text))
	if name != "" && !strings.Contains(name, "@") {
		name += "@" + s.Domain()
	}
	p := sipaddr.Principal(name)
	user, host, ok := strings.Cut(p.Address(), "@")
	if !ok || user == "" || host == "" || strings.ContainsAny(p.Address(), " \t\r\n<>\"*:;?") ||
		strings.Contains(host, "@") {
		return "", chat.Refuse(chat.CodeInvalid, "%q is not an address; write bob or bob@%s", text, s.Domain()).About(p)
	}
	if _, known := s.User(p); !known { // earlier versions stored decomposed letters unchanged
		if typed := event.Principal(norm.NFD.String(string(p))); typed != p {
			if _, known := s.User(typed); known {
				return typed, nil
			}
		}
	}
	return p, nil
}

// Author reads who wrote messages: what Address takes, or the id or display name of one person, who may have left.
func Author(s *chat.State, name string) (event.Principal, error) {
	if p := s.People().Name(event.UserID(Lower(name))); p != "" {
		return p, nil
	}
	p, err := Address(s, name)
	if _, known := s.User(p); known || strings.ContainsAny(name, "@:") {
		return p, err
	}
	found := peopleCalled(s, name)
	switch {
	case len(found) == 0 && strings.Contains(name, "="):
		return "", chat.Refuse(chat.CodeInvalid,
			"%q looks like a distinguished name: give a person's address, or a group as group:NAME", name)
	case len(found) == 0:
		return p, err
	case len(found) == 1:
		return found[0], nil
	}
	return "", chat.Refuse(chat.CodeInvalid, "%q can mean %q: use the address", name, found)
}

// peopleCalled returns the accounts with a display name, or else the removed ones.
func peopleCalled(s *chat.State, name string) []event.Principal {
	var found []event.Principal
	for u := range s.Users() {
		if want := plainName(name); want != "" && plainName(u.Info.DisplayName) == want {
			found = append(found, u.URI)
		}
	}
	if want := plainName(name); want != "" && len(found) == 0 {
		for o := range s.People().Former() {
			if plainName(o.Name) == want && !slices.Contains(found, s.People().Name(o.ID)) {
				found = append(found, s.People().Name(o.ID))
			}
		}
	}
	return found
}

func plainName(name string) string { return strings.Join(strings.Fields(event.FoldName(name)), " ") }

// Authors is Author for a list that was split at commas, which has also split a display name such as "Thomas, Martin".
func Authors(s *chat.State, names []string) (out []event.Principal, err error) {
	names = userinput.SplitAddresses(names)
	withComma := map[string]bool{}
	if len(names) > 1 {
		for u := range s.Users() {
			if strings.Contains(u.Info.DisplayName, ",") {
				withComma[plainName(u.Info.DisplayName)] = true
			}
		}
	}
	account := func(name string) bool {
		p, _ := Address(s, name)
		_, ok := s.User(p)
		return ok
	}
	for i := 0; i < len(names); i++ {
		name := names[i]
		if i+1 < len(names) && !strings.Contains(name, "@") && strings.Contains(names[i+1], "<") {
			if joined := name + ", " + names[i+1]; unwrapped(s, joined) != joined {
				name, i = joined, i+1
			}
		}
		if i+1 < len(names) && withComma[plainName(name+", "+names[i+1])] {
			if i++; account(name) && account(names[i]) {
				return nil, chat.Refuse(chat.CodeInvalid, "%q can mean one person or two: use whole addresses", name+", "+names[i])
			}
			name += ", " + names[i]
		}
		p, err := Author(s, name)
		if err != nil {
			return nil, err
		}
		out = append(out, p)
	}
	return out, nil
}

// Known returns which of some names is meant: the same one, or else the only one that differs in nothing but capital letters. It
// returns the name itself if there is none.
func Known[T ~string](name T, all iter.Seq[T]) T {
	var found []T
	for n := range all {
		if n == name {
			return name
		}
		if event.FoldName(string(n)) == event.FoldName(string(name)) && !slices.Contains(found, n) {
			found = append(found, n)
		}
	}
	if len(found) == 1 {
		return found[0]
	}
	return name
}

// Lower returns the form in which words are compared.
func Lower(s string) string { return strings.ToLower(strings.TrimSpace(s)) }

// Who is a principal in a list: a string, or an object with details.
type Who struct {
	event.Principal
	object *WhoObject
}

// WhoObject has the details of a principal.
type WhoObject struct {
	Principal         event.Principal `json:"principal"`
	Kind              string          `json:"kind" doc:"user, group, unit, domain or everyone"`
	Name              string          `json:"name" doc:"display name of a user, name of a group or unit"`
	DistinguishedName string          `json:"distinguished_name" doc:"empty: none"`
	Exists            bool            `json:"exists" doc:"false: it no longer exists in the directory"`

	Guest bool `json:"guest,omitempty" doc:"it is a guest's account"`

	Disabled bool `json:"disabled,omitempty" doc:"it is a disabled account"`
}

// MarshalJSON writes a string or an object.
func (p Who) MarshalJSON() ([]byte, error) {
	if p.object != nil {
		return json.Marshal(p.object)
	}
	return json.Marshal(p.Principal)
}

// UnmarshalJSON reads a string or an object.
func (p *Who) UnmarshalJSON(b []byte) error {
	if len(b) > 0 && b[0] == '{' {
		p.object = new(WhoObject)
		err := json.Unmarshal(b, p.object)
		p.Principal = p.object.Principal
		return err
	}
	return json.Unmarshal(b, &p.Principal)
}

// String returns the principal.
func (p Who) String() string { return string(p.Principal) }

// View says how objects are shown.
type View struct {
	State    *chat.State
	Objects  bool // principals as objects
	Now      event.Time
	ListSize int          // of each list of principals at most; 0: no limit
	Viewer   apart.Viewer // totals leave out the rooms that are hidden from it

	census *census
}

// list converts a list of principals; it is never null.
func (v View) list(ps []event.Principal) []Who {
	if v.ListSize > 0 {
		ps = ps[:min(len(ps), v.ListSize)]
	}
	out := make([]Who, 0, len(ps))
	for _, p := range ps {
		w := Who{Principal: p}
		if v.Objects {
			o := WhoIs(v.State, p)
			w.object = &o
		}
		out = append(out, w)
	}
	return out
}

// WhoIs returns the details of a principal.
func WhoIs(s *chat.State, p event.Principal) WhoObject {
	o := WhoObject{Principal: p, Kind: "user", Exists: s.Directory().Exists(p), DistinguishedName: s.DistinguishedName(p)}
	o.Guest = s.IsGuest(p)
	if id, ok := p.Group(); ok {
		o.Kind = "group"
		if g := s.Directory().Group(id); g != nil {
			o.Name = g.Info.Name
		}
		return o
	}
	if id, ok := p.Unit(); ok {
		o.Kind = "unit"
		if u := s.Directory().Unit(id); u != nil {
			o.Name = u.Info.Name
		}
		return o
	}
	switch _, domain := p.Domain(); {
	case domain:
		o.Kind = "domain"
	case directory.IsCollective(p):
		o.Kind = "everyone"
	default:
		if u, ok := s.User(p); ok {
			o.Name, o.Disabled = u.Info.DisplayName, !u.Info.Enabled
		}
	}
	return o
}
