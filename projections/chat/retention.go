package chat

import (
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// HoldAfter returns a legal hold as it would be with a new definition, including the members of its groups.
func (s *State) HoldAfter(name string, info event.HoldInfo) holds.Hold {
	return s.state.HoldAfter(name, info)
}

// Custodians returns the accounts that a hold names, by address or through a group, ascending.
func (s *State) Custodians(h *holds.Hold) []event.Principal { return s.state.Custodians(h) }

// IsCustodian reports whether an active hold of this state covers the author of what is written under an address from
// now on. A hold that names nobody covers everybody. The hold's rooms and period are not considered.
func (s *State) IsCustodian(h *holds.Hold, user event.Principal) bool {
	return s.state.IsCustodian(h, user)
}

// HoldsOf returns the active holds that name the people whom an address means, by address or through a group.
func (s *State) HoldsOf(address event.Principal) []holds.Hold { return s.state.HoldsOf(address) }

// Limits of legal holds.
const (
	MaxHolds = rooms.MaxHolds // active ones
)

// Fact is the author and time of a message. Only the history has them, not the state, so the caller of a removal reads
// them there and adds them to the command.
type Fact = rooms.Fact

// Look is the part of a removal that proves that legal holds permit it. The caller has read all messages of the room up
// to To, and none of those to be removed is under one of the listed holds. A hold that is missing in the list, or has
// changed since, still blocks the removal.
type Look = rooms.Look

// Seen is a hold at a revision.
type Seen = rooms.Seen

// RuleHold is the rule that a message under a legal hold is not removed.
const RuleHold = rooms.RuleHold

// Held collects messages that are under legal holds, for a refusal.
type Held = rooms.Held

// KeepsOfUploads is Keeps for uploads that were never posted, which can outlive their room.
func (s *State) KeepsOfUploads(room event.RoomID) []event.Keep { return s.state.KeepsOfUploads(room) }

// Holds returns the legal holds, to be read only.
func (s *State) Holds() *holds.Holds { return s.state.Holds() }

// Keeps returns what the active holds keep in a room.
func (s *State) Keeps(room event.RoomID) []event.Keep { return s.state.Keeps(room) }

// Limits of removal.
const (
	MaxRemoved         = rooms.MaxRemoved // messages in one command
	DefaultReplacement = rooms.DefaultReplacement
)

// RuleShortest is the rule that nothing is erased before the shortest retention has ended.
const RuleShortest = rooms.RuleShortest

// Period is a shortest retention that applies to a room: that of its category, or a longer one that it had before.
type Period = state.Period

// Periods are all that apply to a room.
type Periods = state.Periods

// Shortest returns the periods of a room, also of a removed one.
func (s *State) Shortest(room event.RoomID) Periods { return s.state.Shortest(room) }

// KeepsAt returns all that is kept in a room at a time: by holds, and by the shortest retention.
func (s *State) KeepsAt(room event.RoomID, now event.Time) []event.Keep {
	return s.state.KeepsAt(room, now)
}

// KeepEpoch returns the offset of the newest event that has changed a hold, or made the shortest retention of a room longer.
func (s *State) KeepEpoch() event.Offset { return s.state.KeepEpoch() }

// Early collects messages that are younger than the shortest retention, for a refusal.
type Early = rooms.Early

// CheckRetention refuses a shortest retention that is above the longest.
func CheckRetention(what string, info *event.CategoryInfo) error {
	return rooms.CheckRetention(what, info)
}
