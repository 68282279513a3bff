package lostchanges

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"parley/log/event"
)

// eventLine returns an event. Its chain value depends on the timeline, as that of a real one does.
func eventLine(timeline uint64, offset int, kind, fields string) string {
	const format = `{"offset":%d,"timeline":%d,"at":"2026-01-02T03:04:05Z","kind":%q%s,"chain":"%[2]d/%[1]d"}` + "\n"
	return fmt.Sprintf(format, offset, timeline, kind, fields)
}

type poolOf []string

func (p poolOf) Events(_ context.Context, from, to event.Offset, kinds []string, each func([]byte) error) error {
	for _, raw := range p {
		e, err := parseLine([]byte(raw))
		if err != nil {
			return err
		}
		if e.Offset >= from && (to == 0 || e.Offset <= to) && (kinds == nil || slices.Contains(kinds, e.Kind)) {
			if err := each([]byte(raw)); err != nil {
				return err
			}
		}
	}
	return nil
}

var (
	backedUp = []string{eventLine(0, 1, "pool_formed", ""), eventLine(0, 2, "hold_set", `,"hold":"kept"`)}
	lost     = []string{
		eventLine(0, 3, "hold_set", `,"hold":"Müller"`),
		eventLine(0, 4, "posted", `,"text":"x"`),
		eventLine(0, 5, "user_changed", `,"user":"sip:bob@x"`),
		eventLine(0, 6, "user_changed", `,"enabled":true,"origin":{"off":true}`),
		eventLine(0, 7, "user_changed", `,"enabled":true`),
		eventLine(0, 8, "signed_out", `,"reason":"closed"`),
		eventLine(0, 9, "signed_out", `,"reason":"asked"`),
		eventLine(0, 10, "messages_purged", `,"days":30`),
		eventLine(0, 11, "messages_purged", ""),
		eventLine(0, 12, "kind_of_a_later_release", `,"days":"many"`),
	}
	restored = []string{eventLine(7, 3, "pool_recovered", ""), eventLine(7, 4, "hold_set", `,"hold":"again"`)}
	pool     = poolOf(slices.Concat(backedUp, restored))
)

const wantLost = "0/3 legal hold, 0/5 leaver, 0/6 leaver, 0/7 account or password, 0/9 sign-out, 0/11 erasure, " +
	"0/12 other"

func join(lines ...[]string) string { return strings.Join(slices.Concat(lines...), "") }

func archiveOf(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, content := range files {
		name = filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func find(t *testing.T, p Pool, files map[string]string) (r *Report, changes string) {
	t.Helper()
	r, err := Find(t.Context(), p, []string{archiveOf(t, files)})
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, c := range r.Changes {
		list = append(list, fmt.Sprintf("%d/%d %s", c.Timeline, c.Offset, c.Topic))
	}
	return r, strings.Join(list, ", ")
}

func TestLostErasureOfSearchWords(t *testing.T) {
	erasures := []string{
		eventLine(0, 3, "approval_given", `,"by":"admin:ben"`),
		eventLine(0, 4, "texts_erased", `,"by":"admin:ben"`),
		eventLine(0, 5, "texts_erased", `,"by":"admin:ann"`),
		eventLine(0, 6, "texts_erased", `,"by":"admin:ann","room":"desk"`),
		eventLine(0, 7, "texts_erased", `,"by":"node:n1"`),
	}
	_, changes := find(t, pool, map[string]string{"a.jsonl": join(backedUp, erasures)})
	if changes != "0/3 other, 0/5 erasure" {
		t.Errorf("the lost changes are %q", changes)
	}
}

func TestFilesAsPeopleCopyThem(t *testing.T) {
	whole := join(backedUp, lost)
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	if _, err := packer.Write([]byte(whole)); errors.Join(err, packer.Close()) != nil {
		t.Fatal(err)
	}
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(whole)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	forged := eventLine(0, 13, "hold_released", "")
	for name, files := range map[string]map[string]string{
		"as written":       {"a-1-2.jsonl": join(backedUp), "a-3-12.jsonl": join(lost), ".parley-destination": "x"},
		"with the new":     {"a.jsonl": whole, "a-3-4.t7.jsonl": join(restored)},
		"twice":            {"a.jsonl": whole, "old/a - Copy.JSONL": whole, "._a.jsonl": "\x00\x05"},
		"compressed":       {"a.jsonl.gz": packed.String()},
		"from Notepad":     {"a.jsonl.txt": "\ufeff" + strings.ReplaceAll(whole, "\n", "\r\n\r\n")},
		"from PowerShell":  {"a.jsonl": string(wide)},
		"without line end": {"a.jsonl": strings.TrimSpace(whole)},
		"with a user's":    {"a.jsonl": whole, "files/00000000-0000-4000-8000-000000000001.jsonl": forged},
	} {
		r, changes := find(t, pool, files)
		if changes != wantLost || r.Messages != 1 || !r.Complete || !r.Matched || len(r.Skipped) > 0 {
			t.Errorf("%s: %s\n%+v", name, changes, r)
		}
	}
}

func TestGapsAndDamageAreNamed(t *testing.T) {
	r, changes := find(t, pool, map[string]string{"notes.txt": "x",
		"a.jsonl": join(backedUp, lost[2:3], lost[6:7]) + lost[7][:30]})
	if want := []Gap{{0, 3, 4}, {0, 6, 8}}; !slices.Equal(r.Gaps, want) || r.Complete {
		t.Errorf("the gaps are %v, want %v", r.Gaps, want)
	}
	if len(r.Damaged) != 1 || !strings.HasPrefix(r.Damaged[0].Problem, "line 5:") || len(r.Skipped) != 1 {
		t.Errorf("unreadable: %v, skipped: %v", r.Damaged, r.Skipped)
	}
	if changes != "0/5 leaver, 0/9 sign-out" {
		t.Error(changes)
	}
}

func TestExtendedLossBeginsNoTimeline(t *testing.T) {
	extended := append(slices.Clone(pool), eventLine(7, 5, "pool_recovered", `,"lost":["n2"]`))
	r, changes := find(t, extended, map[string]string{"a.jsonl": join(backedUp, lost[:1], extended[len(backedUp):])})
	if changes != "0/3 legal hold" || len(r.Timelines) != 1 {
		t.Errorf("%s\n%+v", changes, r)
	}
}

func TestSeveralTimelines(t *testing.T) {
	abandoned := []string{eventLine(5, 3, "pool_recovered", ""), eventLine(5, 4, "wall_set", "")}
	lostAgain := []string{eventLine(7, 5, "admin_changed", "")}
	twice := append(slices.Clone(pool), eventLine(9, 5, "pool_recovered", ""))
	r, changes := find(t, twice, map[string]string{"a.jsonl": join(backedUp, lost[:1], abandoned, restored, lostAgain)})
	if changes != "0/3 legal hold, 5/4 barrier, 7/5 role" || !r.Complete || len(r.Timelines) != 3 {
		t.Errorf("%s\n%+v", changes, r)
	}
	r, _ = find(t, twice, map[string]string{"a.jsonl": join(abandoned[1:])})
	if r.Complete || r.Matched {
		t.Errorf("a timeline without its beginning: %+v", r)
	}
}

// A restore of release 0.4 has no timeline, and reuses the offsets of the first one.
func TestRestoreWithoutTimeline(t *testing.T) {
	var again []string
	for _, raw := range restored {
		again = append(again, strings.Replace(raw, `"timeline":7,`, "", 1))
	}
	files := map[string]string{"old/a.jsonl": join(backedUp, lost), "a.jsonl": join(again)}
	if _, changes := find(t, poolOf(slices.Concat(backedUp, again)), files); changes != wantLost {
		t.Error(changes)
	}
}

func TestWrongInput(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"another pool":          {"a.jsonl": strings.ReplaceAll(join(backedUp, lost), `"0/`, `"other/`)},
		"no events in .jsonl":   {"a.csv": "offset,at\n"},
		"line 1: it is not an ": {"export.jsonl": `{"row":"header"}`},
	} {
		_, err := Find(t.Context(), pool, []string{archiveOf(t, files)})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A server on an old disk records its own start before it notices the rollback, with the offset of a lost event.
func TestLostBeforeTheRollbackWasNoticed(t *testing.T) {
	rolledBack := poolOf(slices.Concat(backedUp, []string{
		strings.Replace(eventLine(0, 3, "node_started", ""), `"0/3"`, `"after the rollback"`, 1),
		eventLine(7, 4, "pool_recovered", `,"rolled_back":true`),
	}))
	if _, changes := find(t, rolledBack, map[string]string{"a.jsonl": join(backedUp, lost)}); changes != wantLost {
		t.Errorf("got %s, want %s", changes, wantLost)
	}
}

// If its share is away at the start, a server on an old disk can use all offsets of the lost events again.
func TestRollbackThatWasNoticedLate(t *testing.T) {
	late := poolOf(slices.Clone(backedUp))
	for offset := 3; offset <= 20; offset++ {
		late = append(late, strings.Replace(eventLine(0, offset, "posted", ""), `"0/`, `"after the rollback/`, 1))
	}
	late = append(late, eventLine(7, 21, "pool_recovered", `,"rolled_back":true`))
	r, changes := find(t, late, map[string]string{"a.jsonl": join(lost, backedUp, lost)})
	if changes != wantLost || r.Messages != 1 || r.Timelines[0].LostFrom != 3 || !r.Complete {
		t.Errorf("%s\n%+v", changes, r)
	}
	r, _ = find(t, late, map[string]string{"a.jsonl": join(backedUp, lost[2:])})
	if want := []Gap{{0, 3, 4}}; !slices.Equal(r.Gaps, want) {
		t.Errorf("the gaps are %v, want %v", r.Gaps, want)
	}
	r, changes = find(t, late, map[string]string{"a.jsonl": join(lost)})
	if changes != wantLost || r.Matched || r.Complete {
		t.Errorf("an archive that begins after the fork: %s\n%+v", changes, r)
	}
}

func TestUsedRecoveryCodeIsListed(t *testing.T) {
	used := []string{
		eventLine(0, 3, "factor_used", `,"type":"totp"`), eventLine(0, 4, "factor_used", `,"type":"recovery"`),
	}
	if _, got := find(t, pool, map[string]string{"a.jsonl": join(backedUp, used)}); got != "0/4 used recovery code" {
		t.Errorf("the lost changes are %q", got)
	}
}
