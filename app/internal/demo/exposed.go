package demo

import (
	"cmp"
	"slices"
	"strings"

	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

// Exposed returns the addresses of the enabled demo accounts that still have the public password, even if they were
// renamed. A pool that was restored from a demo pool has these accounts without the setting demo.
func Exposed(s *chat.State, vault *passwords.Vault) (addresses []string) {
	names := Users()
	for _, admin := range admins {
		names = append(names, admin.name)
	}
	for u := range s.Users() {
		name, _, _ := strings.Cut(cmp.Or(u.Secret.User, u.URI).Address(), "@") // when the password was set
		if !u.Info.Enabled || !slices.Contains(names, name) {
			continue
		}
		// Nobody can sign in with a password that the vault cannot open, and the health check passwords reports it.
		if hashes, err := vault.Open(u.URI, &u.Secret); err == nil && hashes.Match(u.URI, Password) {
			addresses = append(addresses, u.URI.Address())
		}
	}
	slices.Sort(addresses)
	return addresses
}
