package doctor

import "parley/internal/front/access/whois"

// doubleAccounts gives only hints, because two people may share a mailbox, and a successor may inherit an address.
func doubleAccounts(f Facts, out *findings) {
	const maxNamed = 10
	doubles := f.SignIn.Doubles
	for _, d := range doubles[:min(len(doubles), maxNamed)] {
		out.hint("accounts", "%s and %s may be one person: %s", d.User.Address(), d.Other.Address(), d.Why)
	}
	if len(doubles) > 0 {
		out.hint("accounts", "%s. `parley user doubles` lists all such pairs (%d)", whois.Advice, len(doubles))
	}
}
