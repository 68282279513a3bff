package doctor

import "parley/internal/front/access/whois"

// duplicateAccounts gives only hints, because two people may share a mailbox, and a successor may inherit an address.
func duplicateAccounts(f Facts, out *findings) {
	const maxNamed = 10
	duplicates := f.SignIn.Duplicates
	for _, d := range duplicates[:min(len(duplicates), maxNamed)] {
		out.hint("accounts", "%s and %s may be one person: %s", d.User.Address(), d.Other.Address(), d.Why)
	}
	if len(duplicates) > 0 {
		out.hint("accounts", "%s. `parley user duplicates` lists all such pairs (%d)", whois.Advice, len(duplicates))
	}
}
