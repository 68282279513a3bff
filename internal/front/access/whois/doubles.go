package whois

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Double is an account that probably belongs to the same person as another one.
type Double struct {
	User  event.Principal
	Other Match
}

// String returns a sentence for administrators, in ASCII.
func (d Double) String() string {
	return fmt.Sprintf("%+q may be a second account of one person: %s", d.User.Address(), d.Why())
}

// Why says what the two accounts have in common.
func (d Double) Why() string {
	if d.Other.By == ByAddress {
		return fmt.Sprintf("the mail address of %+q names the account %+q", d.User.Address(), d.Other.User.Address())
	}
	return d.Other.String()
}

// Advice says why doubles matter, and what to do.
const Advice = "information barriers, legal holds and supervision do not follow a person to a second account. " +
	"If it is one person, remove the account that is not needed; otherwise give each its own mail address"

// DoublesOf returns the doubles of an account, which need not exist yet.
func DoublesOf(st *chat.State, user event.Principal, info *event.UserInfo) (doubles []Double) {
	if info.Bot || user.Parked() {
		return nil
	}
	for _, m := range Find(st, Clues{Addresses: slices.Compact([]string{user.Address(), info.Email})}) {
		if m.User != user {
			doubles = append(doubles, Double{user, m})
		}
	}
	return doubles
}

// Doubles returns the doubles of which at least one account is enabled. It leaves out a successor to an address, if a
// directory or the provider tells the two people apart.
func Doubles(st *chat.State) []Double {
	return collect(st, func(u *chat.User) []Double {
		if !st.Enabled(u.URI) {
			return nil
		}
		return slices.DeleteFunc(DoublesOf(st, u.URI, &u.Info), func(d Double) bool {
			return d.Other.By == ByFormerAddress && areToldApart(st, d.User, d.Other.User)
		})
	})
}

func areToldApart(st *chat.State, a, b event.Principal) bool {
	source := st.Directory().User(a).Info.Origin.Directory
	if source != "" && source == st.Directory().User(b).Info.Origin.Directory {
		return true
	}
	binding, bound := st.Binding(a)
	return bound && IsAnotherSubject(st, b, binding.Issuer, binding.Subject)
}

// IsAnotherSubject reports whether a provider knows the owner of an account as somebody other than a subject.
func IsAnotherSubject(st *chat.State, user event.Principal, issuer, subject string) bool {
	binding, bound := st.Binding(user)
	return bound && binding.Issuer == issuer && binding.Subject != subject
}

// NewDoubles returns the doubles of the accounts that have got their address or mail address since an earlier state.
func NewDoubles(before, after *chat.State) []Double {
	return collect(after, func(u *chat.User) []Double {
		if u.Revision <= before.Offset() {
			return nil
		}
		old := before.Directory().User(u.URI)
		if old != nil && directory.Mailbox(old.Info.Email) == directory.Mailbox(u.Info.Email) {
			return nil
		}
		return DoublesOf(after, u.URI, &u.Info)
	})
}

// collect returns enough doubles to name each account that has one, and not every pair of a shared mailbox.
func collect(st *chat.State, doublesOf func(*chat.User) []Double) (doubles []Double) {
	named := map[event.Principal]bool{}
	for u := range st.Directory().UsersIn(chat.Everyone) {
		for _, d := range doublesOf(u) {
			if !named[d.User] || !named[d.Other.User] {
				doubles = append(doubles, d)
			}
			named[d.User], named[d.Other.User] = true, true
		}
	}
	return doubles
}

// Warnings names the first of some doubles, and ends with Advice.
func Warnings(doubles []Double) (warnings []string) {
	const maxNamed = 20
	if len(doubles) == 0 {
		return nil
	}
	for _, d := range doubles[:min(len(doubles), maxNamed)] {
		warnings = append(warnings, d.String())
	}
	if more := len(doubles) - maxNamed; more > 0 {
		warnings = append(warnings, fmt.Sprintf("and %d more; `parley user doubles` lists those that exist", more))
	}
	return append(warnings, Advice)
}
