package setup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"parley/app/internal/config"
)

func TestKeyThatOnlyRootCanReadIsFound(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as another user")
	}
	dir, err := os.MkdirTemp("", "parley-access") // the service's user cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	const service = 54321
	file, key := filepath.Join(dir, "parley.yaml"), filepath.Join(dir, "key.pem")
	err = errors.Join(os.Chown(dir, service, service), os.WriteFile(key, nil, 0o600), os.WriteFile(file, nil, 0o600),
		os.Chown(file, service, service))
	if err != nil {
		t.Fatal(err)
	}
	c := &config.Config{Data: dir, TLS: config.TLS{PublicKey: key}}
	if found := UnreadableByService(file, c); len(found) != 1 || found[0].Key != "tls.public_key" {
		t.Errorf("with a key of root: %v", found)
	}
	if err := os.Chown(key, service, service); err != nil {
		t.Fatal(err)
	}
	if found := UnreadableByService(file, c); found != nil {
		t.Errorf("with a key of the service: %v", found)
	}
}
