package state

import (
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// Rights is what a user may do in a room.
type Rights struct {
	See, Join, Post, ReadHistory, Manage bool
	Member, Manager, Presenter           bool // effective roles
}

// roles returns the effective roles.
func (r Rights) roles() (role event.Role) {
	if r.Member {
		role |= event.RoleMember
	}
	if r.Manager {
		role |= event.RoleManager
	}
	if r.Presenter {
		role |= event.RolePresenter
	}
	return role
}

// Rights returns what a user may do in a room (docs/reference/rules.md, Rights in a room). It is empty if the room does
// not exist or the user is not enabled.
func (s *State) Rights(room event.RoomID, by event.Principal) Rights {
	r := s.RoomTable.Get(room)
	if r == nil {
		return Rights{}
	}
	return s.RightsOf(r, s.Dir.User(by))
}

func (s *State) RightsOf(r *Room, u *User) Rights {
	if u == nil || !s.IsEnabled(u) {
		return Rights{}
	}
	var buf [ReachHint]directory.Ref // on the stack: a call through an interface would allocate it
	in := s.Dir.Reach(u, buf[:0])
	rights := RightsIn(r.access.Gate, s.CategoryTable.Get(r.Info.Category), u, in, s.RoleOf(r, u)|r.access.Shared.Role(in))
	rights.Post = rights.Post && !(r.access.Gate.direct && s.LacksSharedRoom(r))
	if s.Sides == nil || rights == (Rights{}) {
		return rights
	}
	own := s.Sides.Of(u, in)
	return s.walled(rights, r, u.URI, &own)
}

// Admits reports whether a category allows an account and does not deny it (rule R1).
func (s *State) Admits(category event.CategoryID, user event.Principal) bool {
	c, u := s.CategoryTable.Get(category), s.Dir.User(user)
	var buf [ReachHint]directory.Ref
	return c != nil && u != nil && c.Covers(u.URI, s.Dir.Reach(u, buf[:0]))
}

// Histories returns the rooms that show a user their history, by id. It costs a fraction of Rights for each room.
func (s *State) Histories(by event.Principal) iter.Seq[event.RoomID] {
	return func(yield func(event.RoomID) bool) {
		u := s.Dir.User(by)
		if u == nil || !s.IsEnabled(u) {
			return
		}
		in, own := s.Dir.Reach(u, nil), s.SidesOf(u)
		s.RoomTable.Scan(func(r *Room) bool {
			role := s.RoleOf(r, u) | r.access.Shared.Role(in)
			if role == 0 && !r.access.Gate.Open {
				return true
			}
			cat := s.CategoryTable.Get(r.Info.Category)
			return !s.walled(RightsIn(r.access.Gate, cat, u, in, role), r, u.URI, &own).ReadHistory || !cat.Info.ChatHistory || yield(r.ID)
		})
	}
}

// RoleOf is Role for an account of this state.
func (s *State) RoleOf(r *Room, u *User) event.Role {
	if listed(u) {
		return r.access.Own.Role(u.Number())
	}
	return s.Role(r.ID, u.URI)
}

// RightsBy returns the rights under the memberships that dir has, without walls.
func (s *State) RightsBy(dir membership, r *Room, u *User) Rights {
	if u == nil {
		return Rights{}
	}
	in := dir.Reach(u, nil)
	if !s.isEnabledIn(u, in) {
		return Rights{}
	}
	return RightsIn(r.access.Gate, s.CategoryTable.Get(r.Info.Category), u, in, s.Role(r.ID, u.URI)|r.access.Shared.Role(in))
}

// gate holds the fields of a room that decide about rights, so that a check compares no strings.
type gate struct{ Open, secret, auditorium, disabled, direct, readOnly bool }

func GateOf(info *event.RoomInfo) gate {
	return gate{Open: info.Privacy == event.PrivacyOpen, secret: info.Privacy == event.PrivacySecret,
		auditorium: info.Type == event.RoomAuditorium, disabled: info.Disabled, direct: info.Direct != 0,
		readOnly: info.ReadOnly}
}

// Hides reports whether a user with these rights may not know that the room exists.
func (g gate) Hides(r Rights) bool { return g.secret && !r.Member && !r.Manager }

// RightsIn has the rules for rights in a room, for an enabled user. in are the principals that contain the user. It
// takes values, so that a decision can check a room as it will be.
//
// The kinds of privacy are those of Microsoft's server (SDK ChatRoomPrivacy; database tblNode: open 6, scope 3, private
// 2).
//
// Rule R5: Only members can enter a closed or secret room, or read its history. Managers who are not members cannot.
// Presenters must be members, directly or through a group. In an open room, presenters need not be members.
// Source: New-CsPersistentChatRoom; SDK BeginFindUsersOrGroupsForRole; the open room: ours.
//
// Rule R6: In an auditorium, only presenters can post, and everybody who can enter can read. Managers must be
// presenters to post. Other rooms have no presenters, so a room that stops being an auditorium loses its presenters.
// Source: SDK ChatRoomBehavior.
func RightsIn(g gate, cat *CategoryRow, user *User, in []directory.Ref, role event.Role) Rights {
	if cat == nil || user == nil || !cat.Covers(user.URI, in) {
		return Rights{}
	}
	r := Rights{Member: role&event.RoleMember != 0, Manager: role&event.RoleManager != 0}
	enters := r.Member || g.Open
	r.Presenter = g.auditorium && role&event.RolePresenter != 0 && enters
	r.Manage = r.Manager
	r.See = !g.Hides(r)
	if g.disabled {
		r.See = r.Manager // they may enable it again
		return r
	}
	r.Join, r.ReadHistory = enters, enters
	r.Post = enters && !g.readOnly && (!g.auditorium || r.Presenter) && (!g.direct || cat.Info.Direct)
	return r
}

// Everyone is the principal that stands for all users.
const Everyone = event.Everyone

// membership is the directory, or a planned state of it. Other directories, such as LDAP, are copied with
// ImportDirectory, so that rights never depend on another server.
type membership interface {
	// Reach appends the numbers of all principals that contain an account to buf, in any order, perhaps with
	// duplicates.
	Reach(u *User, buf []directory.Ref) []directory.Ref
}

// ReachHint is the capacity for the principals that contain a user. It is enough for a rights check without allocation, also
// with the 200 groups that a person of a large company is in.
const ReachHint = 256

// number returns the number of a group, unit or domain, and assigns one if necessary. Only Fold may call it; decisions
// use Directory.Find.
func (s *State) number(p event.Principal) (directory.Ref, bool) { return s.Dir.Intern(p), true }

// Scope is a list of principals in a form that makes checks fast.
type Scope struct {
	Everyone bool
	Users    map[event.Principal]struct{}
	Shared   []directory.Ref // groups, units and domains, ascending
	filter   grantFilter
}

// NewScope prepares a list. Principals without a number are skipped: they contain nobody yet.
func NewScope(list []event.Principal, number func(event.Principal) (directory.Ref, bool)) Scope {
	m := Scope{Users: make(map[event.Principal]struct{}, len(list))}
	for _, p := range list {
		switch {
		case p == Everyone:
			m.Everyone = true
		case directory.IsCollective(p):
			if r, ok := number(p); ok {
				m.Shared = append(m.Shared, r)
				m.filter.Add(r)
			}
		default:
			m.Users[p] = struct{}{}
		}
	}
	slices.Sort(m.Shared)
	return m
}

// Has reports whether the list names p or a principal that contains it.
func (m *Scope) Has(p event.Principal, in []directory.Ref) bool {
	if m.Everyone {
		return true
	}
	if _, ok := m.Users[p]; ok {
		return true
	}
	for _, r := range in {
		if m.filter.MayContain(r) {
			if _, ok := slices.BinarySearch(m.Shared, r); ok {
				return true
			}
		}
	}
	return false
}

// Enabled reports whether a user may use persistent chat (rule R15).
func (s *State) Enabled(p event.Principal) bool {
	u := s.Dir.User(p)
	return u != nil && s.IsEnabled(u)
}

// IsEnabled is Enabled for an account of this state.
func (s *State) IsEnabled(u *User) bool {
	if !s.Book.HasGroupGrants() {
		return s.isEnabledIn(u, nil)
	}
	var buf [ReachHint]directory.Ref
	return s.isEnabledIn(u, s.Dir.Reach(u, buf[:0]))
}

func (s *State) isEnabledIn(u *User, in []directory.Ref) bool {
	return u.Info.Active() && !u.URI.Parked() && s.Book.ChooseIn(u.URI, in).Allows()
}
