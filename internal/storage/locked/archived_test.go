package locked

import (
	"net/http"
	"strings"
	"testing"

	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/s3/s3test"
)

// An object in Glacier is one finding, and the other objects are read back.
func TestArchivedObject(t *testing.T) {
	p := newPool(t, &eml.Kind)
	p.deliver()
	all, readable := map[string]string{}, map[string]string{}
	p.faults(all)
	p.moveToGlacier(".eml")
	if deep, _ := p.faults(readable); deep != "archived" || len(readable) != len(all)-1 {
		t.Errorf("findings: %q; %d of %d files were read", deep, len(readable), len(all))
	}
}

func TestArchivedFileOfRetiredDeliveryIsNoFault(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	delivered := p.deliver()
	p.moveToGlacier(".txt")
	if deep, _ := p.faults(nil); deep != "archived" {
		t.Fatalf("before the retirement: %q", deep)
	}
	p.do(&chatcmd.RetireDeliveries{Feed: feed, Last: delivered.Last, Until: p.State().At()})
	if deep, _ := p.faults(nil); deep != "" {
		t.Errorf("after the retirement: %q", deep)
	}
}

func (p *pool) moveToGlacier(suffix string) {
	name, _ := p.named(suffix)
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if strings.HasSuffix(r.URL.Path, name) && !r.URL.Query().Has("retention") {
			s3test.Refuse(w, http.StatusForbidden, "InvalidObjectState")
			return
		}
		serve(w, r)
	})
}
