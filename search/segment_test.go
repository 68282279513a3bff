package search

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/projections/projectionstest"
)

// Bleve panics at a damaged file. The locks of the summaries must let that panic become an error.
func TestTruncatedSegmentIsAnError(t *testing.T) {
	for _, when := range []string{"before the summary", "before the terms"} {
		t.Run(when, func(t *testing.T) {
			l, dir := projectionstest.NewLog(t), t.TempDir()
			l.Add(room("r1", "One", ""), say("r1", "sip:ann@contoso.test", 1, "alpha"))
			s := start(t, dir, l)
			projectionstest.Wait(t, s, l.Head().Offset)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			s = start(t, dir, l) // it maps the files into memory
			if when == "before the summary" {
				s.messages.summaries.of = nil
				truncateSegments(t, dir)
			}
			err := s.messages.read(func(all []*segment) error {
				truncateSegments(t, dir)
				_, err := all[0].listOf(&all[0].terms, firstTerm, after(""))
				return err
			})
			if !strings.Contains(fmt.Sprint(err), "the search index is damaged") {
				t.Errorf("the error is %v", err)
			}
		})
	}
}

func truncateSegments(t *testing.T, dir string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, messagesName, "*", "store", "*.zap"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no segments: %v", err)
	}
	for _, name := range names {
		if err := os.Truncate(name, 0); err != nil {
			t.Fatal(err)
		}
	}
}
