package logtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/suite"
	"parley/log"
	"parley/log/event"
)

// flipsInFile is the number of bits that are flipped in each file if not all are.
const flipsInFile = 15

// flips changes one bit in a file of a small closed log, and opens it, for a sample of the bits of every file. Allowed is
//
//   - damage, reported as event.ErrCorrupt by Open or Verify, and then whatever can still be read is as it was written;
//   - the same content, bit for bit: the byte did not matter;
//   - an earlier state of this very log that breaks the node's promise (FORMAT.md section 6): a shorter log or a lower mark. The
//     node keeps its promise elsewhere and sees that.
//
// A suffix that was truncated and is back breaks the promise too, but one flipped bit should not do that; nor should it bring back a body
// that was erased, for its bytes are in no file. Anything else would be wrong data.
func flips(t *testing.T, open Open) {
	suite.SlowWithRace(t)
	for name, drawing := range map[string]string{
		"write-ahead log": "n a2 c a v c",
		"tables":          "n a2 c a v c r a c r",
		"conflict":        "a4 c2 r t4 + a2 c r a",
		"resurrection":    "a6 c2 r t4 + a",
		"erasure":         "a3 c m c e a c",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			flipAll(t, open, drawing)
		})
	}
}

func flipAll(t *testing.T, open Open, drawing string) {
	r := newRun(open, 1)
	if err := r.start(); err != nil {
		t.Fatal(err)
	}
	history := []*model{r.m.clone()}
	for _, w := range strings.Fields(drawing) {
		if err := r.step(w); err != nil {
			t.Fatal(err)
		}
		history = append(history, r.m.clone())
	}
	if err := r.l.Close(); err != nil {
		t.Fatal(err)
	}
	whole := files(t, r.fs, r.dir)
	counts := make(map[string]int)
	rng := sample(t)
	for _, path := range slices.Sorted(maps.Keys(whole)) {
		bits := 8 * len(whole[path])
		step := 1
		if !*allFlag {
			step = 1 + bits/flipsInFile
		}
		for at := rng.IntN(step); at < bits; at += step {
			// Sometimes open it as a node would, which replays and rewrites.
			o := r.opts
			o.ReadOnly = rng.IntN(4) != 0
			outcome, err := flip(open, whole, path, at/8, at%8, o, r, history)
			if err != nil {
				t.Errorf("%s, byte %d of %d, bit %d, read-only %v: %v", path, at/8, bits/8, at%8, o.ReadOnly, err)
			}
			counts[outcome]++
		}
	}
	t.Logf("%d files: %v", len(whole), counts)
	if n := counts["another term"]; n > 0 {
		t.Errorf("%d flips brought a truncated suffix back", n)
	}
	if n := counts["not erased"]; n > 0 {
		t.Errorf("%d flips brought an erased body back", n)
	}
	if counts["damage"] == 0 {
		t.Error("no flipped bit was ever found: the test is ineffective")
	}
}

func flip(open Open, whole map[string]string, path string, at, bit int, o log.Options, r *run, history []*model) (outcome string, err error) {
	fs := vfs.NewMem()
	if err := fs.MkdirAll(r.dir, 0o755); err != nil {
		return "", err
	}
	for p, content := range whole {
		b := []byte(content)
		if p == path {
			b[at] ^= 1 << bit
		}
		f, err := fs.Create(p, vfs.WriteCategoryUnspecified)
		if err != nil {
			return "", err
		}
		_, err = f.Write(b)
		if err := errors.Join(err, f.Close()); err != nil {
			return "", err
		}
	}
	l, err := open(fs, r.dir, o)
	if err != nil {
		return "damage", mustBeDamage("open", err)
	}
	defer func() {
		// Closing reports damage again. It is the first to do so if only a compaction has read the damaged block.
		if closeErr := l.Close(); closeErr != nil && outcome != "damage" && !pebble.IsCorruptionError(closeErr) {
			err = errors.Join(err, fmt.Errorf("close: %w", closeErr))
		}
	}()
	verified := l.Verify(context.Background(), 0, 0, nil)
	if err := mustBeDamage("verify", verified); err != nil {
		return "damage", err
	}
	if verified != nil {
		return "damage", onlyTruth(l, history)
	}
	now := history[len(history)-1]
	var wrong error
	for _, m := range slices.Backward(history) {
		if wrong = m.check(l); wrong != nil {
			continue
		}
		if m.last() < now.last() {
			return "shorter", nil
		}
		sameEnd := now.last() == 0 || m.records[now.last()-1].Term == now.records[now.last()-1].Term
		switch {
		case m.head.Offset >= now.removals && len(m.erased) < len(now.erased):
			return "not erased", nil
		case m.last() == now.last() && sameEnd && m.head == now.head:
			return "same", nil
		case !sameEnd:
			return "another term", nil
		case m.head.Index < now.head.Index:
			return "lower mark", nil
		}
		return "", errors.New("it is an earlier state that keeps the promise")
	}
	// Earlier states between two words, such as a commit without the next append, are prefixes without a snapshot.
	return "", fmt.Errorf("it verifies, but the log was never in this state: %w", wrong)
}

func mustBeDamage(what string, err error) error {
	if err != nil && !errors.Is(err, event.ErrCorrupt) {
		return fmt.Errorf("%s: %w is not of class ErrCorrupt", what, err)
	}
	return nil
}

// onlyTruth reads what a damaged log still returns: each record and event must have been written there, or be an error
// of class ErrCorrupt.
func onlyTruth(l *log.Log, history []*model) error {
	for i := event.Index(1); i <= l.LastIndex(); i++ {
		got, err := l.Record(i)
		if err != nil {
			if !errors.Is(err, event.ErrCorrupt) {
				return err
			}
			continue
		}
		known := slices.ContainsFunc(history, func(m *model) bool {
			return i <= m.last() && equalRecord(got, m.records[i-1]) == nil
		})
		if !known {
			return fmt.Errorf("record %d was never written: %+v", i, got)
		}
	}
	want := history[len(history)-1].events()
	for o := event.Offset(1); o <= l.Head().Offset; o++ {
		got, err := l.Read(o, 1)
		if err != nil {
			if !errors.Is(err, event.ErrCorrupt) {
				return err
			}
			continue
		}
		if o > event.Offset(len(want)) {
			return fmt.Errorf("event %d was never written", o)
		}
		if err := equalEvents(got, want[o-1:o]); err != nil {
			return err
		}
	}
	return nil
}
