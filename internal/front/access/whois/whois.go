// Package whois answers "who is this?" for everything that makes or finds an account, so that one person does not get
// a second account, outside their information barriers and legal holds.
//
// Finding a person does not admit them: a successor may inherit an address, and one administrator can change a mail
// address. So each match says what it rests on, and the caller decides what that is enough for.
package whois

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"

	"parley/internal/text/mailaddr"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Evidence is what a match rests on.
type Evidence int

// The kinds of evidence, the strongest first.
const (
	BySubject Evidence = iota
	ByAddress
	ByMail
	ByFormerAddress
)

// maxSharing limits the matches by one mail address. Some directories give thousands of accounts the same one.
const maxSharing = 20

// Clues is what is known of somebody. Any part may be empty.
type Clues struct {
	Addresses       []string // each may be a present or former address of an account, or a mail address
	Issuer, Subject string   // at the single sign-on provider
}

// Match is an account that fits a clue.
type Match struct {
	User event.Principal
	By   Evidence
	Clue string
}

// String says why the account fits, in ASCII, so that a header can carry it.
func (m Match) String() string {
	if m.By == ByAddress {
		return fmt.Sprintf("the account %+q exists", m.User.Address())
	}
	relation := [...]string{
		BySubject: "has the provider's subject", ByMail: "has the mail address", ByFormerAddress: "had the address",
	}
	return fmt.Sprintf("the account %+q %s %+q", m.User.Address(), relation[m.By], m.Clue)
}

// Matches has each account once, with its strongest evidence, and the strongest match first.
type Matches []Match

// By returns the accounts that match by some kinds of evidence.
func (all Matches) By(kinds ...Evidence) (users []event.Principal) {
	for _, m := range all {
		if slices.Contains(kinds, m.By) {
			users = append(users, m.User)
		}
	}
	return users
}

// Ambiguous reports whether several accounts fit at present.
func (all Matches) Ambiguous() bool { return len(all.By(BySubject, ByAddress, ByMail)) > 1 }

// Find returns the accounts that fit some clues, including disabled ones. It reads only indexes.
func Find(st *chat.State, clues Clues) Matches {
	var all Matches
	if clues.Subject != "" {
		for _, user := range st.AccountsBoundTo(clues.Issuer, clues.Subject) {
			all = append(all, Match{user, BySubject, clues.Subject})
		}
	}
	for _, clue := range clues.Addresses {
		for _, address := range spellings(clue) {
			all = append(all, findAddress(st, address)...)
		}
	}
	slices.SortStableFunc(all, func(a, b Match) int { return cmp.Compare(a.By, b.By) })
	var distinct Matches
	for _, m := range all {
		if !slices.ContainsFunc(distinct, func(earlier Match) bool { return earlier.User == m.User }) {
			distinct = append(distinct, m)
		}
	}
	return distinct
}

func findAddress(st *chat.State, address string) (found Matches) {
	named := event.Principal("sip:" + address)
	if st.Directory().User(named) != nil {
		found = append(found, Match{named, ByAddress, address})
	}
	for _, user := range st.Directory().UsersWithMail(address, maxSharing) {
		if account := st.Directory().User(user); !isOnlyBot(&account.Info, &account.Secret) {
			found = append(found, Match{user, ByMail, address})
		}
	}
	for _, owner := range st.People().Owners(named) {
		if user := st.People().Account(owner.ID); user != "" && !owner.Present() {
			found = append(found, Match{user, ByFormerAddress, address})
		}
	}
	// An account is parked when its address is known to be another person's.
	return slices.DeleteFunc(found, func(m Match) bool { return m.User.Parked() })
}

// isOnlyBot reports whether no person can sign in to an account. Its mailbox is that of whoever looks after the bot.
func isOnlyBot(info *event.UserInfo, secret *event.Secret) bool {
	return info.Bot && directory.NoSecret(secret)
}

// spellings returns the forms in which an address may be stored, and none for a text that is no address.
func spellings(address string) []string {
	address = directory.Mailbox(address)
	local, domain, isAddress := strings.Cut(address, "@")
	if !isAddress {
		return nil
	}
	forms := []string{address, norm.NFD.String(address)}
	if ascii, valid := mailaddr.ASCII(address); valid {
		forms = append(forms, ascii)
	}
	if letters, err := idna.Punycode.ToUnicode(domain); err == nil {
		forms = append(forms, local+"@"+letters)
	}
	return slices.Compact(forms)
}
