package apiclient

import (
	"net/http"
	"strings"

	"parley/internal/adminapi"
	"parley/internal/base/class"
)

// explainOlderNode returns an error with advice if a node has refused a request because it does not know its route, one
// of its parameters or one of its fields. Otherwise it returns nil. These are the texts of the releases.
func explainOlderNode(host string, p *adminapi.Problem) error {
	before, field, unknownField := strings.Cut(p.Detail, "json: unknown field ")
	_, parameter, unknownParameter := strings.Cut(p.Detail, " has no parameter ")
	var unknown string
	switch {
	case p.Status == http.StatusNotFound && strings.HasPrefix(p.Detail, "no such resource: "):
		unknown = "this request (" + p.Detail + ")"
	case p.Status != http.StatusBadRequest:
		return nil
	case unknownField && (before == "the JSON of the request is not valid: " || before == "read the body: "):
		unknown = "the field " + field + " of this request"
	case unknownParameter && strings.HasPrefix(parameter, `"`):
		unknown = "the parameter " + parameter + " of this request"
	default:
		return nil
	}
	return class.Errorf(p, "the node at %s does not know %s; it probably runs an older version than this program: "+
		"see docs/upgrade.md", host, unknown)
}
