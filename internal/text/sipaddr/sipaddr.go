// Package sipaddr reads SIP addresses that people have typed. In such a text a semicolon can begin the parameters of
// the address, or the next entry of a list.
package sipaddr

import (
	"regexp"
	"strings"

	"parley/log/event"
)

const (
	// parameter is any name with a value, or one of the names that RFC 3261, 5626, 5627 and Microsoft use without one.
	parameter = `; *(?:[\w.+-]+=[^\s,;?@]*|lr|ob|gr|gruu|grid|(?:ms|x)-[\w-]+)`
	headers   = `\?[\w-]+=[^\s,;]*`
)

var (
	parameters        = regexp.MustCompile(`(?i)^(?:` + parameter + `)*(?:` + headers + `)?[\s,;]*$`)
	distinguishedName = regexp.MustCompile(`(?i); *(?:cn|ou|dc|uid|o)=`)
)

// OnlyParameters reports whether the text after an address has nothing but its parameters and headers.
func OnlyParameters(rest string) bool {
	return parameters.MatchString(rest) && !distinguishedName.MatchString(rest)
}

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
