package verbs

import (
	"slices"

	"parley/projections/chat/roles"
)

// Purpose is an option of all commands whose reads the log records.
var Purpose = Option{Name: "purpose", Value: "TEXT", Query: true, Help: "why you read this; the log records it with the read"}

// explained adds the options with which administrators say why.
func explained(all []Verb) []Verb {
	for i := range all {
		switch v := &all[i]; {
		case v.Right == roles.MessageRead || v.Right == roles.LogRead:
			v.Options = append(slices.Clip(v.Options), Purpose)
		case roles.Erases(v.Right):
			v.Options = append(slices.Clip(v.Options), Option{Name: "reason", Value: "TEXT", Query: true, Help: "why you do this; the log records it with the change"})
		}
	}
	return all
}
