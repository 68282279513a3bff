package mgc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/lync"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/policy"
)

const rootID = 1

// "private" is the room that others cannot see, and "scope" the one that they can see but not enter.
var (
	privacies = map[int64]event.Privacy{2: event.PrivacySecret, 3: event.PrivacyClosed, 6: event.PrivacyOpen}
	behaviors = map[int64]event.RoomType{4: event.RoomNormal, 5: event.RoomAuditorium}
	enumNames = map[int64]string{2: "private", 3: "scope", 4: "normal", 5: "auditorium", 6: "open"}
)

// The lists of a node: the four values of rtypeDesc, and the two of scopeIsDenied.
const (
	listMembers    = "member"
	listManagers   = "manager"
	listPresenters = "voiced"
	listCreators   = "creator"
	listAllowed    = "allowed"
	listDenied     = "denied"
)

// node is a row of tblNode: a category or a room.
type node struct {
	id, parentID             int64
	guid, name, description  string
	isCategory               bool
	invite, logged, filePost *bool
	room                     exportformat.Room
	lists                    map[string][]int64 // of prinID

	parent *node
	rooms  []*node
}

type tree struct {
	w        *convert.Writer
	dir      *directory
	all      []*node // by id
	byID     map[int64]*node
	addIns   map[string]bool
	meanings map[*principal]meaning
}

func readTree(d *dump, dir *directory) (*tree, error) {
	t := &tree{w: d.w, dir: dir, byID: map[int64]*node{}, addIns: map[string]bool{}, meanings: map[*principal]meaning{}}
	roleNames := map[int64]string{}
	for _, step := range []struct {
		table
		visit func(*row) error
	}{
		{tblEnumValue, checkEnum},
		{tblAddIn, t.addIn},
		{tblNode, t.node},
		{tblRoleType, func(r *row) error {
			name := strings.ToLower(r.value("rtypeDesc"))
			if slices.Contains([]string{listMembers, listManagers, listPresenters, listCreators}, name) {
				roleNames[r.number("rtypeID")] = name
			}
			return nil
		}},
		{tblRole, func(r *row) error {
			t.role(r.number("prinRoleNodeID"), r.number("prinRolePrinID"), roleNames[r.number("prinRoleTypeID")], r.line)
			return nil
		}},
		{tblScope, t.scope},
	} {
		if err := d.each(step.table, step.visit); err != nil {
			return nil, err
		}
	}
	dir.gather()
	return t, t.link()
}

func checkEnum(r *row) error {
	if want, ok := enumNames[r.number("valueID")]; ok && !strings.HasPrefix(strings.ToLower(r.value("attributeValue")), want) {
		r.fail("attributeValue", "Microsoft documents %q for this valueID; who may see and enter the rooms of this database is not known", want)
	}
	return nil
}

func (t *tree) addIn(r *row) error {
	a := exportformat.AddIn{ID: event.AddInID(r.guid("siopID")), Name: r.text("siopName"), URL: r.value("siopUrl")}
	t.w.Found(nounAddIn, 1)
	if t.addIns[string(a.ID)] {
		return errTwice
	}
	if policy.CheckURL("", a.URL) != nil || len(a.URL) > 255 {
		t.w.LeftOut(nounAddIn, "its URL is not that of a web page", a.Name)
		return nil
	}
	t.addIns[string(a.ID)] = true
	t.w.AddIn(a)
	t.w.Imported(nounAddIn, 1)
	return nil
}

func (t *tree) node(r *row) error {
	n := &node{id: r.number("nodeID"), parentID: r.numberOr("parentID", rootID), guid: r.guid("nodeGuid"), name: r.text("nodeName"), description: r.value("nodeDesc"),
		isCategory: r.bit("nodeType"), invite: r.bitOrNull("invite"), logged: r.bitOrNull("logged"), filePost: r.bitOrNull("filePost"), lists: map[string][]int64{}}
	if t.byID[n.id] != nil {
		return errTwice
	}
	t.byID[n.id] = n
	if n.isCategory {
		t.w.Found(exportformat.RowCategory, 1)
		return nil
	}
	t.w.Found(exportformat.RowRoom, 1)
	n.room = exportformat.Room{ID: event.RoomID(n.guid), Name: n.name, Description: n.description, Disabled: r.bit("disabled"),
		Type: behaviors[r.number("behavior")], Privacy: privacies[r.number("visibility")]}
	if n.room.Type == "" {
		n.room.Type = event.RoomAuditorium
		t.w.Changed("room", "its behavior is not documented; it is an auditorium", n.name)
	}
	if n.room.Privacy == "" {
		n.room.Privacy = event.PrivacySecret
		t.w.Changed("room", "its visibility is not documented; it is secret", n.name)
	}
	if n.invite != nil && !*n.invite {
		n.room.Invitations = event.InvitationsFalse
	}
	if r.value("siopID") != "" {
		if id := r.guid("siopID"); t.addIns[id] {
			n.room.AddIn = id
		} else {
			t.w.Changed("room", "its add-in is missing or left out", n.name)
		}
	}
	if p := t.dir.byID[r.numberOr("nodeAddedBy", 0)]; p != nil {
		n.room.CreatedBy = p.address
	}
	if at, ok := lync.Time(r.numberOr("nodeAddedOn", 0)); ok {
		n.room.CreatedAt = convert.Time(at)
	}
	return nil
}

func (t *tree) role(nodeID, who int64, list string, line int) {
	t.w.Found(nounRole, 1)
	n, why := t.byID[nodeID], ""
	switch {
	case n == nil:
		why = "its room or category is not in tblNode"
	case list == "":
		why = "its type is none of Member, Manager, Voiced and Creator"
	case n.isCategory != (list == listCreators):
		why = "a creator of a room, or another role in a category"
	case list == listPresenters && n.room.Type != event.RoomAuditorium:
		why = "a presenter in a room that is no auditorium"
	default:
		t.enter(n, list, who)
		return
	}
	t.w.LeftOut(nounRole, why, fmt.Sprintf("%s.csv line %d", tblRole.name, line))
}

func (t *tree) scope(r *row) error {
	n, who, denied := t.byID[r.number("scopeNodeID")], r.number("scopePrinID"), r.bit("scopeIsDenied")
	if denied {
		t.w.Found(nounDenied, 1)
	} else {
		t.w.Found(nounAllowed, 1)
	}
	switch {
	case n == nil && denied:
		r.fail("scopeNodeID", "tblNode has no such category, so this denial cannot be resolved")
	case n == nil:
		t.w.LeftOut("allowed member", "its category is not in tblNode", fmt.Sprintf("%s.csv line %d", tblScope.name, r.line))
	case !n.isCategory:
		r.fail("scopeNodeID", "room %q has a scope of its own; %s", n.name, before2013)
	case denied:
		t.enter(n, listDenied, who)
	default:
		t.enter(n, listAllowed, who)
	}
	return nil
}

const before2013 = "this is a database of Group Chat 2010, which must be migrated to Persistent Chat first"

func (t *tree) enter(n *node, list string, who int64) {
	n.lists[list] = append(n.lists[list], who)
	if p := t.dir.byID[who]; p != nil {
		p.named = true
	}
}

// link checks that rooms are in categories, and those in the root.
func (t *tree) link() error {
	t.all = slices.SortedFunc(maps.Values(t.byID), func(a, b *node) int { return cmp.Compare(a.id, b.id) })
	guids := map[string]bool{}
	for _, n := range t.all {
		switch n.parent = t.byID[n.parentID]; {
		case guids[n.guid]:
			return fmt.Errorf("%s.csv: two rows have the nodeGuid %s", tblNode.name, n.guid)
		case n.isCategory && n.parentID != rootID:
			return fmt.Errorf("%s.csv: category %q is inside another one; %s", tblNode.name, n.name, before2013)
		case n.isCategory:
		case n.parent == nil || !n.parent.isCategory:
			return fmt.Errorf("%s.csv: the parentID %d of room %q is not a category", tblNode.name, n.parentID, n.name)
		default:
			n.parent.rooms = append(n.parent.rooms, n)
		}
		guids[n.guid] = true
	}
	return nil
}

// setting returns a switch of a category. Null means that of the root, and otherwise none.
func (n *node) setting(of func(*node) *bool, none bool) bool {
	for _, n := range []*node{n, n.parent} {
		if n != nil && of(n) != nil {
			return *of(n)
		}
	}
	return none
}

func (n *node) keepsHistory() bool { return n.setting(func(n *node) *bool { return n.logged }, true) }

// meaning resolves a principal once.
func (t *tree) meaning(id int64) (label string, m meaning) {
	p := t.dir.byID[id]
	if p == nil {
		return fmt.Sprint("prinID ", id), meaning{inexact: "not in tblPrincipal"}
	}
	m, ok := t.meanings[p]
	if !ok {
		m = t.dir.resolve(p)
		t.meanings[p] = m
	}
	return p.label, m
}

// granted returns a list that gives rights, without what cannot be resolved.
func (t *tree) granted(n *node, list, what string) (out []event.Principal) {
	for _, id := range n.lists[list] {
		label, m := t.meaning(id)
		if len(m.as) == 0 {
			t.w.LeftOut(what, m.inexact, fmt.Sprintf("%s in %q", label, n.name))
			continue
		}
		out = append(out, m.as...)
		t.w.Imported(what, 1)
		if m.inexact != "" {
			t.w.Changed(what, m.inexact, fmt.Sprintf("%s in %q", label, n.name))
		}
	}
	return out
}

// denied returns whom a category or the root denies, and the entries that cannot be resolved exactly.
func (t *tree) denied(n *node) (out []event.Principal, unresolved []string) {
	ids := n.lists[listDenied]
	if n.parent != nil && n.parent != n {
		ids = slices.Concat(ids, n.parent.lists[listDenied])
	}
	for _, id := range ids {
		label, m := t.meaning(id)
		if out = append(out, m.as...); m.inexact != "" {
			why, _, _ := strings.Cut(m.inexact, ";")
			unresolved = append(unresolved, fmt.Sprintf("category %q denies %s: %s", n.name, label, why))
		}
	}
	return out, unresolved
}

// inDomains returns the groups and units that have roles in a category only because it allows their domain. In a pool a domain
// has only accounts, so the category must name them. That lets nobody in who is not in such a domain.
func (t *tree) inDomains(c *node) (out []event.Principal) {
	var domains []*principal
	for _, id := range c.lists[listAllowed] {
		if p := t.dir.byID[id]; p != nil && p.kind == typeDomain && p.state != stateDeleted {
			domains = append(domains, p)
		}
	}
	outside := func(account *principal) bool {
		return !slices.ContainsFunc(domains, func(d *principal) bool { return d.contains(account) })
	}
	ids := slices.Clone(c.lists[listCreators])
	for _, r := range c.rooms {
		ids = append(append(append(ids, r.lists[listMembers]...), r.lists[listManagers]...), r.lists[listPresenters]...)
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		p := t.dir.byID[id]
		if p == nil || p.kind != typeGroup && p.kind != typeFolder || slices.Contains(c.lists[listAllowed], id) ||
			!slices.ContainsFunc(domains, func(d *principal) bool { return d.domain == p.domain || slices.Contains(p.in, d) }) || slices.ContainsFunc(p.members, outside) {
			continue
		}
		if label, m := t.meaning(id); len(m.as) > 0 {
			out = append(out, m.as...)
			t.w.Changed("allowed member", "added: a group or unit of an allowed domain that has a role", fmt.Sprintf("%s in %q", label, c.name))
		}
	}
	return out
}

const maxUnresolved = 20 // in an error

// write writes the categories and rooms. It fails if a denial would be lost.
func (t *tree) write() error {
	var unresolved []string
	for _, n := range t.all {
		if !n.isCategory {
			continue
		}
		if n.id == rootID && len(n.rooms) == 0 {
			t.accountForRoot(n)
			continue
		}
		t.w.Imported(exportformat.RowCategory, 1)
		t.w.Imported(nounDenied, len(n.lists[listDenied])) // otherwise the conversion fails
		denied, bad := t.denied(n)
		unresolved = append(unresolved, bad...)
		allowed := append(t.granted(n, listAllowed, "allowed member"), t.inDomains(n)...)
		if len(allowed) > chat.MaxPrincipals || len(denied) > chat.MaxPrincipals {
			return fmt.Errorf("category %q allows or denies more than %d principals; use groups", n.name, chat.MaxPrincipals)
		}
		t.w.Category(exportformat.Category{ID: event.CategoryID(n.guid), Name: n.name, Description: n.description, Allowed: allowed, Denied: denied,
			Creators: t.granted(n, listCreators, "role"), ChatHistory: n.keepsHistory(),
			Invitations: n.setting(func(n *node) *bool { return n.invite }, false), FileUpload: n.setting(func(n *node) *bool { return n.filePost }, false)})
	}
	if n := len(unresolved); n > 0 {
		return fmt.Errorf("%d entries of deny lists cannot be resolved, and without them people would get in who are kept out: %s. "+
			"Remove or replace them with Set-CsPersistentChatCategory -DeniedMembers, and dump again", n, strings.Join(unresolved[:min(n, maxUnresolved)], "; "))
	}
	for _, n := range t.all {
		if r := n.room; !n.isCategory {
			r.Category = event.CategoryID(n.parent.guid)
			r.Members, r.Managers, r.Presenters = t.granted(n, listMembers, "role"), t.granted(n, listManagers, "role"), t.granted(n, listPresenters, "role")
			t.w.Room(r)
			t.w.Imported(exportformat.RowRoom, 1)
		}
	}
	return nil
}
