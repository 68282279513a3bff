// Package registry stores the small tables of a pool: add-ins (web pages that rooms show beside the conversation),
// administrators with their roles and tokens, the aliases of the pool's own SIP address, the nodes that accept new
// connections, and the site whose policies apply to the pool.
package registry

import (
	"fmt"
	"iter"

	"parley/log/event"
	"parley/projections/chat/roles"
	"parley/projections/internal/table"
)

// AddIn is a web page that clients show next to a room.
//
//wiregen:method code
type AddIn struct {
	ID       event.AddInID   `wire:"1"`
	Info     event.AddInInfo `wire:"2"`
	Revision event.Offset    `wire:"3"`
}

// Admin is an administrator with role names.
//
//wiregen:method code
type Admin struct {
	Name  event.Principal `wire:"1"`
	Roles []string        `wire:"2"`
}

// Endpoint is an additional SIP address of the pool.
//
//wiregen:method code
type Endpoint struct {
	Address     event.Principal `wire:"1"`
	DisplayName string          `wire:"2"`
}

// Token is a credential of the admin API, known by its hash.
//
//wiregen:method code
type Token struct {
	ID          event.TokenID   `wire:"1"`
	Admin       event.Principal `wire:"2"`
	SHA256      []byte          `wire:"3"`
	Expires     event.Time      `wire:"4"` // 0: never
	Description string          `wire:"5"`
	Issued      event.Time      `wire:"6"`
	By          event.Principal `wire:"7"` // who issued it
	Revision    event.Offset    `wire:"8"`
	Parent      event.TokenID   `wire:"9"` // as in event.TokenIssued
}

// place is the one row for site, active nodes and chosen voters.
type place struct {
	site   string         `wire:"1"`
	active []event.NodeID `wire:"2"`
	voters []event.NodeID `wire:"3"`
}

// Registry has the add-ins, administrators, tokens, additional SIP addresses, accepting nodes and the site of a pool.
// It is a copy-on-write value: Copy takes O(1).
type Registry struct {
	addIns    table.Keyed[event.AddInID, AddIn]
	admins    table.Keyed[event.Principal, Admin]
	endpoints table.Keyed[event.Principal, Endpoint]
	places    table.Keyed[string, place]
	tokens    table.Keyed[event.TokenID, Token]
}

// Prefixes are the row prefixes of the five tables.
type Prefixes struct{ AddIn, Admin, Endpoint, Place, Token byte }

// New returns an empty registry.
func New(p Prefixes) Registry {
	return Registry{
		addIns:    table.NewKeyed(p.AddIn, 0, func(a *AddIn) event.AddInID { return a.ID }, (*AddIn).code),
		admins:    table.NewKeyed(p.Admin, 0, func(a *Admin) event.Principal { return a.Name }, (*Admin).code),
		endpoints: table.NewKeyed(p.Endpoint, 0, func(e *Endpoint) event.Principal { return e.Address }, (*Endpoint).code),
		places:    table.NewKeyed(p.Place, 0, func(*place) string { return "" }, (*place).code),
		tokens:    table.NewKeyed(p.Token, 0, func(t *Token) event.TokenID { return t.ID }, (*Token).code),
	}
}

// Tables returns the tables by prefix.
func (r *Registry) Tables(p Prefixes) map[byte]table.Rows {
	return map[byte]table.Rows{p.AddIn: r.addIns, p.Admin: r.admins, p.Endpoint: r.endpoints, p.Place: r.places, p.Token: r.tokens}
}

// Copy returns an independent copy in O(1). Only the owner of r may call it.
func (r *Registry) Copy() Registry {
	return Registry{
		table.Copy(r.addIns), table.Copy(r.admins), table.Copy(r.endpoints), table.Copy(r.places), table.Copy(r.tokens),
	}
}

// AddIn returns an add-in.
func (r *Registry) AddIn(id event.AddInID) (AddIn, bool) { return r.addIns.Value(id) }

// AddIns returns all add-ins, by id.
func (r *Registry) AddIns() iter.Seq[AddIn] { return r.addIns.All() }

// AddInByName finds an add-in by name, ignoring case.
func (r *Registry) AddInByName(name string) (found AddIn, ok bool) {
	name = event.FoldName(name)
	for a := range r.AddIns() {
		if event.FoldName(a.Info.Name) == name {
			return a, true
		}
	}
	return found, false
}

// Admin returns the roles of an administrator. Role names that this version does not know are ignored.
func (r *Registry) Admin(p event.Principal) (set roles.Set) {
	if a := r.admins.Get(p); a != nil {
		for _, name := range a.Roles {
			if one, err := roles.Of(name); err == nil {
				set |= one
			}
		}
	}
	return set
}

// Admins returns all administrators, by name.
func (r *Registry) Admins() iter.Seq[Admin] { return r.admins.All() }

// Token returns a token.
func (r *Registry) Token(id event.TokenID) (Token, bool) { return r.tokens.Value(id) }

// Tokens returns all tokens, by id.
func (r *Registry) Tokens() iter.Seq[Token] { return r.tokens.All() }

// Endpoint returns an additional address of the pool.
func (r *Registry) Endpoint(address event.Principal) (Endpoint, bool) {
	return r.endpoints.Value(address)
}

// Endpoints returns the additional addresses of the pool.
func (r *Registry) Endpoints() iter.Seq[Endpoint] { return r.endpoints.All() }

// ActiveServers returns the nodes that accept new connections. An empty list means all.
func (r *Registry) ActiveServers() []event.NodeID { return r.place().active }

// ChosenVoters returns the voters that operators chose, while other nodes have their votes.
func (r *Registry) ChosenVoters() []event.NodeID { return r.place().voters }

// Site returns the site of the pool, "" if it has none.
func (r *Registry) Site() string { return r.place().site }

func (r *Registry) place() place {
	if p := r.places.Get(""); p != nil {
		return *p
	}
	return place{}
}

// Forget removes the roles and tokens of a removed account.
func (r *Registry) Forget(save table.Saver, p event.Principal) {
	r.admins.Remove(save, p)
	var gone []event.TokenID
	for t := range r.Tokens() {
		if t.Admin == p {
			gone = append(gone, t.ID)
		}
	}
	for _, id := range gone {
		r.tokens.Remove(save, id)
	}
}

// Rename moves the roles and tokens of an account to its new address.
func (r *Registry) Rename(save table.Saver, from, to event.Principal) {
	if a := r.admins.Get(from); a != nil {
		r.admins.Remove(save, from)
		r.admins.Put(save, &Admin{to, a.Roles})
	}
	var moved []Token
	r.tokens.Scan(func(t *Token) bool {
		if t.Admin == from {
			moved = append(moved, *t)
		}
		return true
	})
	for _, t := range moved {
		t.Admin = to
		r.tokens.Put(save, &t)
	}
}

// Fold applies an event of these tables; known is false for other events. An error means that the event cannot have
// happened, and the registry is unchanged.
func (r *Registry) Fold(e *event.Envelope, save table.Saver) (known bool, err error) {
	at := e.Offset
	switch v := e.Event.(type) {
	case *event.AddInCreated:
		if r.addIns.Get(v.AddIn) != nil {
			return true, fmt.Errorf("add-in %s exists already", v.AddIn)
		}
		r.addIns.Put(save, &AddIn{v.AddIn, v.Info, at})
	case *event.AddInChanged:
		if r.addIns.Get(v.AddIn) == nil {
			return true, fmt.Errorf("there is no add-in %s", v.AddIn)
		}
		r.addIns.Put(save, &AddIn{v.AddIn, v.Info, at})
	case *event.AddInRemoved:
		if r.addIns.Get(v.AddIn) == nil {
			return true, fmt.Errorf("there is no add-in %s", v.AddIn)
		}
		r.addIns.Remove(save, v.AddIn)
	case *event.AdminChanged:
		if len(v.Roles) == 0 {
			r.admins.Remove(save, v.Admin)
		} else {
			r.admins.Put(save, &Admin{v.Admin, v.Roles})
		}
	case *event.TokenIssued:
		if r.tokens.Get(v.Token) != nil {
			return true, fmt.Errorf("token %s exists already", v.Token)
		}
		r.tokens.Put(save, &Token{v.Token, v.Admin, v.SHA256, v.Expires, v.Description, e.At, e.By, at, v.Parent})
	case *event.TokenRevoked:
		if r.tokens.Get(v.Token) == nil {
			return true, fmt.Errorf("there is no token %s", v.Token)
		}
		r.tokens.Remove(save, v.Token)
	case *event.EndpointSet:
		r.endpoints.Put(save, &Endpoint{v.Address, v.DisplayName})
	case *event.EndpointRemoved:
		if r.endpoints.Get(v.Address) == nil {
			return true, fmt.Errorf("there is no endpoint %s", v.Address)
		}
		r.endpoints.Remove(save, v.Address)
	case *event.ActiveServersSet:
		p := r.place()
		p.active = v.Nodes
		r.places.Put(save, &p)
	case *event.VotersChosen:
		p := r.place()
		p.voters = v.Nodes
		r.places.Put(save, &p)
	case *event.PoolRecovered: // the operator has chosen anew
		if p := r.place(); len(p.voters) > 0 && !v.RolledBack {
			p.voters = nil
			r.places.Put(save, &p)
		}
	case *event.PoolPlaced:
		p := r.place()
		p.site = v.Site
		r.places.Put(save, &p)
	default:
		return false, nil
	}
	return true, nil
}

// RedateTokens moves the tokens that were issued after now back with a corrected clock.
func (r *Registry) RedateTokens(now, by event.Time, save table.Saver) {
	var late []Token
	r.tokens.Scan(func(t *Token) bool {
		if t.Issued > now && t.Expires != 0 {
			late = append(late, *t)
		}
		return true
	})
	for _, t := range late {
		t.Issued, t.Expires = t.Issued-by, t.Expires-by
		r.tokens.Put(save, &t)
	}
}
