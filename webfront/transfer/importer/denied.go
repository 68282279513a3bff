package importer

import (
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// hollowUnits finds the units that a guest makes without the accounts that its source has in them, because the pool has those
// elsewhere. A category that denies such a unit would let them in.
type hollowUnits struct {
	parents map[event.UnitID]event.UnitID
	lacks   map[event.UnitID]event.Principal // by the units that are made: one such account, or none
}

// check sees each row of a guest before it is taken.
func (h *hollowUnits) check(s *chat.State, ids *exportformat.IDs, row any) error {
	switch v := row.(type) {
	case *exportformat.Unit:
		if h.parents == nil {
			h.parents, h.lacks = map[event.UnitID]event.UnitID{}, map[event.UnitID]event.Principal{}
		}
		h.parents[v.ID] = v.Parent
		if dir := s.Directory(); dir.Unit(v.ID) == nil && dir.UnitByName(exportformat.Mapped(ids.Units, v.Parent), v.Name) == nil {
			h.lacks[v.ID] = ""
		}
	case *exportformat.User:
		_, byID := s.UserByID(v.ID)
		if _, byAddress := s.User(v.User); !byID && !byAddress {
			return nil
		}
		for unit, depth := v.Unit, 0; unit != "" && depth < len(h.parents); unit, depth = h.parents[unit], depth+1 {
			if _, made := h.lacks[unit]; made {
				h.lacks[unit] = v.User
			}
		}
	case *exportformat.Category:
		for _, who := range v.Denied {
			if unit, ok := who.Unit(); ok && h.lacks[unit] != "" {
				return chat.Refuse(chat.CodeConflict, "category %q denies the unit %s, which the pool lacks, and the pool has its account %s elsewhere; "+
					"bring the units of the directory in first, or deny a group instead", v.Name, unit, h.lacks[unit])
			}
		}
	}
	return nil
}
