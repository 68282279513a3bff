package whois

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Duplicate is an account that probably belongs to the same person as another one.
type Duplicate struct {
	User  event.Principal
	Other Match
}

// String returns a sentence for administrators, in ASCII.
func (d Duplicate) String() string {
	return fmt.Sprintf("%+q may be a second account of one person: %s", d.User.Address(), d.Why())
}

// Why says what the two accounts have in common.
func (d Duplicate) Why() string {
	if d.Other.By == ByAddress {
		return fmt.Sprintf("the mail address of %+q names the account %+q", d.User.Address(), d.Other.User.Address())
	}
	return d.Other.String()
}

// Advice says why duplicates matter, and what to do.
const Advice = "information barriers, legal holds and supervision do not follow a person to a second account. " +
	"If it is one person, remove the account that is not needed; otherwise give each its own mail address"

// DuplicatesOf returns the duplicates of an account, which need not exist yet.
func DuplicatesOf(st *chat.State, user event.Principal, info *event.UserInfo) (duplicates []Duplicate) {
	if account, _ := st.User(user); isOnlyBot(info, &account.Secret) || user.Parked() {
		return nil
	}
	for _, m := range Find(st, Clues{Addresses: slices.Compact([]string{user.Address(), info.Email})}) {
		if m.User != user {
			duplicates = append(duplicates, Duplicate{user, m})
		}
	}
	return duplicates
}

// Duplicates returns the duplicates of which at least one account is enabled. It leaves out a successor to an address,
// if a directory or the provider tells the two people apart.
func Duplicates(st *chat.State) []Duplicate {
	return collect(st, func(u *chat.User) []Duplicate {
		if !st.Enabled(u.URI) {
			return nil
		}
		return slices.DeleteFunc(DuplicatesOf(st, u.URI, &u.Info), func(d Duplicate) bool {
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

// NewDuplicates returns the duplicates of the accounts whose address or mail address is new since an earlier state.
func NewDuplicates(before, after *chat.State) []Duplicate {
	return collect(after, func(u *chat.User) []Duplicate {
		if u.Revision <= before.Offset() {
			return nil
		}
		old := before.Directory().User(u.URI)
		if old != nil && directory.Mailbox(old.Info.Email) == directory.Mailbox(u.Info.Email) {
			return nil
		}
		return DuplicatesOf(after, u.URI, &u.Info)
	})
}

// collect returns enough duplicates to name each account that has one, and not every pair of a shared mailbox.
func collect(st *chat.State, duplicatesOf func(*chat.User) []Duplicate) (duplicates []Duplicate) {
	named := map[event.Principal]bool{}
	var u chat.User // one allocation for all
	for u = range st.Users() {
		for _, d := range duplicatesOf(&u) {
			if !named[d.User] || !named[d.Other.User] {
				duplicates = append(duplicates, d)
			}
			named[d.User], named[d.Other.User] = true, true
		}
	}
	return duplicates
}

// Warnings names the first of some duplicates, and ends with Advice.
func Warnings(duplicates []Duplicate) (warnings []string) {
	const maxNamed = 20
	if len(duplicates) == 0 {
		return nil
	}
	for _, d := range duplicates[:min(len(duplicates), maxNamed)] {
		warnings = append(warnings, d.String())
	}
	if more := len(duplicates) - maxNamed; more > 0 {
		warnings = append(warnings, fmt.Sprintf("and %d more; `parley user duplicates` lists those that exist", more))
	}
	return append(warnings, Advice)
}
