package cli

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"parley/internal/admin/adminapi"
)

func TestDrainWaitsForFeeds(t *testing.T) {
	type answer = []adminapi.FeedStatus
	own := answer{{Feed: "archive", Owner: "n1", State: "waiting"}}
	moved := answer{{Feed: "archive", Owner: "n2", State: "waiting"}}
	for name, c := range map[string]struct {
		answers []answer // nil is an error; the last one is repeated
		warning string
	}{
		"no feeds":          {[]answer{{}}, ""},
		"a paused feed":     {[]answer{{{Feed: "archive", Owner: "n1", State: "paused"}}}, ""},
		"it moves":          {[]answer{own, nil, own, moved}, ""},
		"it stays":          {[]answer{own}, "n1 keeps feed archive, because no other node"},
		"the pool is quiet": {[]answer{own, nil}, "n1 keeps feed archive"},
		"nothing is known":  {[]answer{nil}, "cannot tell whether n1 keeps a feed"},
	} {
		synctest.Test(t, func(t *testing.T) {
			asked := 0
			warnings := awaitFeedsMoved(t.Context(), "n1", func(context.Context) (answer, error) {
				next := c.answers[min(asked, len(c.answers)-1)]
				asked++
				if next == nil {
					return nil, errors.ErrUnsupported
				}
				return append(answer{}, next...), nil
			})
			got := strings.Join(warnings, "\n")
			if !strings.HasPrefix(got, c.warning) || c.warning == "" && (got != "" || asked != len(c.answers)) {
				t.Errorf("%s: %q after %d queries, want %q", name, got, asked, c.warning)
			}
		})
	}
}
