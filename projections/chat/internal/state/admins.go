package state

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
)

// AdminRoles returns the roles of an administrator ("admin:NAME", or the account of a user).
func (s *State) AdminRoles(p event.Principal) roles.Set { return s.Reg.Admin(p) }

// Admins returns all administrators, by name.
func (s *State) Admins() iter.Seq[registry.Admin] { return s.Reg.Admins() }

// AdminTokens returns the tokens of the administrators, by id.
func (s *State) AdminTokens() iter.Seq[registry.Token] { return s.Reg.Tokens() }

// AdminToken returns a token.
func (s *State) AdminToken(id event.TokenID) (registry.Token, bool) { return s.Reg.Token(id) }

// RuleRole is the rule for the roles of administrators (package roles).
const RuleRole = "A1"
