package compliancequery

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/lexicon"
	"parley/internal/text/words"
	"parley/log/event"
)

// Names has all names that the people behind each account have had. The zero value is empty. Add must not run beside
// another use; a compiled Query does not use it any more.
//
// A mention counts for everybody who ever had the account's name, in any domain, as it does in the search of users.
type Names struct {
	entries []entry // oldest first
	known   map[[2]string]bool
	scratch lexicon.Text
}

type entry struct {
	address string // folded
	name    string
	keys    string // what an index would keep of the name, each between blanks
}

// Add notes that mentions of an address can mean somebody with a name.
func (n *Names) Add(address event.Principal, name string) {
	pair := [2]string{words.Fold(address.Address()), name}
	if name == "" || n.known[pair] {
		return
	}
	if n.known == nil {
		n.known = map[[2]string]bool{}
	}
	n.known[pair] = true
	keys := slices.Collect(words.Terms(words.FoldText(name)))
	n.scratch.Set(name)
	for chunk := range n.scratch.Chunks() {
		keys = append(append(keys, string(chunk.Letters)), chunk.Parts()...)
	}
	slices.Sort(keys)
	n.entries = append(n.entries, entry{pair[0], name, " " + strings.Join(slices.Compact(keys), " ") + " "})
}

// having returns the places of the entries whose names may meet a need.
func (n *Names) having(need words.Need) (places []int) {
	if n == nil {
		return nil
	}
	key := need.Term
	if need.Part == words.Whole && len(key) < 3 { // a longer one may be some parts of a chunk
		key = " " + key + " "
	}
	for i := range n.entries {
		if strings.Contains(n.entries[i].keys, key) {
			places = append(places, i)
		}
	}
	return places
}

// mentionable has the names that matter to a query, by what follows the @ of a mention.
type mentionable map[string][]datedName

type datedName struct {
	place int // in Names
	name  string
}

// add returns the name of the entry's account.
func (m mentionable) add(place int, e *entry) (account string) {
	account, _, _ = strings.Cut(e.address, "@")
	m[account] = append(m[account], datedName{place, e.name})
	m[e.address] = append(m[e.address], datedName{place, e.name})
	return account
}

// sort puts the newest names first, so that one reading has the present names of all people.
func (m mentionable) sort() {
	for key, names := range m {
		slices.SortFunc(names, func(a, b datedName) int { return b.place - a.place })
		m[key] = slices.Compact(names)
	}
}

// maxMentionBytes is more than the longest address.
const maxMentionBytes = 512

func isAtSign(r rune) bool { return r == '@' || r == '＠' || r == '﹫' }

// MayMention reports whether Names can make a difference for a text.
func MayMention(text string) bool { return strings.ContainsFunc(text, isAtSign) }

// readings returns a text with names in the place of accounts, as often as it takes to have each name once.
func (m mentionable) readings(text string) []string {
	var pieces [][]string // each has its alternatives
	count, done := 0, 0
	for at, r := range text {
		if at < done || !isAtSign(r) {
			continue
		}
		start := at + utf8.RuneLen(r)
		end := start + mentionLength(text[start:])
		if alternatives := m.alternatives(words.Fold(text[start:end])); len(alternatives) > 0 {
			pieces = append(pieces, []string{text[done:start]}, alternatives)
			count, done = max(count, len(alternatives)), end
		}
	}
	pieces = append(pieces, []string{text[done:]})
	readings := make([]string, count)
	for i := range readings {
		var reading strings.Builder
		for _, alternatives := range pieces {
			reading.WriteString(alternatives[i%len(alternatives)])
		}
		readings[i] = reading.String()
	}
	return readings
}

// mentionLength returns how much of a text can be an address. That ends before the next mention, as in "ann/@bob".
func mentionLength(text string) int {
	var last rune
	for at, r := range text {
		if unicode.IsSpace(r) || at >= maxMentionBytes || isAtSign(r) && !continuesAccount(last) {
			return at
		}
		last = r
	}
	return len(text)
}

// alternatives returns a folded text with each name in the place of an account that it begins with, the longest first.
func (m mentionable) alternatives(text string) (out []string) {
	for end := len(text); end > 0; {
		last, size := utf8.DecodeLastRuneInString(text[:end])
		next, _ := utf8.DecodeRuneInString(text[end:])
		if !continuesAccount(last) || !continuesAccount(next) {
			for _, dated := range m[text[:end]] {
				out = append(out, dated.name+text[end:])
			}
		}
		end -= size
	}
	return out
}

// continuesAccount is false for the letters of scripts without case, which join words to a name.
func continuesAccount(r rune) bool {
	return unicode.IsLower(r) || unicode.IsUpper(r) || unicode.IsDigit(r)
}
