package people

import (
	"slices"
	"strings"
	"sync"

	"parley/internal/front/access/apart"
	"parley/internal/text/namematch"
	"parley/log/event"
	"parley/projections/chat"
)

// maxNamesakes bounds the mentions that one word of a search stands for.
const maxNamesakes = 200

// NameWords finds accounts by their display name, or by a word of it. The zero value is ready, and any goroutine may
// use it.
type NameWords struct {
	mu       sync.Mutex
	accounts map[string][]event.Principal // never changed in place
	offset   event.Offset                 // of the state that they are from
}

func (x *NameWords) at(st *chat.State) map[string][]event.Principal {
	x.mu.Lock()
	defer x.mu.Unlock()
	if st.AccountsChangedAt() <= x.offset {
		return x.accounts
	}
	x.accounts, x.offset = map[string][]event.Principal{}, st.Offset()
	for u := range st.Users() {
		keys := strings.FieldsFunc(namematch.Fold(u.Info.DisplayName), func(r rune) bool {
			return strings.ContainsRune(" ,()", r)
		})
		whole := strings.Join(keys, " ")
		keys = slices.Concat(keys, strings.Fields(strings.ReplaceAll(whole, "-", " ")), []string{whole})
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			x.accounts[key] = append(x.accounts[key], u.URI)
		}
	}
	return x.accounts
}

// Mentions returns how messages mention the people with a folded name or word of a name: "@sofia" for "rossi". It
// includes their former addresses, and leaves out those across an information barrier from the user.
func (x *NameWords) Mentions(st *chat.State, user event.Principal, name string) (mentions []string) {
	mayName := apart.Nameable(st, user)
	for _, person := range x.at(st)[name] {
		if len(mentions) >= maxNamesakes || !mayName(person) {
			continue
		}
		for _, address := range st.People().Find(person).Addresses() {
			account, _, _ := strings.Cut(address.Address(), "@")
			_, isInUse := st.User(address)
			isFoundAnyway := slices.Contains(strings.Split(account, "."), name)
			if !isFoundAnyway && (address == person || !isInUse) {
				mentions = append(mentions, "@"+account)
			}
		}
	}
	return mentions
}
