package plan

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"parley/internal/text/plain"
	"parley/log/event"
)

// Limits of the directory (rules D1 and D6).
const (
	MaxNameBytes   = 256
	MaxTextBytes   = 1024 // of a description: 256 characters of at most 4 bytes
	MaxGroupsOf    = 1000
	MaxUnitDepth   = 32
	MaxMembers     = 100_000 // in one change
	maxHashBytes   = 64      // of a secret
	maxSealedBytes = 2048
	maxFaultBytes  = 512 // the text may contain parts of a file
)

// Class is the class of a Fault.
type Class uint8

// The classes.
const (
	Invalid Class = iota
	NotFound
	Conflict
	TooLarge
)

// Fault says why a change of the directory is refused.
type Fault struct {
	Class Class
	Rule  string          // D1 to D8
	Who   event.Principal // the principal that it is about, if any
	Text  string
}

// Error returns the text with the rule.
func (f *Fault) Error() string { return f.Text + " (rule " + f.Rule + ")" }

// Refuse makes a Fault. The text may contain parts of a file, so it is cut and made valid UTF-8.
func Refuse(c Class, rule string, who event.Principal, format string, args ...any) *Fault {
	text := fmt.Sprintf(format, args...)
	text = plain.Truncate(text, maxFaultBytes)
	return &Fault{Class: c, Rule: rule, Who: who, Text: text}
}

func line(what, text string, limit int) *Fault {
	if len(text) > limit {
		return Refuse(TooLarge, "D1", "", "%s has %d bytes; the maximum is %d", what, len(text), limit)
	}
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return r < 0x20 || r == 0x7f }) {
		return Refuse(Invalid, "D1", "", "%s has control characters or is not UTF-8", what)
	}
	return nil
}

// lines is line for several texts, each with what it is.
func lines(limit int, texts ...[2]string) *Fault {
	for _, t := range texts {
		if f := line(t[0], t[1], limit); f != nil {
			return f
		}
	}
	return nil
}

// name refuses an invalid name of a group or unit.
//
// Rule D1: A name is one line of at most 256 bytes. An id is a GUID in lower case. An account's address is
// `sip:user@domain` in lower case.
func name(what, text string) *Fault {
	if text == "" || text != strings.TrimSpace(text) {
		return Refuse(Invalid, "D1", "", "%s is empty, or has spaces around it", what)
	}
	return line(what, text, MaxNameBytes)
}

func guid(what, id string) *Fault {
	ok := len(id) == 36
	for i := 0; i < len(id) && ok; i++ {
		if i == 8 || i == 13 || i == 18 || i == 23 {
			ok = id[i] == '-'
		} else {
			ok = id[i] >= '0' && id[i] <= '9' || id[i] >= 'a' && id[i] <= 'f'
		}
	}
	if !ok {
		return Refuse(Invalid, "D1", "", "%s %q is not a GUID in lower case", what, id)
	}
	return nil
}

// IsUser reports whether p has the canonical form of an account: "sip:user@domain", lower case.
func IsUser(p event.Principal) bool {
	user, domain, ok := strings.Cut(p.Address(), "@")
	return ok && user != "" && domain != "" && !strings.Contains(domain, "@") && p == event.UserPrincipal(string(p)) &&
		!strings.ContainsAny(string(p), " \"<>,") && line("", string(p), 2*MaxNameBytes) == nil
}
