package lexicon

import (
	"math/bits"
	"slices"
	"strings"
)

// keyValues is the size of a trie's alphabet. A key has a hash of each character, so that the branches of a node fit
// into one word. No two Latin letters share a value.
const keyValues = 31

// trie finds the phrases that may begin at a place in a text. It branches only as far as keys differ, so it has few
// nodes for each phrase. An Aho-Corasick automaton has a state for each character, and takes far more memory.
type trie struct {
	candidates []phrase // their key ends here, or is the only one that begins so
	branches   uint32   // a bit for each value with which a key goes on
	children   []trie   // in the order of these bits
}

func newTrie(phrases []phrase) trie {
	slices.SortFunc(phrases, func(a, b phrase) int { return strings.Compare(a.key, b.key) })
	return subtrie(phrases, 0)
}

// subtrie returns the node for sorted phrases whose keys are equal up to a depth.
func subtrie(phrases []phrase, depth int) trie {
	longer := slices.IndexFunc(phrases, func(p phrase) bool { return len(p.key) > depth })
	if longer < 0 || depth > 0 && phrases[0].key == phrases[len(phrases)-1].key {
		return trie{candidates: phrases}
	}
	node := trie{candidates: phrases[:longer]}
	for rest := phrases[longer:]; len(rest) > 0; {
		value, count := rest[0].key[depth], 1
		for count < len(rest) && rest[count].key[depth] == value {
			count++
		}
		node.branches |= 1 << value
		node.children = append(node.children, subtrie(rest[:count], depth+1))
		rest = rest[count:]
	}
	return node
}

// visit calls a function for each phrase whose key is a beginning of the given one.
func (t *trie) visit(key []byte, each func(*phrase)) {
	node := t
	for _, value := range key {
		bit := uint32(1) << value
		if node.branches&bit == 0 {
			return
		}
		node = &node.children[bits.OnesCount32(node.branches&(bit-1))]
		for i := range node.candidates {
			if p := &node.candidates[i]; len(p.key) <= len(key) && p.key == string(key[:len(p.key)]) {
				each(p)
			}
		}
	}
}
