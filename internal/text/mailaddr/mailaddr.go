// Package mailaddr decides which addresses the header of a mail can carry without SMTPUTF8.
package mailaddr

import (
	"net/mail"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"
)

// ASCII returns an address with its domain in Punycode. It reports false for a text that is not exactly one address,
// and for a local part that is not ASCII.
func ASCII(address string) (string, bool) {
	local, domain, _ := strings.Cut(address, "@")
	if strings.ContainsFunc(domain, unprintable) {
		// The tables of IDNA change with Unicode, and the bytes of an archive must not.
		encoded, err := idna.Punycode.ToASCII(norm.NFC.String(strings.ToLower(domain)))
		if err != nil {
			return "", false
		}
		address = local + "@" + encoded
	}
	parsed, err := mail.ParseAddress(address)
	if err != nil || parsed.Address != address || strings.ContainsFunc(address, unprintable) ||
		strings.Contains(address, "[") {
		return "", false
	}
	return address, true
}

// unprintable reports whether a character is not printable ASCII.
func unprintable(r rune) bool { return r <= ' ' || r > '~' }
