package contents

import (
	"regexp"
	"slices"
)

// SaltPattern matches a salt. A salt says nothing, and the receipt covers it. So only its form is checked: after an
// erasure nobody can compute it.
const SaltPattern = `[0-9a-f]{32,159}`

var (
	saltValue   = regexp.MustCompile(`^` + SaltPattern + `$`)
	saltComment = regexp.MustCompile(`^ salt ` + SaltPattern + ` $`)
)

// saltItem is the name of the item for a saltComment after an XML document. No element can have it.
const saltItem = "a comment with a salt"

// saltFields has the field that can have a salt, by the name of its item.
var saltFields = map[string]string{"line": "salt", "header": "X-Parley-Salt"}

// withoutSalts removes the salts from what a file says.
func withoutSalts(items []item) []item {
	for k := range items {
		if name, ok := saltFields[items[k].name]; ok {
			isSalt := func(f field) bool { return f.name == name && saltValue.MatchString(f.value) }
			items[k].fields = slices.DeleteFunc(items[k].fields, isSalt)
		}
	}
	if n := len(items); n > 0 && items[n-1].name == saltItem {
		return items[:n-1]
	}
	return items
}
