package compliance_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// sayAndWait returns the time of a new message.
func (f *firm) sayAndWait() event.Time {
	posted := f.say("ann", firmDesk, "hello")
	f.Wait(time.Minute)
	return f.Events()[posted-1].At
}

// loseData records a loss some events after the last message that was kept, and returns the time of that message.
func (f *firm) loseData(cause verdict.GapKind) (kept event.Time) {
	kept = f.sayAndWait()
	for _, node := range []event.NodeID{"n2", "n3", "n2"} {
		f.Must(chat.Request{Origin: chat.Origin{By: event.NodePrincipal(node), Node: node, Trusted: true},
			Command: &chat.StartNode{}})
	}
	if cause == verdict.Rollback {
		f.sayAndWait()
		f.Must(trusted(&chatcmd.RecordRollback{Evidence: "a backup is ahead"}))
	} else {
		f.Must(trusted(&chat.RecordRecovery{Recovery: event.PoolRecovered{After: kept, Lost: []event.NodeID{"n3"}}}))
	}
	f.Wait(time.Minute)
	return kept
}

// An export names a loss exactly if its period overlaps the lost time, wherever the log has the record of it.
func TestExportsNameTheLossesOfTheirPeriod(t *testing.T) {
	for _, cause := range []verdict.GapKind{verdict.Recovery, verdict.Rollback} {
		f := newFirm(t)
		early, kept, later := f.sayAndWait(), f.loseData(cause), f.sayAndWait()
		check := func() {
			t.Helper()
			l := saltedLedger(t, f.World, 0, 1)
			l.commitIndex(t)
			for period, lost := range map[event.Period]bool{
				{Until: later}: true, {Until: kept + event.Time(time.Second)}: true, {Until: early}: false,
				{Since: later, Until: later}: false,
			} {
				q := compliance.Asked{People: []string{"ann"}, Since: period.Since, Until: period.Until}
				for _, q.SelectedOnly = range []bool{false, true} {
					dir, key := l.exportPeriod(t, &csv.Kind, q)
					r := verified(t, dir, key)
					v := r.Verdict()
					if v.Has(cause) != lost || (v.Result == verdict.Proven) == lost || v.Has(verdict.LeftOut) {
						t.Errorf("%s, %+v: %s %v", cause, q, v.Summary, v.Gaps)
					}
					if v.Has(verdict.LossUnknown) {
						t.Errorf("%s, %+v: %v", cause, q, v.Gaps)
					}
				}
			}
		}
		check()
		// The export of the early period now reaches beyond the loss.
		f.Must(trusted(&chat.ImportMessages{Room: firmLobby, Source: "old.test", Sifted: true,
			Messages: []chat.ImportedMessage{{ID: 1, Author: staff("ann"), PostedAt: early, Text: "imported"}}}))
		check()
	}
}

// lossesSignatureOf07 gives an export a format of release 0.7, and returns the value of its line about losses.
func lossesSignatureOf07(t *testing.T, dir fstest.MapFS) string {
	t.Helper()
	const format = "parley-case/4"
	relabel(t, dir, format, "")
	text := "parley-losses-listed\n" + format + "\n"
	for _, content := range [][]byte{dir[proof.FileProof].Data, dir[proof.FileContext].Data, nil} {
		sum := sha256.Sum256(content)
		text += base64.StdEncoding.EncodeToString(sum[:]) + "\n"
	}
	signed, err := note.Sign(&note.Note{Text: text}, poolSigner(t))
	noError(t, err)
	_, value, _ := strings.Cut(string(signed), "— contoso.test ")
	return value
}

// Release 0.5 wrote the same files, without that line, even if a later event recorded a loss in their period.
func TestOnlyItsOwnSignatureRulesOutALoss(t *testing.T) {
	f := newFirm(t)
	early, later := f.sayAndWait(), f.sayAndWait()
	f.sayAndWait()
	l := saltedLedger(t, f.World, 0, 1)
	l.commitIndex(t)
	dir, key := l.exportPeriod(t, &csv.Kind, compliance.Asked{Until: early})
	if v := verified(t, dir, key).Verdict(); v.Has(verdict.LossUnknown) {
		t.Errorf("a new export needs no such line: %v", v.Gaps)
	}
	other, _ := l.exportPeriod(t, &csv.Kind, compliance.Asked{Until: later})
	const start = "— contoso.test/losses "
	own, ofOther := lossesSignatureOf07(t, dir), lossesSignatureOf07(t, other)
	without := string(dir[proof.FileCheckpoint].Data)
	_, ofCase, _ := strings.Cut(without, "— contoso.test/case ")
	for name, line := range map[string]string{
		"own": start + own, "none": "", "of another export": start + ofOther, "of the case": start + ofCase,
	} {
		dir[proof.FileCheckpoint].Data = []byte(without + line)
		if v := verified(t, dir, key).Verdict(); v.Has(verdict.LossUnknown) == (name == "own") {
			t.Errorf("signature %s: %v", name, v.Gaps)
		}
	}
}

func TestSenderCannotStripALossThatWasRecordedLater(t *testing.T) {
	f := newFirm(t)
	q := compliance.Asked{People: []string{"ann"}, Until: f.loseData(verdict.Recovery) + event.Time(time.Second)}
	l := saltedLedger(t, f.World, 0, 1)
	l.commitIndex(t)
	for _, q.SelectedOnly = range []bool{false, true} {
		dir, key := l.exportPeriod(t, &csv.Kind, q)
		context := dir[proof.FileContext].Data
		stripped := regexp.MustCompile(`"losses": \[[^]]*]`).ReplaceAll(context, []byte(`"losses": []`))
		if !q.SelectedOnly {
			var later []event.Offset // the entries end with the first start of n2
			for _, e := range l.events[verified(t, dir, key).Last+1:] {
				if e.Kind() == event.KindNodeStarted || e.Kind() == event.KindPoolRecovered {
					later = append(later, e.Offset)
				}
			}
			labels, found := bytes.CutPrefix(context, l.context(t, later))
			if !found {
				t.Fatalf("the context has other events than %v", later)
			}
			stripped = slices.Concat(l.context(t, nil), labels)
		}
		found := findings(t, dir, key, proof.FileContext, stripped)
		if !strings.Contains(found, "was changed after the pool wrote the export") {
			t.Errorf("only the selected events: %t: %q", q.SelectedOnly, found)
		}
	}
}

func TestCoverNamesALoss(t *testing.T) {
	f := newFirm(t)
	f.loseData(verdict.Recovery)
	for _, salted := range []bool{false, true} {
		l := &ledger{World: f.World, page: true}
		var chain event.Chain
		for _, e := range f.Events() {
			e.Salted = salted
			chain = l.add(t, e, chain)
		}
		dir, key := l.exportAs(t, &csv.Kind, nil, compliance.Asked{First: 1}, f.Head())
		if _, pages := withPage(t, dir, key); !strings.Contains(pages, `data-gap="recovery"`) {
			t.Errorf("salted: %t: the cover does not name the loss", salted)
		}
	}
}

// The accounts of bots are new in format 0.6.
func TestEarlierCoverAsksForTheVerifierThatItsEventsNeed(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmDesk, "hello")
	f.Must(trusted(&chat.CreateUser{User: staff("robot"), Info: event.UserInfo{Enabled: true, Bot: true}}))
	l := saltedLedger(t, f.World, 0, 1)
	l.page = true
	for version, people := range map[string][]string{"0.3": {"ann"}, "0.6": nil} {
		dir, key := l.exportAs(t, &csv.Kind, nil, compliance.Asked{First: 1, People: people}, f.Head())
		relabel(t, dir, "parley-case/2", "parley-page/1")
		if _, pages := withPage(t, dir, key); !strings.Contains(pages, "version "+version+" or later") {
			t.Errorf("the cover does not ask for version %s", version)
		}
	}
}

func TestVerdictCountsFilesThatTheSettingsLeaveOut(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmDesk, "see this", f.upload("ben", firmDesk, "linked.csv", []byte("a")))
	f.upload("ben", firmDesk, "never posted.csv", []byte("b"))
	l := saltedLedger(t, f.World, 0, 1)
	l.files = f
	for _, c := range []struct {
		name    string
		kind    *compliance.Kind
		options []event.FeedOption
		people  []string
		want    string
	}{
		{"a link to another person's upload", &csv.Kind, nil, []string{"ann"}, "1."},
		{"an upload and its link count once", &csv.Kind, nil, nil, "2."},
		{"only one file is attached", &eml.Kind, []event.FeedOption{byRecipients}, nil, "1."},
	} {
		dir, key := l.exportAs(t, c.kind, c.options, compliance.Asked{First: 1, People: c.people}, f.Head())
		v := verified(t, dir, key).Verdict()
		if !slices.Contains(v.GapTexts(), "Attachments whose contents the sender did not include: "+c.want) {
			t.Errorf("%s: %q", c.name, v.GapTexts())
		}
	}
}

func TestEmptySelectionNamesItsRoom(t *testing.T) {
	f := newFirm(t)
	l := saltedLedger(t, f.World, 0, 1)
	l.page = true
	l.commitIndex(t)
	q := compliance.Asked{People: []string{"eve"}, Rooms: []string{"Lobby"}, SelectedOnly: true}
	dir, key := l.exportPeriod(t, &csv.Kind, q)
	if _, pages := withPage(t, dir, key); !strings.Contains(pages, "Lobby") {
		t.Error("the cover does not name the room")
	}
}
