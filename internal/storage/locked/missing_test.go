package locked

import (
	"strings"
	"testing"

	"parley/compliance/jsonl"
	"parley/internal/storage/s3/s3test"
)

// Another bucket with the same name, as after a wrong endpoint, gets neither a delivery, nor a proof, nor a mark.
func TestEmptyFolderAfterReceipts(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	p.cut(0)
	p.finish()
	wrong := s3test.NewLocked(t)
	p.Buckets[s3test.Bucket] = wrong.Open(t)
	p.takeOver()
	p.cut(0)
	_, delivered := p.attempt()
	for what, err := range map[string]error{"delivery": delivered, "proof": p.seal(t.Context(), p.feed(), p.State()),
		"feed set": p.Claim(t.Context(), p.settings(), feed, false)} {
		if err == nil || !strings.Contains(err.Error(), "Are the endpoint and the bucket right?") {
			t.Errorf("%s: %v", what, err)
		}
	}
	if len(wrong.Objects()) > 0 {
		t.Errorf("it has %v", wrong.Objects())
	}
	p.set("folder=new", "lock=6y")
	if err := p.Claim(t.Context(), p.settings(), feed, false); err != nil {
		t.Errorf("a new folder: %v", err)
	}
}
