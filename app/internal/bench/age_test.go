package bench

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/suite"
)

// TestAge runs all tasks on a tiny pool, and two of them again on the stored pools, with a baseline.
func TestAge(t *testing.T) {
	suite.Long(t)
	program, store := binaries.Parley(t), t.TempDir()
	measure := func(options ...string) (figures map[string]figure, progress string) {
		var out, log bytes.Buffer
		args := strings.Fields("age --people 10 --days 2 --imported 500 --for 0s --rounds 2 --json")
		args = append(append(args, "--parley", program, "--dir", store), options...)
		if code := run(t.Context(), args, &out, io.MultiWriter(&log, testLog{t})); code != exitDone {
			t.Fatalf("exit %d", code)
		}
		figures = map[string]figure{}
		for line := range bytes.Lines(out.Bytes()) {
			var f figure
			if err := json.Unmarshal(line, &f); err != nil {
				t.Fatal(err)
			}
			figures[f.Name] = f
		}
		return figures, log.String()
	}

	figures, _ := measure()
	for _, name := range []string{
		"disk for a person and year: backup", "export of a room with --selected-only: size",
		"complete export of a room: processor time", "the same at ten times the age: size",
		"rebuilding all projections: peak memory", "restoring until chat is served: time",
		"a new node until it is ready: time", "console, Activity: time", "restart after importing 500 messages: time",
		"memory of the node when the work is done", "proof of a barrier for the last days: size",
		"search in all that a person received: time", "a new node without copies until it is ready: time",
		"a start without projections on that log until all are complete: processor time",
		"preparing from nothing: processor time", "prepared restore until chat is served: processor time",
		"the same after a new full backup: processor time", "prepared restore until the first export: time",
		"prepared restore at four times the age: processor time",
	} {
		if figures[name].Value <= 0 {
			t.Errorf("%s: %+v", name, figures[name])
		}
	}

	const joinsAndParts = 10 * 2 * 4 * 28
	if events := figures["a log that clients wrote"].Value; events < joinsAndParts {
		t.Errorf("the clients wrote %v events", events)
	}

	figures, progress := measure("--tasks", "export", "--earlier", program)
	if made := strings.Count(progress, "making a pool"); made != 0 || len(figures) == 0 {
		t.Errorf("%d figures, and %d new pools; none was missing", len(figures), made)
	}
	for name, f := range figures {
		if !strings.HasPrefix(name, "complete export of a room:") || f.Ratio <= 0 {
			t.Errorf("in the second run: %+v", f)
		}
	}

	figures, _ = measure("--tasks", "restore", "--earlier", program)
	for _, name := range []string{"restoring until chat is served", "preparing from nothing"} {
		if f := figures[name+": processor time"]; f.Rounds != 2 || !strings.Contains(f.Against, "earlier release") {
			t.Errorf("%s has no baseline in each round: %+v", name, f)
		}
	}
	for _, name := range []string{"full backup: time", "disk for a person and year: backup"} {
		if f := figures[name]; f.Value <= 0 || !strings.Contains(f.Against, "earlier release") {
			t.Errorf("the task restore lacks %q of the earlier release, or its baseline: %+v", name, f)
		}
	}
	if kept, err := os.ReadDir(store); len(kept) != 6 || err != nil {
		t.Errorf("the directory should keep six pools: %v, %v", kept, err)
	}
}
