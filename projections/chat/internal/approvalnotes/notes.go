// Package approvalnotes is the part of the room state in which four-eyes approval remembers earlier changes. Each of
// these changes needs no approval by itself, but matters to the judgement of a later one. Notes begin with format 0.5.
package approvalnotes

import (
	"parley/log/event"
	"parley/projections/internal/table"
)

// Tables is a copy-on-write value: Copy takes O(1).
type Tables struct {
	poolWide table.Keyed[string, poolWide]
	accounts table.Keyed[event.Principal, Account]
}

// New returns empty tables. The arguments are their row prefixes.
func New(poolWideRows, accountRows byte) Tables {
	return Tables{
		poolWide: table.NewKeyed(poolWideRows, 0, func(p *poolWide) string { return p.key }, (*poolWide).code),
		accounts: table.NewKeyed(accountRows, 0, func(a *Account) event.Principal { return a.user }, (*Account).code),
	}
}

// Rows returns the tables in the order of the arguments of New.
func (t *Tables) Rows() (poolWide, accounts table.Rows) { return t.poolWide, t.accounts }

// Copy returns an independent copy. Only the owner of t may call it.
func (t *Tables) Copy() Tables { return Tables{table.Copy(t.poolWide), table.Copy(t.accounts)} }
