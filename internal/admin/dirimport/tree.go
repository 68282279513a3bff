package dirimport

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/directory/plan"
)

// seen says what the other directory has at a distinguished name.
type seen uint8

const (
	unitHere seen = iota + 1
	somebody
	passedOver
)

// tree keeps what is only known at the end of the file: the units, the ignored entries, and the members of primary groups.
type tree struct {
	seed    maphash.Seed
	at      map[uint64]seen   // key: hash of a distinguished name
	places  map[string]uint32 // units that have accounts or groups in them, with the first line that names each
	units   []*pending
	groups  []*pending
	ranged  map[uint64]*pending  // groups whose members are divided into ranges
	primary map[primary][]string // addresses by their primary group
	logins  map[string][]string  // addresses by uid

	domains     map[string]bool   // those of the file's entries, in lower case
	firstDomain string            // that of the first entry
	otherDomain map[uint64]string // that of an entry, unless it is the first

	skipped       map[uint64]Reason // why the entries are ignored that are passedOver in at
	skippedLogins map[string]Reason // the same by uid

	withOwnLogin map[event.Principal]bool // accounts whose uid no other has; nil until it is needed
	lowerLogins  map[string][]string      // logins by uid in lower case; nil until it is needed
}

// pending is a row that waits for the end of the file.
type pending struct {
	row   chat.ImportRow
	steps []dn.RDN
	key   *primary // nil: it is nobody's primary group
	parts [][2]int // the ranges of members that were read; the last one ends with -1

	onlyPOSIX  bool // posixGroup is its only class of groups
	memberUIDs []string
	memberURL  string // one that the server has not expanded
}

// primary identifies a group as the accounts of its domain do that have it as their primary group.
type primary struct {
	domain string
	primaryKey
}

func newTree() *tree {
	return &tree{
		seed: maphash.MakeSeed(), at: map[uint64]seen{}, places: map[string]uint32{}, ranged: map[uint64]*pending{},
		primary: map[primary][]string{}, logins: map[string][]string{},
		domains: map[string]bool{}, otherDomain: map[uint64]string{},
		skipped: map[uint64]Reason{}, skippedLogins: map[string]Reason{},
	}
}

// key returns the hash of a distinguished name in the form for comparison.
func (t *tree) key(steps []dn.RDN) uint64 {
	var h maphash.Hash
	h.SetSeed(t.seed)
	for _, s := range steps {
		h.WriteString(event.FoldName(s.Value)) //nolint:errcheck // never fails
		h.WriteByte(0)                         //nolint:errcheck // never fails
	}
	return h.Sum64()
}

func (t *tree) see(steps []dn.RDN, what seen) { t.at[t.key(steps)] = what }

// seeDomain records the DC= parts of an entry.
func (t *tree) seeDomain(e *entry) {
	domain := strings.ToLower(e.domain)
	if len(t.domains) == 0 {
		t.firstDomain = domain
	}
	t.domains[domain] = true
	if domain != t.firstDomain {
		t.otherDomain[t.key(e.steps)] = domain
	}
}

// isForeign reports whether a member's DC= parts are not those of the file's entry with that name. If the file has no
// such entry, any of its domains fits. The pool ignores these parts, so it would take a namesake for a foreign member.
func (t *tree) isForeign(member string) bool {
	steps, domain, err := dn.Split(member)
	if err != nil || domain == "" || !strings.Contains(member, "=") {
		return false
	}
	domain = strings.ToLower(domain)
	switch key := t.key(steps); t.at[key] {
	case passedOver: // it is skipped anyway
		return false
	case somebody:
		own := cmp.Or(t.otherDomain[key], t.firstDomain)
		return own != "" && own != domain
	}
	return !t.domains[domain] && !t.domains[""]
}

// skip records an entry that is ignored.
func (t *tree) skip(e *entry, why Reason) {
	t.see(e.steps, passedOver)
	t.skipped[t.key(e.steps)] = why
	for _, login := range e.all("uid") {
		t.skippedLogins[login] = why
	}
}

// live records that the unit of a row has an account or group in it.
func (t *tree) live(row *chat.ImportRow) {
	if _, ok := t.places[row.Unit]; !ok && row.Unit != "" {
		t.places[row.Unit] = row.Line
	}
}

func (t *tree) unit(row chat.ImportRow, e *entry) {
	t.see(e.steps, unitHere)
	t.units = append(t.units, &pending{row: row, steps: e.steps})
}

func (t *tree) user(row *chat.ImportRow, e *entry) {
	t.see(e.steps, somebody)
	t.live(row)
	if key, ok := e.primaryGroup(); ok {
		k := primary{e.domain, key}
		t.primary[k] = append(t.primary[k], row.Address)
	}
	for _, login := range e.all("uid") {
		if others := t.logins[login]; len(others) == 0 || others[len(others)-1] != row.Address {
			t.logins[login] = append(others, row.Address)
		}
	}
}

// group keeps the row of a group. merged reports whether the entry only continues the members of an earlier one.
func (t *tree) group(row chat.ImportRow, e *entry) (merged bool, _ error) {
	h := &pending{row: row, steps: e.steps, memberUIDs: e.all("memberuid"), onlyPOSIX: !e.is(groupClasses...)}
	if key, ok := e.asPrimaryGroup(); ok {
		h.key = &primary{e.domain, key}
	}
	if !e.has("member") { // where OpenLDAP's dynlist puts the members
		h.memberURL = e.first("memberurl")
	}
	if !e.partial && h.memberURL == "" || h.memberUIDs != nil {
		h.row.Has |= bulk.HasMembers
	}
	for _, a := range e.attributes {
		if a.name != "member" && a.name != "uniquemember" {
			continue
		}
		h.row.Has |= bulk.HasMembers
		if part, ok := strings.CutPrefix(a.option, "range="); ok {
			from, to, err := parseRange(part)
			if err != nil {
				return false, err
			}
			if r := [2]int{from, to}; !slices.Contains(h.parts, r) {
				h.parts = append(h.parts, r)
			}
		}
		if a.value != "" {
			h.row.Members = append(h.row.Members, a.memberName())
		}
	}
	key := t.key(e.steps)
	if first := t.ranged[key]; first != nil && h.parts != nil {
		first.row.Members, first.parts = append(first.row.Members, h.row.Members...), append(first.parts, h.parts...)
		return true, nil
	}
	if h.parts != nil {
		t.ranged[key] = h
	}
	t.at[key] = somebody
	t.live(&h.row)
	t.groups = append(t.groups, h)
	return false, nil
}

// parseRange parses FIRST-LAST; the last range of an attribute ends with *.
func parseRange(part string) (from, to int, err error) {
	first, last, _ := strings.Cut(part, "-")
	if from, err = strconv.Atoi(first); err == nil && last != "*" {
		to, err = strconv.Atoi(last)
	} else {
		to = -1
	}
	if err != nil {
		return 0, 0, fmt.Errorf("the range %q of members is not FIRST-LAST", part)
	}
	return from, to, nil
}

// missing returns the index of the first missing member if the ranges have a gap, or -1.
func (h *pending) missing() int {
	slices.SortFunc(h.parts, func(a, b [2]int) int { return a[0] - b[0] })
	next := 0
	for _, p := range h.parts {
		switch {
		case p[0] > next:
			return next
		case p[1] < 0:
			return -1
		}
		next = max(next, p[1]+1)
	}
	return next
}

// rid returns the last number of the SID of a group, or 0 if the entry does not have it.
func rid(e *entry) uint32 {
	if n, err := strconv.ParseUint(e.first("primarygrouptoken"), 10, 32); err == nil {
		return uint32(n)
	}
	sid := e.first("objectsid")
	if strings.HasPrefix(sid, "S-1-") {
		n, _ := strconv.ParseUint(sid[strings.LastIndexByte(sid, '-')+1:], 10, 32) // 0 if it is not a number
		return uint32(n)
	}
	if len(sid) < 12 || len(sid) != 8+4*int(sid[1]) {
		return 0
	}
	return binary.LittleEndian.Uint32([]byte(sid[len(sid)-4:]))
}

// finish yields the rows that were kept.
func (in *reading) finish() bool {
	t := in.tree
	if len(in.o.AddressFrom) > 0 && in.accounts == 0 && in.addressless > 0 {
		in.yield(chat.ImportRow{}, fmt.Errorf("none of the %d people has an address in %s; check --address-from",
			in.addressless, strings.Join(in.o.AddressFrom, ", ")))
		return false
	}
	if err := in.skipPOSIXTwins(); err != nil {
		in.yield(chat.ImportRow{}, err)
		return false
	}
	for _, h := range t.groups {
		if !in.giveGroup(h) {
			return false
		}
	}
	lived := t.lived()
	for _, h := range t.units {
		_, home := lived[t.key(h.steps)]
		switch {
		case t.insideSomebody(h.steps):
			in.skip(h.row.Line, "a container inside an account or a computer")
			continue
		case h.steps[0].Type != "ou" && !home:
			in.skip(h.row.Line, string(EmptyContainer))
			continue
		}
		t.live(&h.row)
		if !in.give(h.row, nil) {
			return false
		}
	}
	return in.giveImplied()
}

func (in *reading) giveGroup(h *pending) bool {
	t, row := in.tree, h.row
	if from := h.missing(); h.parts != nil && from >= 0 {
		return in.give(row, &RowError{row.Line, fmt.Errorf("the list of members is incomplete: those from %d on are missing; also search for member;range=%[1]d-*, and add the result to the file", from)})
	}
	if i := slices.IndexFunc(row.Members, t.isForeign); i >= 0 && !in.o.Lenient {
		return in.give(row, &RowError{row.Line, fmt.Errorf("the member %q is in another domain; add its entry to the "+
			"file, or leave it out of the group with --lenient", row.Members[i])})
	}
	if h.memberURL != "" {
		in.note(row.Line, noteMemberURL, h.memberURL)
	}
	members := in.listedMembers(h)
	byLogin, complete := in.membersByLogin(h)
	members = append(members, byLogin...)
	lacksPeople := !complete || in.accounts == 0 && (h.onlyPOSIX || h.key != nil && !h.key.rid)
	if lacksPeople && len(row.Members) == 0 { // a list of distinguished names is taken as the whole list
		undecided, err := in.undecidedMembers(h)
		if err != nil {
			in.yield(chat.ImportRow{}, err)
			return false
		}
		members = append(members, undecided...)
	}
	listed := len(members)
	if h.key != nil {
		members = append(members, t.primary[*h.key]...)
	}
	if row.Has&bulk.HasMembers != 0 && len(members) > plan.MaxMembers && listed <= plan.MaxMembers {
		what := fmt.Sprintf("the members of a group do not change, because with the accounts that have it as primary "+
			"group they are more than the maximum of %d", plan.MaxMembers)
		in.note(row.Line, what, row.Name)
		members, row.Has = nil, row.Has&^bulk.HasMembers
	}
	if row.Members = members; row.Has&bulk.HasMembers == 0 {
		row.Members = nil
	}
	return in.give(row, nil)
}

// listedMembers returns the members that a group lists by name, without those that are skipped.
func (in *reading) listedMembers(h *pending) []string {
	t, line := in.tree, h.row.Line
	members := h.row.Members[:0:0]
	for _, member := range h.row.Members {
		if t.isForeign(member) {
			in.note(line, noteMember+"in another domain", member)
			continue
		}
		if steps, _, err := dn.Split(member); err == nil && strings.Contains(member, "=") {
			key := t.key(steps)
			if t.at[key] == passedOver {
				in.note(line, noteMember+string(t.skipped[key]), member)
				continue
			}
			if t.at[key] == 0 && in.o.Lenient {
				in.note(line, noteNotInFile, member)
			}
		}
		members = append(members, member)
	}
	return members
}

// lived returns all units that have accounts or groups in them, at any depth.
func (t *tree) lived() map[uint64]bool {
	out := map[uint64]bool{}
	for place := range t.places {
		steps, _, err := dn.Split(place)
		for ; err == nil && len(steps) > 0; steps = steps[1:] {
			out[t.key(steps)] = true
		}
	}
	return out
}

func (t *tree) insideSomebody(steps []dn.RDN) bool {
	for up := steps[1:]; len(up) > 0; up = up[1:] {
		key := t.key(up)
		if t.at[key] == somebody || t.at[key] == passedOver && !t.skipped[key].mayBeUnit() {
			return true
		}
	}
	return false
}

// giveImplied yields units that are used by other rows but are not in the file: a search for users finds no units.
func (in *reading) giveImplied() bool {
	t := in.tree
	places := make([]string, 0, len(t.places))
	for p := range t.places {
		places = append(places, p)
	}
	slices.SortFunc(places, func(a, b string) int { return int(t.places[a]) - int(t.places[b]) })
	for _, at := range places {
		steps, _, err := dn.Split(at)
		for ; err == nil && len(steps) > 0; steps = steps[1:] {
			if k := t.key(steps); t.at[k] != unitHere {
				t.at[k] = unitHere
				in.implied++
				row := chat.ImportRow{Line: t.places[at], Kind: bulk.KindUnit}
				if place(&row, steps); !in.give(row, nil) {
					return false
				}
			}
		}
	}
	return true
}
