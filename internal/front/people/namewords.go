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
	mu     sync.Mutex
	index  wordIndex
	offset event.Offset // of the state that the index is from
}

// wordsOf returns the folded words of a display name, and the whole of it.
func wordsOf(name string) []string {
	words := strings.FieldsFunc(namematch.Fold(name), func(r rune) bool { return strings.ContainsRune(" ,()", r) })
	whole := strings.Join(words, " ")
	words = slices.Concat(words, strings.Fields(strings.ReplaceAll(whole, "-", " ")), []string{whole})
	slices.Sort(words)
	return slices.Compact(words)
}

// called returns the accounts with a word in their names, in a state or a later one.
func (x *NameWords) called(st *chat.State, word string) []event.Principal {
	x.mu.Lock()
	defer x.mu.Unlock()
	if st.AccountsChangedAt() > x.offset {
		x.update(st)
	}
	return x.index.find(word)
}

// update folds only the names of changed accounts, because nearly each call during a directory sync finds a change.
func (x *NameWords) update(st *chat.State) {
	changed := map[event.Principal]string{}
	for u := range st.Directory().UsersIn(chat.Everyone) {
		if u.Revision > x.offset {
			changed[u.URI] = u.Info.DisplayName
		}
	}
	x.index.set(changed)
	if accounts, _, _ := st.Directory().Counts(); len(x.index.accounts) > accounts {
		x.index.remove(func(user event.Principal) bool { return st.Directory().User(user) == nil })
	}
	x.offset = st.Offset()
}

// Mentions returns how messages mention the people with a folded name or word of a name: "@sofia" for "rossi". It
// includes their former addresses, and leaves out those across an information barrier from the user.
func (x *NameWords) Mentions(st *chat.State, user event.Principal, name string) (mentions []string) {
	mayName := apart.Nameable(st, user)
	for _, person := range x.called(st, name) {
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
