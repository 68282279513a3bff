package people

import (
	"slices"
	"strings"

	"parley/internal/base/panics"
	"parley/internal/front/access/apart"
	"parley/internal/text/namematch"
	"parley/log/event"
	"parley/projections/chat"
)

// maxNamesakes bounds the mentions that one word of a search stands for.
const maxNamesakes = 200

// maxRecent is how many accounts can change before all accounts are read again.
const maxRecent = 2048

// NameWords finds accounts by their display name, or by a word of it. The zero value is ready, and any goroutine may
// use it.
type NameWords struct {
	mu      panics.Mutex
	offset  event.Offset // of the newest state that it has seen
	visited int          // accounts that it has read: the measure of its work in tests

	index     wordIndex // of all accounts
	indexedAt event.Offset
	outdated  map[event.Principal]bool // the accounts that have changed since then
	recent    wordIndex                // of the outdated accounts that exist
}

// NameWordsOf returns the index that a pool shares among all interfaces of a node, or a new one if it has none.
func NameWordsOf(pool any) *NameWords {
	if sharing, ok := pool.(interface{ NameWords() *NameWords }); ok {
		return sharing.NameWords()
	}
	return new(NameWords)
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
	found := slices.DeleteFunc(x.index.find(word), func(account event.Principal) bool { return x.outdated[account] })
	found = append(found, x.recent.find(word)...)
	slices.Sort(found)
	return found
}

// update usually reads only the changed accounts, because most requests during a directory sync find a change.
func (x *NameWords) update(st *chat.State) {
	changed, known := st.AccountsChangedAfter(x.offset)
	x.offset = st.Offset()
	if !known || x.outdated == nil || len(x.outdated)+len(changed) > maxRecent {
		x.readAllAccounts(st)
		return
	}
	names, gone := map[event.Principal]string{}, map[event.Principal]bool{}
	for _, account := range changed {
		x.visited++
		x.outdated[account] = true
		if u := st.Directory().User(account); u != nil {
			names[account] = u.Info.DisplayName
		} else {
			gone[account] = true
		}
	}
	x.recent.set(names)
	x.recent.remove(func(account event.Principal) bool { return gone[account] })
}

func (x *NameWords) readAllAccounts(st *chat.State) {
	changed := map[event.Principal]string{}
	for u := range st.Directory().UsersIn(chat.Everyone) {
		x.visited++
		if u.Revision > x.indexedAt {
			changed[u.URI] = u.Info.DisplayName
		}
	}
	x.index.set(changed)
	if accounts, _, _ := st.Directory().Counts(); len(x.index.accounts) > accounts {
		x.index.remove(func(user event.Principal) bool { return st.Directory().User(user) == nil })
	}
	x.indexedAt, x.outdated, x.recent = st.Offset(), map[event.Principal]bool{}, wordIndex{}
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
