package rules

import (
	"strings"
	"unicode/utf8"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// CheckLine refuses text that is not one line of UTF-8 of at most limit bytes. Text that passes can be written to the
// log and used in a row key.
func CheckLine(what, text string, limit int) error {
	if len(text) > limit {
		return refusal.Refuse(refusal.CodeTooLarge, "%s has %d bytes; the maximum is %d", what, len(text), limit)
	}
	plain := true
	for i := 0; i < len(text) && plain; i++ {
		plain = text[i] >= 0x20 && text[i] < 0x7f
	}
	if plain {
		return nil
	}
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return r < 0x20 || r == 0x7f }) {
		return refusal.Refuse(refusal.CodeInvalid, "%s has control characters or is not UTF-8", what)
	}
	return nil
}

// CheckTitle refuses a name that is empty, not one line of UTF-8, or longer than limit characters.
func CheckTitle(what, name string, limit int) error {
	if name == "" {
		return refusal.Refuse(refusal.CodeInvalid, "the name of the %s is missing", what)
	}
	return CheckText("the name of the "+what, name, limit)
}

// CheckText refuses text that is not one line of UTF-8 of at most limit characters.
func CheckText(what, text string, limit int) error {
	if n := utf8.RuneCountInString(text); n > limit {
		return refusal.Refuse(refusal.CodeTooLarge, "%s has %d characters; the maximum is %d", what, n, limit)
	}
	return CheckLine(what, text, limit*utf8.UTFMax)
}

// CheckName refuses a name that is empty or not one line of UTF-8 of at most MaxNameBytes.
func CheckName(what, name string) error {
	if name == "" {
		return refusal.Refuse(refusal.CodeInvalid, "the name of the %s is missing", what)
	}
	return CheckLine("the name of the "+what, name, MaxNameBytes)
}

// CheckFeedName refuses an invalid name for a feed. Feeds write it into file names.
func CheckFeedName(name string) error {
	bad := func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r))
	}
	if name == "" || len(name) > 64 || name[0] == '.' || strings.ContainsFunc(name, bad) {
		return refusal.Refuse(refusal.CodeInvalid, "feed name %q is not valid; use 1 to 64 letters, digits, dots, hyphens or underscores, and no dot in front", name)
	}
	return nil
}

// CheckPrincipal refuses an invalid principal. what begins the text, and may be empty.
func CheckPrincipal(what string, p event.Principal) error {
	if what != "" {
		what += ": "
	}
	if err := CheckLine(what+"a principal", string(p), MaxPrincipalBytes); err != nil {
		return err
	}
	if state.IsUser(p) || p == event.Everyone {
		return nil
	}
	if d, ok := p.Domain(); ok && d != "" && d == strings.ToLower(d) && !strings.ContainsAny(d, " @") {
		return nil
	}
	if id, ok := p.Group(); ok && event.IsGUID(string(id)) {
		return nil
	}
	if id, ok := p.Unit(); ok && event.IsGUID(string(id)) {
		return nil
	}
	return refusal.Refuse(refusal.CodeInvalid, "%s%q is not a principal; use \"user@domain\", "+
		"\"domain:NAME\", \"group:GUID\", \"ou:GUID\" or \"*\", in lower case", what, p)
}

// CheckPrincipals refuses a list that is too long or has an invalid principal.
func CheckPrincipals(what string, list []event.Principal) error {
	if len(list) > MaxPrincipals {
		return refusal.Refuse(refusal.CodeTooLarge, "%s: a list has %d principals; the maximum is %d", what, len(list), MaxPrincipals)
	}
	for _, p := range list {
		if err := CheckPrincipal(what, p); err != nil {
			return err
		}
	}
	return nil
}

func CheckOrigin(o *Origin) error {
	if o.By == "" {
		return refusal.Refuse(refusal.CodeInvalid, "the command does not say who gives it")
	}
	if err := CheckLine("principal", string(o.By), MaxPrincipalBytes); err != nil {
		return err
	}
	if err := CheckLine("endpoint", string(o.Endpoint), MaxPrincipalBytes); err != nil {
		return err
	}
	return CheckLine("node", string(o.Node), MaxNameBytes)
}

// Limits of names and lists.
const (
	MaxNameBytes        = 256
	MaxNameCharacters   = 256 // of a room, a category, an administrator; of a description (database tblNode)
	MaxTopicCharacters  = 250
	MaxDescriptionBytes = 1024
	MaxPrincipalBytes   = 512     // of a principal or an endpoint
	MaxPrincipals       = 100_000 // in one list of a category or one change of a room
)
