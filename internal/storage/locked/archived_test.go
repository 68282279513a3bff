package locked

import (
	"net/http"
	"strings"
	"testing"

	"parley/compliance/eml"
	"parley/internal/storage/s3/s3test"
)

// An object in Glacier is one finding, and the other objects are read back.
func TestArchivedObject(t *testing.T) {
	p := newPool(t, &eml.Kind)
	p.deliver()
	all, readable := map[string]string{}, map[string]string{}
	p.faults(all)
	name, _ := p.named(".eml")
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if strings.HasSuffix(r.URL.Path, name) && !r.URL.Query().Has("retention") {
			s3test.Refuse(w, http.StatusForbidden, "InvalidObjectState")
			return
		}
		serve(w, r)
	})
	if deep, _ := p.faults(readable); deep != "archived" || len(readable) != len(all)-1 {
		t.Errorf("findings: %q; %d of %d files were read", deep, len(readable), len(all))
	}
}
