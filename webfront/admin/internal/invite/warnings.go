package invite

import (
	"fmt"
	"slices"

	"parley/internal/front/access/whois"
	"parley/projections/chat"
)

// providerWarnings says where the provider may not send the address of an invited account, by which alone the first
// sign-in finds it.
func (q *request) providerWarnings() (warnings []string) {
	if q.server.SingleSignOn == nil || q.guests != nil {
		return nil
	}
	isNamedByMailbox := func(v *invitation) bool { return v.User.Address() == v.mailbox }
	if claim := q.server.SingleSignOn.Claim(); claim != "email" {
		if !slices.ContainsFunc(q.invitations, isNamedByMailbox) {
			return nil
		}
		return []string{fmt.Sprintf("%s names people by the claim %s. Somebody whose claim is not their mail address "+
			"is refused, or gets a second account. Before they sign in, run `parley user set MAIL --address CLAIM`",
			q.out.Provider, claim)}
	}
	for _, v := range q.invitations {
		if !isNamedByMailbox(v) {
			warnings = append(warnings, fmt.Sprintf("if %s knows %s as %s, the sign-in is refused; "+
				"run `parley user set %[2]s --address %[3]s`", q.out.Provider, v.User.Address(), v.mailbox))
		}
	}
	return warnings
}

// duplicateWarnings names the people of the list who may have two accounts already.
func (q *request) duplicateWarnings(st *chat.State) []string {
	var duplicates []whois.Duplicate
	for _, person := range q.out.People {
		if account, exists := st.User(person.User); exists {
			duplicates = append(duplicates, whois.DuplicatesOf(st, account.URI, &account.Info)...)
		}
	}
	return whois.Warnings(duplicates)
}
