package proof_test

import (
	"bytes"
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
