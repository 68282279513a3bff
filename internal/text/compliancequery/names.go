package compliancequery

import (
	"index/suffixarray"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/lexicon"
	"parley/internal/text/words"
	"parley/log/event"
)

// Names has all names that the people behind each account have had. The zero value is empty. Add must not run beside
// another use; it does not change a compiled Query.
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

// Snapshot returns the names so far, for compiling queries while n grows.
func (n *Names) Snapshot() *Names { return &Names{entries: slices.Clip(n.entries)} }

// MentionedIn returns the names that can make a difference for some texts. With fewer names, queries compile faster.
func (n *Names) MentionedIn(texts []string) *Names {
	const comparedBytes = 64
	shorten := func(text string) string { return strings.Clone(text[:min(len(text), comparedBytes)]) }
	var mentions []string
	for _, text := range texts {
		for at, r := range text {
			if isAtSign(r) {
				rest := text[at+utf8.RuneLen(r):]
				mentions = append(mentions, shorten(words.Fold(rest[:mentionLength(rest)])))
			}
		}
	}
	slices.Sort(mentions)
	mentioned := new(Names)
	for _, e := range n.entries {
		account := shorten(e.account())
		i, _ := slices.BinarySearch(mentions, account)
		if i < len(mentions) && strings.HasPrefix(mentions[i], account) {
			mentioned.entries = append(mentioned.entries, e)
		}
	}
	return mentioned
}

// keyFor returns what the keys of an entry contain if its name may meet a need.
func keyFor(need words.Need) string {
	if need.Part == words.Whole && len(need.Term) < 3 { // a longer one may be some parts of a chunk
		return " " + need.Term + " "
	}
	return need.Term
}

func (e *entry) account() string {
	account, _, _ := strings.Cut(e.address, "@")
	return account
}

// mentionable has the names that matter to a query.
type mentionable struct {
	entries []entry // of Names, which only appends
	matters []bool  // for each entry; nil: none does

	byMention map[string][]string // by what follows the @; made for the first text that has one

	keys   *suffixarray.Index // of the keys of all entries; nil: a query has so few words that it reads these
	starts []int              // of each entry in keys
}

// indexKeys makes include fast, for a query with many words.
func (m *mentionable) indexKeys() {
	var all []byte
	for i := range m.entries {
		m.starts = append(m.starts, len(all))
		all = append(append(all, m.entries[i].keys...), '\n')
	}
	m.keys = suffixarray.New(all)
}

// having returns the entries whose keys contain a text, ascending.
func (m *mentionable) having(key string) (found []int) {
	if m.keys == nil {
		for i := range m.entries {
			if strings.Contains(m.entries[i].keys, key) {
				found = append(found, i)
			}
		}
		return found
	}
	for _, at := range m.keys.Lookup([]byte(key), -1) {
		next, _ := slices.BinarySearch(m.starts, at+1)
		found = append(found, next-1)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// include adds the entries whose keys contain a text. It returns the accounts of the first ones, up to most.
func (m *mentionable) include(key string, most int) (accounts []string) {
	for _, i := range m.having(key) {
		if m.matters == nil {
			m.matters = make([]bool, len(m.entries))
		}
		m.matters[i] = true
		if len(accounts) < most {
			accounts = append(accounts, m.entries[i].account())
		}
	}
	return accounts
}

// namesOf returns the newest names first, so that one reading has the present names of all people.
func (m *mentionable) namesOf(mention string) []string {
	if m.byMention == nil {
		m.byMention = map[string][]string{}
		for i, matters := range slices.Backward(m.matters) {
			if e := &m.entries[i]; matters {
				m.byMention[e.account()] = append(m.byMention[e.account()], e.name)
				m.byMention[e.address] = append(m.byMention[e.address], e.name)
			}
		}
	}
	return m.byMention[mention]
}

// maxMentionBytes is more than the longest address.
const maxMentionBytes = 512

func isAtSign(r rune) bool { return r == '@' || r == '＠' || r == '﹫' }

// MayMention reports whether Names can make a difference for a text.
func MayMention(text string) bool { return strings.ContainsFunc(text, isAtSign) }

// readings returns a text with names in the place of accounts, as often as it takes to have each name once.
func (m *mentionable) readings(text string) []string {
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
func (m *mentionable) alternatives(text string) (out []string) {
	for end := len(text); end > 0; {
		last, size := utf8.DecodeLastRuneInString(text[:end])
		next, _ := utf8.DecodeRuneInString(text[end:])
		if !continuesAccount(last) || !continuesAccount(next) {
			for _, name := range m.namesOf(text[:end]) {
				out = append(out, name+text[end:])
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
