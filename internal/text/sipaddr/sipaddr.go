// Package sipaddr reads SIP addresses that people have typed. In such a text a semicolon can begin the parameters of
// the address, or the next entry of a list.
package sipaddr

import (
	"regexp"
	"strings"

	"parley/log/event"
)

const (
	// parameter has the names of RFC 3261, 5626 and 5627, those of Microsoft's clients, and private ones.
	parameter = `; *(?:transport|user|method|ttl|maddr|lr|tag|ob|gr|gruu|grid|opaque|epid|(?:ms|x)-[\w-]+)` +
		`(?:=[^\s,;?@]*)?`
	headers = `\?[\w-]+=[^\s,;]*`
)

var parameters = regexp.MustCompile(`(?i)^(?:` + parameter + `)*(?:` + headers + `)?[\s,;]*$`)

// OnlyParameters reports whether the text after an address has nothing but its parameters and headers.
func OnlyParameters(rest string) bool { return parameters.MatchString(rest) }

// Rest returns what event.UserPrincipal would cut off a text, unless that is only parameters and headers.
func Rest(text string) string {
	if i := strings.IndexAny(text, ";?"); i >= 0 && !OnlyParameters(text[i:]) {
		return strings.TrimSpace(text[i:])
	}
	return ""
}

// Principal is event.UserPrincipal for a typed text. The result keeps a Rest, so that it is nobody's address.
func Principal(text string) event.Principal {
	return event.UserPrincipal(text) + event.Principal(event.FoldName(Rest(text)))
}
