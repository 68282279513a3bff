package locked

import (
	"net/http"
	"reflect"
	"testing"

	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/storage/s3/s3test"
	"parley/internal/storage/takeover"
	"parley/log/event"
)

func TestReach(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	copied := s3test.NewLocked(t)
	want := func(what string, server *s3test.Locked, want takeover.Reach) {
		t.Helper()
		var lastFile event.Offset
		for _, e := range p.world.Events() {
			if r, ok := e.Event.(*event.FeedReceipt); ok && r.Name != "" {
				lastFile = e.Offset
			}
		}
		p.Buckets[s3test.Bucket] = server.Open(t)
		before := server.Objects()
		if got, err := p.Reach(t.Context(), p.feed(), lastFile); got != want {
			t.Errorf("%s: %d, %v; want %d", what, got, err, want)
		}
		if !reflect.DeepEqual(before, server.Objects()) {
			t.Errorf("%s: the probe has stored something", what)
		}
	}
	if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
		t.Fatal(err)
	}
	for name, versions := range p.server.Objects() {
		copied.Set(name, versions...)
	}
	want("another bucket, before the first delivery", s3test.NewLocked(t), takeover.Chosen)
	want("the bucket, before the first delivery", p.server, takeover.Same)
	p.cut(0)
	p.finish()
	want("an old copy", copied, takeover.Different)
	want("another bucket", s3test.NewLocked(t), takeover.Different)
	want("the bucket", p.server, takeover.Same)
	const owner = inBucket + proof.FileOwner
	original := p.server.Objects()[owner][0]
	p.server.Set(owner)
	want("the bucket, whose oldest object has expired", p.server, takeover.Same)
	p.server.Set(owner, original, s3test.Stored{Marker: true})
	want("the bucket, with a delete marker", p.server, takeover.Same)
	p.server.Set(owner, original)
	p.server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if r.Method == http.MethodPut {
			s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
			return
		}
		serve(w, r)
	})
	want("a key that may only read", p.server, takeover.Unreachable)
}
