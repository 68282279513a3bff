package state

import (
	"cmp"

	"parley/projections/chat/internal/sortedset"
	"parley/projections/chat/table"
)

// occupancy has the sessions of one room. People come and go far more often than anybody lists them.
type occupancy = sortedset.Set[occupant]

// occupant is a session with the first bytes of its user's address, so that most comparisons need not read it.
type occupant struct {
	hint uint64
	*CompactSession
}

func occupantOf(x *CompactSession) occupant {
	const scheme = "sip:"
	switch user := string(x.User); {
	case len(user) >= len(scheme) && user[:len(scheme)] == scheme:
		return occupant{table.Hint(user, len(scheme)), x}
	case user < scheme: // the hint must sort like the address
		return occupant{0, x}
	default:
		return occupant{^uint64(0), x}
	}
}

// Compare orders by user, endpoint and node.
func (a occupant) Compare(b occupant) int {
	if a.hint != b.hint {
		return cmp.Compare(a.hint, b.hint)
	}
	return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint), cmp.Compare(a.Node, b.Node))
}
