package people

import (
	"cmp"
	"hash/maphash"
	"slices"

	"parley/log/event"
)

// wordIndex finds accounts by the words of their names. It is two arrays, which cost the garbage collector little.
type wordIndex struct {
	accounts []event.Principal
	words    []indexedWord // by hash
}

type indexedWord struct {
	hash    uint64 // with a random seed, 64 bits tell all words apart
	account int    // its place in accounts
}

var wordSeed = maphash.MakeSeed()

func byHash(a, b indexedWord) int { return cmp.Compare(a.hash, b.hash) }

// find returns the accounts with a word, sorted.
func (x *wordIndex) find(word string) (found []event.Principal) {
	wanted := indexedWord{hash: maphash.String(wordSeed, word)}
	i, _ := slices.BinarySearchFunc(x.words, wanted, byHash)
	for ; i < len(x.words) && x.words[i].hash == wanted.hash; i++ {
		found = append(found, x.accounts[x.words[i].account])
	}
	slices.Sort(found)
	return found
}

// set adds accounts with their display names, or replaces their names.
func (x *wordIndex) set(names map[event.Principal]string) {
	x.remove(func(account event.Principal) bool {
		_, isReplaced := names[account]
		return isReplaced
	})
	var added []indexedWord
	for account, name := range names {
		for _, word := range wordsOf(name) {
			added = append(added, indexedWord{maphash.String(wordSeed, word), len(x.accounts)})
		}
		x.accounts = append(x.accounts, account)
	}
	slices.SortFunc(added, byHash)
	unmoved := len(x.words)
	x.words = append(x.words, added...)
	for i, word := range slices.Backward(added) {
		place, _ := slices.BinarySearchFunc(x.words[:unmoved], word, byHash)
		copy(x.words[place+i+1:], x.words[place:unmoved])
		x.words[place+i], unmoved = word, place
	}
}

func (x *wordIndex) remove(isGone func(event.Principal) bool) {
	const gone = -1
	newPlaces, kept := make([]int, len(x.accounts)), x.accounts[:0]
	for place, account := range x.accounts {
		newPlaces[place] = gone
		if !isGone(account) {
			newPlaces[place], kept = len(kept), append(kept, account)
		}
	}
	clear(x.accounts[len(kept):])
	x.accounts = kept
	for i := range x.words {
		x.words[i].account = newPlaces[x.words[i].account]
	}
	x.words = slices.DeleteFunc(x.words, func(word indexedWord) bool { return word.account == gone })
}
