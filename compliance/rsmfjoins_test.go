package compliance_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/internal/export/rsmf"
	"parley/log/event"
	"parley/projections/chat"
)

// presentAt returns who is present at each message of a file, by its text. It checks the rules about presence that
// Relativity's validator has.
func presentAt(t *testing.T, f *rsmfFile) map[string]string {
	t.Helper()
	var m struct {
		Conversations []struct {
			Type, Custodian string
			Participants    []string
		}
		Events []struct {
			Type, Participant, Body string
			Timestamp               time.Time
			Reactions               []struct{ Participants []string }
		}
	}
	noError(t, json.Unmarshal(f.zipped[manifestName], &m))
	talk, present, byText := m.Conversations[0], map[string]bool{}, map[string]string{}
	for _, id := range talk.Participants {
		present[id] = true
	}
	valid := (talk.Custodian == "" || present[talk.Custodian]) && !strings.Contains(f.pieces[0], "X-RSMF-Participants")
	isMove := map[string]bool{"join": true, "leave": true}
	for i, e := range m.Events {
		if i > 0 && isMove[e.Type] != isMove[m.Events[i-1].Type] {
			valid = valid && e.Timestamp.After(m.Events[i-1].Timestamp)
		}
		valid = valid && present[e.Participant] == (e.Type != "join")
		switch e.Type {
		case "join":
			present[e.Participant], valid = true, valid && talk.Type == "channel"
		case "leave":
			delete(present, e.Participant)
			valid = valid && talk.Type == "channel"
		case "message":
			ids := strings.Join(slices.Sorted(maps.Keys(present)), " ")
			byText[e.Body] = strings.ReplaceAll(ids, "@contoso.test", "")
		}
		for _, r := range e.Reactions {
			valid = valid && r.Participants != nil
			valid = valid && !slices.ContainsFunc(r.Participants, func(id string) bool { return !present[id] })
		}
	}
	if !valid {
		t.Errorf("the validator would warn of\n%s", outline(t, f))
	}
	return byText
}

// comingAndGoing returns a pool whose members change on 2026-01-05 and 2026-01-06, and its first event of these days.
func comingAndGoing(t *testing.T) (*reviewWorld, event.Offset) {
	const alice, bob, carol, berg = adaptertest.Alice, adaptertest.Bob, adaptertest.Carol, "sip:berg@contoso.test"
	w, board := aliceAlone(t), []event.RoomID{adaptertest.Board}
	alone := w.post(alice, "alone", 0)
	w.newMember(berg, event.UserInfo{DisplayName: "Berg, Björn"})
	w.do(berg, &chat.Join{Rooms: board})
	w.react(berg, "👍", alone, false)
	draft := w.post(berg, "draft", alone.MessageID)
	w.setRole(0, berg)
	w.post(alice, "alone again", 0)
	w.setRole(event.RoleMember, berg, carol)
	w.do(berg, &chat.Join{Rooms: board, Batch: true}) // the same command would count as a repetition
	w.correct(draft, "final")                         // Carol receives only this
	w.setRole(0, berg, carol)

	w.Wait(24 * time.Hour)
	w.setRole(event.RoleMember, bob)
	w.post(alice, "next day", alone.MessageID)
	direct := w.do(alice, &chat.OpenDirect{With: []event.Principal{bob, berg}}).Room
	w.do(alice, &chat.Join{Rooms: []event.RoomID{direct}})
	w.do(alice, &chat.Post{Room: direct, Text: "to both"})
	w.do("admin:root", &chat.ChangeUser{User: berg, Info: event.UserInfo{DisplayName: "Berg, Björn"}})
	w.do(alice, &chat.Post{Room: direct, Text: "Berg is disabled"})
	return w, alone.Offset
}

func TestRSMFShowsWhoWasPresent(t *testing.T) {
	w, first := comingAndGoing(t)
	want := map[string]string{"alone": "alice", "final": "alice berg", "alone again": "alice", "next day": "alice bob",
		"to both": "alice berg bob", "Berg is disabled": "alice bob"}
	l := newLedger(t, w.World, 0)
	for _, l.limits = range []rsmf.Limits{{}, {Memory: 1}, {Events: 3}, {Bytes: 1}} {
		dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: first}, w.Head())
		verified(t, dir, key)
		missing, texts := maps.Clone(want), ""
		for name, f := range rsmfFiles(t, dir) {
			texts += string(f.text)
			for text, present := range presentAt(t, f) {
				delete(missing, text)
				if present != want[text] {
					t.Errorf("%+v: %s has %q at %q", l.limits, name, present, text)
				}
			}
		}
		if len(missing) > 0 {
			t.Errorf("%+v: the files lack %v", l.limits, missing)
		}
		for _, text := range []string{": draft\r\n", "berg@contoso.test: reacted with 👍",
			"<carol@contoso.test>\r\n  was a member"} {
			if !strings.Contains(texts, text) {
				t.Errorf("%+v: the files lack %q:\n%s", l.limits, text, texts)
			}
		}
	}
}

// eachRandomRSMFExport calls visit with proven exports of random histories.
func eachRandomRSMFExport(t *testing.T, visit func(*history, fstest.MapFS)) {
	for seed := range seeds() {
		h := newHistory(t, seed)
		l := h.ledger()
		complete, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: 1}, h.Head())
		verified(t, complete, key)
		visit(h, complete)
		for i, asked := range []compliance.Asked{{SelectedOnly: true}, h.question(), h.question()} {
			l.limits.Events = 8 * (i + 1)
			dir, key := l.exportPeriod(t, rsmfKind, asked)
			verified(t, dir, key)
			visit(h, dir)
		}
	}
}

func TestRSMFHasAsManyPresentAsRecipients(t *testing.T) {
	eachRandomRSMFExport(t, func(h *history, dir fstest.MapFS) {
		state, recipients := chat.NewState(), map[string][]event.Principal{}
		for _, e := range h.Events() {
			if posted, ok := e.Event.(*event.Posted); ok && posted.Text != "" {
				recipients[posted.Text] = state.Recipients(&e)
			}
			noError(t, state.Fold(e, nil))
		}
		for name, f := range rsmfFiles(t, dir) {
			isChannel := strings.HasPrefix(outline(t, f), "[{channel") // others list whoever acts in them
			for text, present := range presentAt(t, f) {
				ids := len(strings.Fields(present)) - strings.Count(present, "(") // as in "ann (2)"
				if want, ok := recipients[text]; ok && isChannel && ids != len(want) {
					t.Errorf("%s has %q at %q, want %v", name, present, text, want)
				}
			}
		}
	})
}

func TestRSMFWithFalsePresenceIsNotProven(t *testing.T) {
	w, first := comingAndGoing(t)
	l, name := newLedger(t, w.World, 0), boardFile("2026-01-05")
	for right, wrong := range map[string]string{
		`"type":"join"`:                         `"type":"leave"`,
		`"type":"leave"`:                        `"type":"history"`,
		`"participant":"carol@`:                 `"participant":"alice@`,
		`"participants":["alice@contoso.test"]`: `"participants":["alice@contoso.test","berg@contoso.test"]`,
		`"events":[`:                            `"events":[{"type":"join","participant":"berg@contoso.test"},`,
		`Z","body":"was no longer`:              `+01:00","body":"was no longer`,
		`Z","value":"draft"`:                    `Z","value":"other"`,
	} {
		dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: first}, w.Head())
		f := rsmfFiles(t, dir)[name]
		f.zipped[manifestName] = bytes.Replace(f.zipped[manifestName], []byte(right), []byte(wrong), 1)
		dir[name].Data = f.assemble(t)
		rehash(t, dir)
		report, err := proof.Verify(dir, nil, key)
		noError(t, err)
		if !strings.Contains(fmt.Sprint(report.Findings), name) {
			t.Errorf("with %s: %v", wrong, report.Findings)
		}
	}
}

// Release 0.5 wrote RSMF files without joins and leaves.
func TestStoredRSMFIsComparedWithTheEvents(t *testing.T) {
	stored, err := zip.OpenReader("../cmd/parley-verify/testdata/page3-rsmf.zip")
	noError(t, err)
	defer stored.Close()
	_, public := signer(t)
	key, err := note.NewVerifier(public)
	noError(t, err)
	name := boardFile("2026-01-03")
	for wrong, isFound := range map[string]bool{`"type":"message"`: false, `"type":"join"`: true} {
		dir := fstest.MapFS{}
		for _, f := range stored.File {
			if inProof, ok := strings.CutPrefix(f.Name, proof.PageDir+"/"); ok {
				data, err := fs.ReadFile(stored, f.Name)
				noError(t, err)
				dir[inProof] = &fstest.MapFile{Data: data}
			}
		}
		f := rsmfFiles(t, dir)[name]
		f.zipped[manifestName] = bytes.Replace(f.zipped[manifestName], []byte(`"type":"message"`), []byte(wrong), 1)
		dir[name].Data = f.assemble(t)
		rehash(t, dir)
		report, err := proof.Verify(dir, nil, key)
		noError(t, err)
		if strings.Contains(fmt.Sprint(report.Findings), name) != isFound {
			t.Errorf("with %s: %v", wrong, report.Findings)
		}
	}
}
