package accounts

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// CheckNameless returns why a user may not enter their own name, or nil.
func CheckNameless(s *state.State, user event.Principal) error {
	switch u := s.Dir.User(user); {
	case u == nil || hasName(s, u) || u.Info.Bot || u.Info.GuestUntil != 0:
		return refusal.Refuse(refusal.CodeForbidden, "only an administrator can change your name")
	case u.Info.Origin.Directory != "":
		return refusal.Refuse(refusal.CodeForbidden, "your name comes from the directory: ask an administrator")
	}
	return nil
}

// hasName reports whether an account has more than the default name, which is the start of its first address.
func hasName(s *state.State, u *state.User) bool {
	isDefault := func(p event.Principal) bool { return strings.HasPrefix(p.Address(), u.Info.DisplayName+"@") }
	return u.Info.DisplayName != "" && !slices.ContainsFunc(s.People().Find(u.URI).Addresses(), isDefault)
}

// SetOwnName compares the name with those behind information barriers too, because other people see both sides. Its
// refusal names nobody, and is of little use for guessing: the first wrong guess becomes the user's name.
func (d Decider) SetOwnName(c *chatcmd.SetOwnName) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the name", c.Name, plan.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	name := norm.NFC.String(strings.Join(strings.Fields(c.Name), " "))
	if err := checkOwnName(name); err != nil {
		return rules.Decision{}, err
	}
	if u := d.State.Dir.User(d.By); u != nil && u.Info.DisplayName == name { // a form was sent again
		return rules.Decision{}, nil
	}
	if err := CheckNameless(d.State, d.By); err != nil {
		return rules.Decision{}, err
	}
	wanted, checkable := lexicon.NewNameWithRuns(name)
	if !checkable || d.imitatesColleague(wanted, func(u *state.User) bool { return u.URI != d.By }) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"you cannot choose this name yourself; if it is yours, ask an administrator to enter it")
	}
	info := d.State.Dir.User(d.By).Info
	info.DisplayName = name
	return d.One("", &event.UserChanged{User: d.By, Info: info}, rules.Result{})
}

// checkOwnName admits no addresses, remarks, symbols or changes of the writing direction.
func checkOwnName(name string) error {
	const signs = " .,-'’·・\u200c\u200d" // Persian and Indic names need the joiners
	isForeign := func(r rune) bool {
		isText := unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) && !words.HasInvisible(string(r))
		return !isText && !strings.ContainsRune(signs, r)
	}
	if strings.ContainsFunc(name, isForeign) || !strings.ContainsFunc(name, unicode.IsLetter) {
		return refusal.Refuse(refusal.CodeInvalid,
			"a name needs letters, and can also have digits, spaces, full stops, commas, hyphens and apostrophes")
	}
	return rules.CheckLine("the name", name, plan.MaxNameBytes) // its normal form can be longer
}

// imitatesColleague reports whether a name resembles a name or an address of another account, even a disabled one.
func (d Decider) imitatesColleague(wanted *lexicon.Name, isColleague func(*state.User) bool) bool {
	resembles := func(text string) bool {
		local, _, isAddress := strings.Cut(text, "@")
		return text != "" && wanted.Resembles(text) || isAddress && wanted.Resembles(local)
	}
	for u := range d.State.Dir.UsersIn(event.Everyone) {
		known := [...]string{u.Info.DisplayName, u.URI.Address(), u.Info.Email, ""}
		if u.Info.GivenName != "" && u.Info.Surname != "" {
			known[len(known)-1] = u.Info.GivenName + " " + u.Info.Surname
		}
		if slices.ContainsFunc(known[:], resembles) && isColleague(new(*u)) { // a copy, so that u can be on the stack
			return true
		}
	}
	return false
}
