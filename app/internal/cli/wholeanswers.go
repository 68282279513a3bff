package cli

import (
	"net/url"

	"parley/app/internal/cli/verbs"
)

// askForWholeAnswer adds to the query of a verb the parameters without which a node of release 0.7 leaves out a part
// of its answer.
func askForWholeAnswer(v *verbs.Verb, query url.Values) {
	for _, o := range v.Options {
		switch key := o.Key(); {
		case o.Name == verbs.AllTexts.Name && !query.Has(key), o.Name == verbs.Via.Name && query.Has("csv"):
			query.Set(key, "true")
		}
	}
}
