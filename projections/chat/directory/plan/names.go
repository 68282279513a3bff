package plan

import (
	"strings"

	"parley/internal/text/sipaddr"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/dn"
)

// Finder finds objects by name: a Directory or a Plan.
type Finder interface {
	directory.Lookup
	GroupByName(name string) *directory.Group
	UnitByName(parent event.UnitID, name string) *directory.Unit
	EntryByName(unit event.UnitID, name string) event.Principal
}

// unitAt follows components from the top and returns the unit; "" is the top itself. Containers of other directories
// ("CN=Users") count as units, so the types of the components are ignored.
func unitAt(f Finder, steps []dn.RDN) (event.UnitID, bool) {
	var at event.UnitID
	for i := len(steps) - 1; i >= 0; i-- {
		u := f.UnitByName(at, steps[i].Value)
		if u == nil {
			return "", false
		}
		at = u.ID
	}
	return at, true
}

// Place finds a unit by distinguished name or "ou:GUID"; "" is the top.
func Place(f Finder, text string) (event.UnitID, *Fault) {
	text = strings.TrimSpace(text)
	if id, ok := event.Principal(strings.ToLower(text)).Unit(); ok {
		if f.Unit(id) == nil {
			return "", Refuse(NotFound, "D3", event.UnitPrincipal(id), "there is no unit with the id %s", id)
		}
		return id, nil
	}
	steps, _, err := dn.Split(text)
	if err != nil {
		return "", Refuse(Invalid, "D1", "", "%v", err)
	}
	id, ok := unitAt(f, steps)
	if !ok {
		return "", Refuse(NotFound, "D3", "", "there is no unit %q", text)
	}
	return id, nil
}

// Entry reads the name of an object that is made or renamed. A distinguished name that begins with typ, such as OU=Ulm,OU=Europe, also
// names the unit that the object shall be in. placed reports whether it does.
func Entry(f Finder, typ, text string) (name string, in event.UnitID, placed bool, _ *Fault) {
	if t, _, ok := strings.Cut(text, "="); !ok || !strings.EqualFold(strings.TrimSpace(t), typ) {
		return text, "", false, nil
	}
	steps, domain, err := dn.Split(text)
	if err != nil {
		return "", "", false, Refuse(Invalid, "D1", "", "%v", err)
	}
	in, ok := unitAt(f, steps[1:])
	if !ok {
		return "", "", false, Refuse(NotFound, "D3", "", "the parent unit of %q does not exist", text)
	}
	return steps[0].Value, in, len(steps) > 1 || domain != "", nil
}

// Resolve finds a principal by one of these: "*", "domain:NAME", "group:GUID", "ou:GUID", the wire format
// "ma-grp:GUID@u.g", a SIP address, the distinguished name of a unit, group or account (with DC components only: the
// domain), or the name of a group.
//
// Rule D3: Every principal in a request must exist, including those that get a role in a room or are listed in a
// category.
func Resolve(f Finder, text string) (event.Principal, *Fault) {
	text = strings.TrimSpace(text)
	lower := strings.ToLower(text)
	p := event.Principal(lower)
	if id, ok := strings.CutPrefix(lower, wirePrefix); ok {
		p = event.GroupPrincipal(event.GroupID(strings.TrimSuffix(id, wireSuffix)))
	}
	eq := strings.IndexByte(text, '=')
	switch {
	case directory.IsCollective(p):
	case eq > 0 && !strings.ContainsAny(text[:eq], ":@"):
		return resolveDN(f, text)
	case strings.Contains(text, "@"):
		p = sipaddr.Principal(text)
	default:
		g := f.GroupByName(text)
		if g == nil {
			return "", Refuse(NotFound, "D3", "", "there is no group %q", text)
		}
		return event.GroupPrincipal(g.ID), nil
	}
	if !directory.Known(f, p) {
		return "", Refuse(NotFound, "D3", p, "%s does not exist", p)
	}
	return p, nil
}

func resolveDN(f Finder, name string) (event.Principal, *Fault) {
	steps, domain, err := dn.Split(name)
	if err != nil {
		return "", Refuse(Invalid, "D1", "", "%v", err)
	}
	if len(steps) == 0 {
		return event.DomainPrincipal(domain), nil
	}
	if unit, ok := unitAt(f, steps[1:]); ok {
		if p := f.EntryByName(unit, steps[0].Value); p != "" && steps[0].Type != "ou" {
			return p, nil
		}
		if u := f.UnitByName(unit, steps[0].Value); u != nil {
			return event.UnitPrincipal(u.ID), nil
		}
	}
	return "", Refuse(NotFound, "D3", "", "%q does not exist", name)
}

// The wire format of a group (docs/spec/protocol.md, Elements).
const (
	wirePrefix = "ma-grp:"
	wireSuffix = "@u.g"
)

// DN returns the distinguished name of a unit, a group, or an account with a relative name; "" for others. It ends with
// the DC components of the given domain. An account from a directory has the name of its entry there, such as
// uid=alice,ou=people,dc=test, as long as Resolve finds the account by that name.
func DN(d *directory.Directory, p event.Principal, domain string) string {
	if u := d.User(p); u != nil && u.Info.Origin.DN != "" {
		if found, _ := resolveDN(d, u.Info.Origin.DN); found == p {
			return u.Info.Origin.DN
		}
	}
	var steps []string
	var unit event.UnitID
	if id, ok := p.Unit(); ok {
		unit = id
	} else if id, ok := p.Group(); ok && d.Group(id) != nil {
		g := d.Group(id)
		steps, unit = append(steps, dn.Step("CN", g.Info.Name)), g.Info.Unit
	} else if u := d.User(p); u != nil && u.Info.Name != "" {
		steps, unit = append(steps, dn.Step("CN", u.Info.Name)), u.Info.Unit
	}
	for n := 0; unit != "" && n <= MaxUnitDepth; n++ {
		u := d.Unit(unit)
		if u == nil {
			break
		}
		steps, unit = append(steps, dn.Step("OU", u.Info.Name)), u.Info.Parent
	}
	if len(steps) == 0 {
		return ""
	}
	for _, label := range strings.Split(domain, ".") {
		steps = append(steps, dn.Step("DC", label))
	}
	return strings.Join(steps, ",")
}
