package shell

import (
	"errors"
	"fmt"
	"testing"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// A problem in the middle of an answer has the same exit code as at the start.
func TestExplain(t *testing.T) {
	for _, c := range []struct {
		err  error
		want int
	}{
		{fmt.Errorf("no node: %w", apiclient.ErrUnavailable), 3},
		{&adminapi.Problem{Code: string(chat.CodeUnavailable), Detail: "no leader"}, 3},
		{&adminapi.Problem{Code: string(chat.CodeConflict), Detail: "there is one"}, 1},
		{&adminapi.Problem{Code: adminapi.CodeCorrupt, Detail: "event 7"}, 4},
	} {
		err := Explain(c.err)
		if got := ExitCode(err); got != c.want || err.Error() != c.err.Error() {
			t.Errorf("%v: exit code %d (%v), want %d", c.err, got, err, c.want)
		}
		if !errors.Is(err, c.err) || errors.Is(c.err, event.ErrCorrupt) != errors.Is(err, event.ErrCorrupt) {
			t.Errorf("%v is lost in %v", c.err, err)
		}
	}
}
