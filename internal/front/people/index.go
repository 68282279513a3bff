// Package people finds the accounts of a pool by name, for suggestions, the directory and mentions by full name.
package people

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"parley/internal/base/panics"
	"parley/internal/text/namematch"
	"parley/log/event"
	"parley/projections/chat"
)

// entry is an account with its folded texts. Folding is too slow to repeat for each key that a user types.
type entry struct {
	user event.Principal
	namematch.Person
}

func byName(a, b entry) int {
	return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.user, b.user))
}

// Index keeps the folded names from its first use on. The zero value is ready, and any goroutine may use it.
type Index struct {
	mu      panics.Mutex
	entries []entry      // by name; never changed in place
	offset  event.Offset // of the state that they are from
}

// Names is the content of an index. It includes disabled accounts, and knows nothing of information barriers.
type Names []entry

// At returns the names of a state, or of a later one.
func (x *Index) At(st *chat.State) Names {
	x.mu.Lock()
	defer x.mu.Unlock()
	if st.AccountsChangedAt() > x.offset {
		x.entries, x.offset = updated(x.entries, x.offset, st), st.Offset()
	}
	return x.entries
}

// updated returns the entries of a state, given those of an earlier offset.
func updated(old []entry, since event.Offset, st *chat.State) []entry {
	var changed []entry
	outdated := map[event.Principal]bool{}
	for _, user := range changedAccounts(st, since) {
		if u := st.Directory().User(user); u != nil {
			changed = append(changed, entry{u.URI, namematch.FoldPerson(u.Info.DisplayName, u.URI.Address())})
		}
		if len(old) > 0 {
			outdated[user] = true
		}
	}
	slices.SortFunc(changed, byName)
	accounts, _, _ := st.Directory().Counts()
	merged := make([]entry, 0, accounts)
	for _, e := range old {
		for len(changed) > 0 && byName(changed[0], e) < 0 {
			merged, changed = append(merged, changed[0]), changed[1:]
		}
		if !outdated[e.user] {
			merged = append(merged, e)
		}
	}
	merged = append(merged, changed...)
	if len(merged) > accounts {
		merged = slices.DeleteFunc(merged, func(e entry) bool { return st.Directory().User(e.user) == nil })
	}
	return merged
}

// changedAccounts returns the accounts that have changed after an event, and perhaps some that were removed.
func changedAccounts(st *chat.State, since event.Offset) []event.Principal {
	changed, known := st.AccountsChangedAfter(since)
	if known && since > 0 {
		slices.Sort(changed)
		return slices.Compact(changed)
	}
	changed = nil
	for u := range st.Directory().UsersIn(chat.Everyone) {
		if u.Revision > since {
			changed = append(changed, u.URI)
		}
	}
	return changed
}

// Matching yields the accounts that match a query, the best matches first, and those of one rank by name.
func (n Names) Matching(q namematch.Query) iter.Seq2[event.Principal, namematch.Rank] {
	return func(yield func(event.Principal, namematch.Rank) bool) {
		ranks := make([]namematch.Rank, len(n))
		for i := range n {
			ranks[i] = q.RankFoldedPerson(&n[i].Person)
		}
		for wanted := range namematch.None {
			for i, rank := range ranks {
				if rank == wanted && !yield(n[i].user, rank) {
					return
				}
			}
		}
	}
}

// called returns the accounts that have a folded name, and whether a longer name begins with it.
func (n Names) called(name string) (users []event.Principal, longer bool) {
	i, _ := slices.BinarySearchFunc(n, entry{Person: namematch.Person{Name: name}}, byName)
	for ; i < len(n) && n[i].Name == name; i++ {
		users = append(users, n[i].user)
	}
	return users, i < len(n) && strings.HasPrefix(n[i].Name, name)
}
