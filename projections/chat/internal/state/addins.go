package state

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/registry"
)

// AddIn returns an add-in.
func (s *State) AddIn(id event.AddInID) (registry.AddIn, bool) { return s.Reg.AddIn(id) }

// AddInByName finds an add-in by name, ignoring case.
func (s *State) AddInByName(name string) (registry.AddIn, bool) { return s.Reg.AddInByName(name) }

// AddIns returns all add-ins, by id.
func (s *State) AddIns() iter.Seq[registry.AddIn] { return s.Reg.AddIns() }
