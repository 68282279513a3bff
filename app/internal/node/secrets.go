package node

import (
	"cmp"
	"time"

	"parley/app/internal/pki"
	"parley/internal/admin/secrets"
	"parley/projections/chat/passwords"
	"parley/sipfront/kerberos"
)

// openVault creates the vault that encrypts passwords and other secrets. Its keys are derived from those that sign
// checkpoints, because every node has them.
func (n *Node) openVault() (err error) {
	if n.cfg.SigningKey == "" {
		n.logger.Warn("signing_key is not set, so the pool cannot encrypt passwords: " +
			"users can sign in only with Digest, whose hashes are stored unencrypted")
		return nil
	}
	history := func() passwords.KeyHistory { return secrets.KeyHistory(n.views.State()) }
	n.vault, err = passwords.NewRotatingVault(pki.KeyFile(n.cfg.SigningKey).VaultKeys, history)
	return err
}

// lastingSeeds returns the secret for the keys of Web Push and for the fingerprints of secret settings. Changing it
// ends all subscriptions, so only a revocation does.
func (n *Node) lastingSeeds() ([][]byte, error) {
	st := n.views.State()
	_, successor := st.SigningKeys().Revoked()
	file := pki.KeyFile(n.cfg.SigningKey)
	key, err := file.Signing(n.id, successor)
	if err != nil { // the pool was restored without its keys
		key, err = file.Signing(n.id, st.SigningKeys().Active())
	}
	if err != nil {
		return nil, err
	}
	return [][]byte{key.Seed}, nil
}

func (n *Node) keytabProblem() (problem error) {
	for _, keytab := range []*kerberos.Acceptor{n.sipKeytab.Load(), n.webKeytab.Load()} {
		if keytab != nil {
			problem = cmp.Or(problem, keytab.Problem(time.Now()))
		}
	}
	return problem
}
