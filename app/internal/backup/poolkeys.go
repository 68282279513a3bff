package backup

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/secrets"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

var errNoKeys = errors.New("the backup lacks the key that decrypts the users' passwords and second factors; " +
	"only encrypted backups can include it. Give the old pool's pool.key with --signing-key FILE; " +
	"or restore with --no-passwords, and replace these secrets")

// checkKeys returns the stored secrets that must be replaced. It refuses signing keys of another pool, with which users
// could not sign in. noPasswords says that this does not matter.
func checkKeys(file []byte, s *chat.State, noPasswords bool) ([]adminapi.UnsafeSecrets, error) {
	if file == nil {
		return secrets.Unsafe(s, nil), nil
	}
	const advice = "Give the pool.key of the pool that was backed up, with --signing-key FILE"
	keys, err := pki.ParseSigningKeys("the key file", string(file))
	if err != nil {
		return nil, err
	}
	if domain := strings.TrimSuffix(keys[0].Name(), pki.SigningName); domain != s.Domain() {
		return nil, fmt.Errorf("wrong key: it belongs to the pool %s, and the backup to %s. %s",
			domain, s.Domain(), advice)
	}
	vault, err := passwords.NewRotatingVault(
		func() ([]passwords.Key, error) { return pki.VaultKeys(keys), nil },
		func() passwords.KeyHistory { return secrets.KeyHistory(s) })
	if err != nil {
		return nil, err
	}
	if missing := secrets.Unreadable(s, vault); len(missing) > 0 && !noPasswords {
		var kinds []string
		for _, group := range missing {
			kinds = append(kinds, fmt.Sprintf("the %s of %d", group.Kind, group.Count))
		}
		return nil, fmt.Errorf("wrong key: it does not decrypt %s of the accounts. %s; or add --no-passwords, and "+
			"replace these secrets", strings.Join(kinds, " and "), advice)
	}
	return secrets.Unsafe(s, vault), nil
}

// addKeys gives the nodes the old signing keys, behind their new one. The old ones open the passwords.
func addKeys(p *pooldir.Pool, keys []byte) error {
	for _, key := range strings.Fields(string(bytes.TrimSpace(keys))) {
		if err := p.AddSigningKey(key); err != nil {
			return err
		}
	}
	return nil
}
