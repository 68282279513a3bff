package userinput

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// separators divide the items of a list.
const separators = ",;"

// NamesNothing reports whether a text has only spaces, invisible characters and separators of lists. That is what
// remains of "$A" or "$A,$B" if the variables are not set.
func NamesNothing(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool {
		return !unicode.IsSpace(r) && !invisible(r) && !strings.ContainsRune(separators, r)
	})
}

// MayBeList reports whether a text has a separator of lists.
func MayBeList(text string) bool { return strings.ContainsAny(text, separators) }

var (
	// dnPart matches the start of a part of a distinguished name.
	dnPart = regexp.MustCompile(`^\s*(?:[A-Za-z][A-Za-z0-9-]*|\d+(?:\.\d+)*)\s*=`)
	// quotedItem matches an item in double quotes that has a separator, and the separator after it.
	quotedItem = regexp.MustCompile(`^\s*"([^"]*[,;][^"]*)"\s*(?:[,;]|$)`)
	// quotedName matches an address after a name in double quotes, and the separator after it.
	quotedName = regexp.MustCompile(`^\s*("[^"]*"\s*<[^<>]*@[^<>]*>)\s*(?:[,;]|$)`)
	// addressList matches a list that begins with an address. The address may follow a name, in angle brackets. The
	// parameters of a SIP address have an equals sign.
	addressList = regexp.MustCompile(`^(?:\s*[^\s,;=@"]+@[^\s,;=@"]+|[^=@<]*<[^\s,;=<>]+@[^\s,;=<>]+>)\s*[,;][^=]*$`)
)

// Split splits lists at commas and semicolons, and leaves out empty items. These do not separate:
//
//   - the commas of a distinguished name: a part like OU=x belongs to an earlier part like CN=y. So two distinguished
//     names must be separated by a semicolon or given one by one;
//   - those inside an item in double quotes, which are removed, or inside a quoted name before an address;
//   - a character after a backslash, which is not removed.
func Split(texts []string) (items []string) {
	for _, rest := range texts {
		inDN := false // the last item is a distinguished name that may continue
		for rest != "" {
			quoted := quotedItem.FindStringSubmatch(rest)
			if quoted == nil {
				quoted = quotedName.FindStringSubmatch(rest)
			}
			if quoted != nil {
				items, rest, inDN = append(items, quoted[1]), rest[len(quoted[0]):], false
				continue
			}
			end := endOfItem(rest)
			item := strings.TrimSpace(rest[:end])
			isPart := dnPart.MatchString(item)
			switch {
			case item == "":
			case isPart && inDN:
				items[len(items)-1] += "," + item
			default:
				items = append(items, item)
			}
			inDN = isPart && strings.HasPrefix(rest[end:], ",")
			rest = rest[min(end+1, len(rest)):]
		}
	}
	return items
}

// endOfItem returns the index of the first separator that is not escaped, or the length of the text.
func endOfItem(text string) int {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case ',', ';':
			return i
		}
	}
	return len(text)
}

// SplitAddresses splits only the lists that begin with an address, and keeps the other texts. Such a list must not be
// looked up as one name, because a SIP address ends at a semicolon: the others would be lost.
func SplitAddresses(texts []string) (items []string) {
	for _, text := range texts {
		if addressList.MatchString(text) {
			items = append(items, Split([]string{text})...)
		} else {
			items = append(items, text)
		}
	}
	return items
}

// maxNameParts is the number of items of which Regroup puts a name together at most.
const maxNameParts = 4

// Regroup returns the names that some texts mean, where names may have commas. A text that is the name of something
// stays whole, and other texts are split. Neighbouring items are then joined if they are a name together, and one of
// them is none alone. Unknown names and empty texts remain, for the caller to refuse.
func Regroup(texts []string, exists func(name string) bool) (names []string) {
	var items []string
	for _, text := range SplitAddresses(texts) {
		if !MayBeList(text) || NamesNothing(text) || exists(text) {
			items = append(items, text)
		} else {
			items = append(items, Split([]string{text})...)
		}
	}
	if len(items) < 2 {
		return items
	}
	known := make([]bool, len(items))
	for i, item := range items {
		known[i] = exists(item)
	}
	for i := 0; i < len(items); {
		name, parts := firstName(items[i:], known[i:], exists)
		names = append(names, name)
		i += parts
	}
	return names
}

// firstName returns the name with which some items begin, and the number of its parts.
func firstName(items []string, known []bool, exists func(string) bool) (name string, parts int) {
	for parts = min(maxNameParts, len(items)); parts > 1 && slices.Contains(known[:parts], false); parts-- {
		if slices.ContainsFunc(items[:parts], NamesNothing) {
			continue
		}
		for _, separator := range []string{", ", ",", "; "} {
			if name = strings.Join(items[:parts], separator); !addressList.MatchString(name) && exists(name) {
				return name, parts
			}
		}
	}
	return items[0], 1
}
