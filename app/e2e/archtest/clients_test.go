package archtest

import (
	"slices"
	"testing"
)

// Clients of the admin API share only internal/admin/adminapi with its server.
func TestClientsDoNotImportTheServer(t *testing.T) {
	mayImport := []string{"app/internal/node", "app/internal/datadir/stopped", "webfront/admin"}
	for _, p := range load(t) {
		allowed := slices.ContainsFunc(mayImport, func(root string) bool { return within(p.path(), root) })
		if !allowed && slices.Contains(p.Imports, module+"/webfront/admin") {
			t.Errorf("%s imports webfront/admin: the requests and responses are in internal/admin/adminapi", p.path())
		}
	}
}
