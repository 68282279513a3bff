package answer

import (
	"net/http"
	"net/url"
	"strings"

	"parley/projections/chat"
)

// Proxies refuse or rewrite some names in a path, such as those with a slash, but leave the query alone. So a request
// may have Placeholder in its path, and the name in the parameter InPath: /holds/-?in_path=2026%2F14.
const (
	Placeholder = "-"
	InPath      = "in_path"
)

// UnsafeInPath reports whether a name belongs into the parameter InPath. console/request.js has the same rule.
func UnsafeInPath(name string) bool {
	return name == "." || name == ".." || name == Placeholder || strings.ContainsAny(name, `/\%;?#`)
}

// FillPath replaces the placeholders in the path of a request by the values of InPath, in their order. Afterwards the
// request is as if the names had been in its path. Call it after the route was chosen, which a name cannot change.
func FillPath(r *http.Request) error {
	query, err := url.ParseQuery(r.URL.RawQuery)
	names := query[InPath]
	if len(names) == 0 {
		return nil
	}
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "the query of the address is not valid: %v", err)
	}
	_, route, _ := strings.Cut(r.Pattern, "/")
	var plain, escaped strings.Builder
	placeholders := 0
	for segment := range strings.SplitSeq(route, "/") {
		if wildcard, ok := strings.CutPrefix(segment, "{"); ok {
			wildcard = strings.TrimSuffix(wildcard, "}")
			if r.PathValue(wildcard) == Placeholder {
				if placeholders < len(names) {
					r.SetPathValue(wildcard, names[placeholders])
				}
				placeholders++
			}
			segment = r.PathValue(wildcard)
		}
		if segment == "" {
			return chat.Refuse(chat.CodeInvalid, "parameter %s is empty; give a name", InPath)
		}
		plain.WriteString("/" + segment)
		escaped.WriteString("/" + EscapeSegment(segment))
	}
	if placeholders != len(names) {
		return chat.Refuse(chat.CodeInvalid, "parameter %s is given %d times, but %d names in the path are %q",
			InPath, len(names), placeholders, Placeholder)
	}
	query.Del(InPath)
	filled := *r.URL
	filled.Path, filled.RawPath, filled.RawQuery = plain.String(), escaped.String(), query.Encode()
	r.URL = &filled
	return nil
}

// EscapeSegment escapes a name for a path. Unlike url.PathEscape it also escapes "." and "..".
func EscapeSegment(name string) string {
	if name == "." || name == ".." {
		return strings.Repeat("%2E", len(name))
	}
	return url.PathEscape(name)
}
