package proof_test

import (
	"bytes"
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// A rollback can be recorded long after a report's last event.
func TestCoversOfReports(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	d, _ := reviewedDesk(t)
	late := []verdict.Loss{{Event: 9999, Cause: verdict.Rollback, Since: 1, Until: d.now + hour}}
	for want, losses := range map[verdict.Result][]verdict.Loss{
		verdict.Proven:       {{Cause: verdict.Restore, Since: 1, Until: 2}},
		verdict.ProvenInPart: late,
	} {
		source := d.source()
		b.losses, source.Losses = losses, losses
		supervision, err := d.writeReport(source, allTime)
		d.check(err)
		for _, dir := range []fstest.MapFS{b.prove(deals, event.Period{}), supervision} {
			v, cover := b.verify(dir).Verdict(), dir["index.html"]
			if v.Result != want || !bytes.Contains(cover.Data, []byte("<b>"+want.Title()+".</b>")) {
				t.Fatalf("want %s, got %+v", want, v)
			}
			text := dir[proof.FileReport].Data
			if bytes.Contains(text, []byte("rolled back")) != v.Has(verdict.Rollback) {
				t.Errorf("the gaps are %v, but the report says:\n%s", v.Gaps, text)
			}
			cover.Data = bytes.Replace(cover.Data, []byte("not from the sender"), []byte("from the sender"), 1)
			altered := b.verify(dir).Verdict()
			delete(dir, "index.html")
			if altered.Result != verdict.NotProven || b.verify(dir).Verdict().Result != verdict.NotProven {
				t.Errorf("the cover of a %s can be altered or removed", v.Proof)
			}
		}
	}
}

// The pool can know of a longer loss than the events of the report show.
func TestReportNamesALossOnce(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	kept := b.now
	b.now += hour
	b.commit(draft("node:n1", "", &event.PoolRecovered{After: kept, Lost: []event.NodeID{"n2"}}))
	for _, since := range []event.Time{kept, kept - 1} {
		b.losses = []verdict.Loss{{Cause: verdict.Recovery, Since: since, Until: b.now}}
		dir := b.prove(deals, event.Period{})
		if text := dir[proof.FileReport].Data; bytes.Count(text, []byte("NOT COVERED")) != 1 {
			t.Errorf("want one line about the loss:\n%s", text)
		}
		if v := b.verify(dir).Verdict(); len(v.Gaps) != 1 || !v.Has(verdict.Recovery) {
			t.Errorf("gaps: %v", v.Gaps)
		}
	}
}

// Another version may word a cover in any way. It may not state another result, or list other facts.
func TestCoverIsSignedAndNotCompared(t *testing.T) {
	const page, text = "index.html", proof.FileReport
	b := newBank(t)
	b.quarter()
	d, _ := reviewedDesk(t)
	for _, c := range []struct {
		pool                   *pool
		dir                    fstest.MapFS
		prose, outcome, listed string
	}{
		{b.pool, b.prove(deals, event.Period{}), "No room was readable", "HELD", "approved by admin:oscar"},
		{d.pool, d.report(allTime), "That the operator was honest", "COMPLETE", "decided by nora"},
	} {
		result := c.pool.verify(c.dir).Verdict().Result
		for _, change := range []struct {
			file, old string
			result    verdict.Result
			finding   string
		}{
			{page, "How to check it", result, ""},
			{text, c.prose, result, ""},
			{page, "How to check it", verdict.NotProven, `index.html: states the result "not proven"`},
			{text, c.outcome, result, "report.txt: does not say what the events say: line 1 must begin with"},
			{text, c.listed, result, c.listed},
		} {
			dir := maps.Clone(c.dir)
			dir[proof.FileCheckpoint] = new(fstest.MapFile)
			c.pool.rewordCover(dir, change.file, change.old, "Better words", change.result)
			found := c.pool.verify(dir).Findings
			if (len(found) == 0) != (change.finding == "") || !strings.Contains(fmt.Sprint(found), change.finding) {
				t.Errorf("%+v: %v", change, found)
			}
		}
		for _, name := range []string{page, text} {
			dir := maps.Clone(c.dir)
			dir[name] = &fstest.MapFile{Data: bytes.Replace(dir[name].Data, []byte(c.prose), []byte("Not so"), 1)}
			found := fmt.Sprint(c.pool.verify(dir).Findings)
			if !strings.Contains(found, name+": is not the file that the pool signed: line ") {
				t.Errorf("%s is altered without the key: %s", name, found)
			}
		}
	}
}

func TestCoverOfAnotherProofIsRefused(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	earlier := b.prove(deals, event.Period{})
	later := b.prove(deals, event.Period{Since: 1})
	later[proof.FileCoverSignature] = earlier[proof.FileCoverSignature]
	if found := fmt.Sprint(b.verify(later).Findings); !strings.Contains(found, "cover: belongs to another proof") {
		t.Error(found)
	}
}

func TestCoverOutlastsOtherLineEnds(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	dir := b.prove(deals, event.Period{})
	for _, name := range []string{proof.FileCoverSignature, proof.FileReport, "index.html", proof.FileCheckpoint} {
		dir[name].Data = bytes.ReplaceAll(dir[name].Data, []byte("\n"), []byte("\r\n"))
	}
	if found := b.verify(dir).Findings; len(found) > 0 {
		t.Error(found)
	}
}
