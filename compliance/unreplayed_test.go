package compliance_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// The deliveries of threeDeliveries.
const (
	withErasedText = iota
	withRemovedFile
	withNothingErased
)

// threeDeliveries lets an adapter deliver three times. Then it erases a text of the first delivery, and removes an
// attachment of the second. The third links to a file that was removed before. It returns the lists of the deliveries.
func (f *firm) threeDeliveries(a compliance.Adapter) (l *ledger, files map[string]string, lists []string) {
	deliver := func() {
		r, err := f.deliver(a)
		noError(f.t, err)
		lists = append(lists, r.Name)
	}
	erased := f.say("ann", firmDesk, "expires")
	f.say("ann", firmLobby, "stays")
	deliver()
	removed := f.upload("ann", firmDesk, "plan.csv", []byte("plan"))
	f.say("ann", firmDesk, "see the plan", removed)
	deliver()
	gone := f.upload("ann", firmDesk, "gone.csv", []byte("gone"))
	f.removeFile(firmDesk, gone)
	f.say("ann", firmDesk, "whole", gone, f.upload("ann", firmDesk, "list.csv", []byte("list")))
	deliver()
	files, err := f.replay()
	noError(f.t, err)
	f.removeFile(firmDesk, removed)
	return f.erase(erased), files, lists
}

func TestProofLacksOnlyErasedMails(t *testing.T) {
	for _, c := range []struct {
		name            string
		isDirectory     bool
		lacksFeature    bool
		dropped         []int
		suffix, finding string // of the files that are dropped; the finding is empty if the proof holds
	}{
		{name: "an erased text", dropped: []int{withErasedText}},
		{name: "a removed attachment", dropped: []int{withRemovedFile}},
		{name: "both", dropped: []int{withErasedText, withRemovedFile}},
		{name: "a whole delivery", dropped: []int{withNothingErased}, finding: "shows no erasure"},
		{name: "only the list", dropped: []int{withErasedText}, suffix: ".sha256", finding: ".eml"},
		{name: "only the mails", dropped: []int{withErasedText}, suffix: ".eml", finding: "is missing"},
		{name: "without the feature", lacksFeature: true, dropped: []int{withErasedText}, finding: "is missing"},
		{name: "in a directory", isDirectory: true, dropped: []int{withErasedText}, finding: "is missing"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFirm(t)
			var adapter compliance.Adapter = f.smtp(adaptertest.NewMailbox(t), 1<<20)
			if c.isDirectory {
				adapter = f.adapter(&eml.Kind, adaptertest.NewDisk())
			}
			l, files, lists := f.threeDeliveries(adapter)
			dir, key := l.prove(t, "f", 0, 0, files)
			if !c.lacksFeature {
				statement, err := proof.ParseProof(dir[proof.FileProof].Data)
				noError(t, err)
				statement.Require(proof.FeatureUnreplayed)
				dir[proof.FileProof].Data, err = statement.Encode()
				noError(t, err)
			}
			for _, i := range c.dropped {
				maps.DeleteFunc(dir, func(name string, _ *fstest.MapFile) bool {
					return strings.HasPrefix(name, strings.TrimSuffix(lists[i], ".sha256")) &&
						strings.HasSuffix(name, c.suffix)
				})
			}
			r := f.verify(dir, key)
			v := r.Verdict()
			if c.finding != "" {
				if v.Result != verdict.NotProven || !strings.Contains(fmt.Sprint(v.Findings), c.finding) {
					t.Errorf("want the finding %q, got\n%s", c.finding, v.Text(false))
				}
				return
			}
			if v.Result != verdict.ProvenInPart || len(r.Unreplayed) != len(c.dropped) {
				t.Fatalf("%+v\n%s", r.Unreplayed, v.Text(false))
			}
			wantNamedInVerdict(t, &v, r.Unreplayed[0].First, r.Unreplayed[len(c.dropped)-1].Last)
			for i, u := range r.Unreplayed {
				if want := lists[c.dropped[i]]; fmt.Sprintf("f-%020d-%020d.sha256", u.First, u.Last) != want {
					t.Errorf("%+v is not the delivery %s", u, want)
				}
			}
		})
	}
}

func wantNamedInVerdict(t *testing.T, v *verdict.Verdict, first, last event.Offset) {
	t.Helper()
	if gaps := fmt.Sprint(v.GapTexts()); !strings.Contains(gaps, fmt.Sprintf("records %d to %d ", first, last)) {
		t.Errorf("the gaps do not name the records %d to %d: %s", first, last, gaps)
	}
}
