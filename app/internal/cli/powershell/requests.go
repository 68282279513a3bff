package powershell

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/app/internal/cli/verbs"
	"parley/projections/chat/roles"
)

// request is what the runtime knows of a cmdlet.
type request struct {
	Run          string // the function that does the work
	Method, Path string
	Type         string // see typeOf
	ArgKey       string `json:",omitempty"` // the field for the name of a new object
	DefaultScope string `json:",omitempty"`
	TakesReason  bool   `json:",omitempty"`
	Returns      bool   `json:",omitempty"`
	Lacks        string `json:",omitempty"`
	Parameters   map[string]parameter

	cmdlet *Cmdlet
	verb   verbs.Verb
}

// otherCommands describes the commands that are not in the table of verbs.
func otherCommands() []verbs.Verb {
	selectors := slices.Clone(verbs.ExportOptions)
	for i := range selectors {
		selectors[i].Query = true
		if selectors[i].Name == "category" {
			selectors[i].Field = "scope"
		}
	}
	return []verbs.Verb{
		{Words: "data export", Short: "Export users, categories, rooms and messages to a file",
			Method: http.MethodGet, Path: "/data/export", Right: roles.DataExport, Options: selectors},
		{Words: "data import", Short: "Import a file that parley has exported or converted",
			Method: http.MethodPost, Path: "/data/import", Right: roles.DataImport,
			Options: []verbs.Option{verbs.Reason}},
		{Words: "pool transfer", Short: "Does nothing: a pool fails over by itself", Method: http.MethodPost},
		{Words: "test message", Short: "Is an error: the module has no SIP client", Method: http.MethodGet},
	}
}

// requestOf maps a cmdlet to its command.
func requestOf(c *Cmdlet) (request, error) {
	all := slices.Concat(verbs.All(), otherCommands())
	i := slices.IndexFunc(all, func(v verbs.Verb) bool { return v.Words == c.Command })
	if i < 0 {
		return request{}, fmt.Errorf("%s: there is no command %q", c.Name, c.Command)
	}
	verb := all[i]
	r := request{Run: c.run, Method: verb.Method, Path: verb.Path, Type: typeOf(&verb), ArgKey: verb.ArgKey,
		DefaultScope: verb.ArgElse, Returns: c.returns, Lacks: c.lacks, Parameters: map[string]parameter{},
		cmdlet: c, verb: verb}
	r.TakesReason = slices.ContainsFunc(verb.Options, func(o verbs.Option) bool { return o.Name == verbs.Reason.Name })
	switch {
	case r.Run != "":
	case !verb.Changes():
		r.Run = "Get-Objects"
	case verb.Arg == verbs.Fresh:
		r.Run = "Add-Object"
	case verb.Method == http.MethodDelete && objectTypes[r.Type].Naming == byScope:
		r.Run = "Remove-Settings"
	default:
		r.Run = "Edit-Object"
	}
	for name := range strings.FieldsSeq(c.params) {
		p, err := parameterOf(c, &verb, name)
		if err != nil {
			return r, err
		}
		r.Parameters[name] = p
	}
	return r, nil
}
