package locked

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/storage/s3/s3test"
)

func TestHoldWarning(t *testing.T) {
	const owner = inBucket + proof.FileOwner
	// The requests of a test, in their order.
	const read, set, readBack, remove = 1, 2, 3, 4
	for name, c := range map[string]struct {
		request       int32 // that gets the status and the code
		status        int
		code          string
		whatIf        bool
		before, after string
		warning       string
	}{
		"sound":           {after: "OFF"},
		"what if":         {whatIf: true},
		"foreign hold":    {before: "ON", after: "ON"},
		"SeaweedFS":       {request: read, status: 404, code: "NoSuchObjectLegalHold", after: "OFF"},
		"no holds":        {request: read, status: 501, code: "NotImplemented", warning: "NotImplemented"},
		"may not read":    {request: read, status: 403, code: "AccessDenied", warning: "s3:GetObjectLegalHold"},
		"may not set":     {request: set, status: 403, code: "AccessDenied", after: "OFF", warning: "s3:PutObjectL"},
		"ignored":         {request: set, status: 200, after: "OFF", warning: "ignores it"},
		"fails meanwhile": {request: readBack, status: 403, after: "OFF", warning: "cannot set"},
		"may not remove":  {request: remove, status: 403, after: "ON", warning: "remove it yourself"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPool(t, &jsonl.Kind)
			var requests atomic.Int32
			p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
				if r.URL.Query().Has("legal-hold") && requests.Add(1) == c.request {
					s3test.Refuse(w, c.status, c.code)
					return
				}
				serve(w, r)
			})
			if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
				t.Fatal(err)
			}
			p.setLegalHold(owner, c.before)
			got := p.HoldWarning(t.Context(), feed, &p.feed().Info, HoldProbe{OnlyRead: c.whatIf, Within: time.Hour})
			if (got == "") != (c.warning == "") || !strings.Contains(got, c.warning) {
				t.Errorf("the warning is %q, want %q", got, c.warning)
			}
			if hold := p.server.Objects()[owner][0].LegalHold; hold != c.after {
				t.Errorf("the hold is %q afterwards, want %q", hold, c.after)
			}
		})
	}
}

func TestCancelledProbeLeavesNoHold(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		serve(w, r)
		if r.Method == http.MethodPut {
			cancel()
		}
	})
	p.HoldWarning(ctx, feed, &p.feed().Info, HoldProbe{Within: time.Hour})
	if hold := p.server.Objects()[inBucket+proof.FileOwner][0].LegalHold; hold != "OFF" {
		t.Errorf("the hold is %q afterwards", hold)
	}
}
