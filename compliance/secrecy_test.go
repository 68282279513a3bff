package compliance_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// newWatchedFirm returns a firm in which Ann and Ben have the same chat in the lobby, whoever is watched. That person
// is supervised, has one message flagged and reviewed, one text blocked, and all of writeOtherTexts flagged.
func newWatchedFirm(t *testing.T, watched string) *history {
	h := &history{firm: newFirm(t), salted: 1}
	users := []event.Principal{staff(watched)}
	setPolicy := func(name string, action event.PolicyAction, terms ...string) {
		info := event.ContentPolicyInfo{Action: action, Users: users, Terms: terms, Files: action == event.ActionFlag}
		h.Must(trusted(&chatcmd.SetContentPolicy{Name: name, Info: info}))
	}
	setPolicy("Heron", event.ActionFlag, "fabrikam", "🚀")
	setPolicy("Stork", event.ActionBlock, "guarantee")
	reviewer, err := roles.Of("reviewer")
	noError(t, err)
	h.Must(trusted(&chat.ChangeAdmin{Admin: staff("eve"), Roles: reviewer}))
	const day = 24 * 60 * 60
	h.Must(trusted(&chatcmd.SetSupervision{
		Name: "Desk", Seed: chatcmd.SealedSeed{SHA256: make([]byte, 32), Secret: event.Secret{Sealed: []byte{1}}},
		Info: event.SupervisionInfo{
			Users: users, Reviewers: []event.Principal{staff("eve")}, EverySeconds: day, DueSeconds: day,
		},
	}))
	var flagged chat.Outcome
	for _, name := range []string{"ann", "ben"} {
		h.try(name, &chat.Join{Rooms: []event.RoomID{firmLobby}})
		h.try(name, &chat.Post{Room: firmLobby, Text: "good morning"})
		if posted := h.try(name, &chat.Post{Room: firmLobby, Text: "any view on Fabrikam?"}); name == watched {
			flagged = posted
		}
		h.writeOtherTexts(name)
	}
	h.try(watched, &chat.Post{Room: firmLobby, Text: "I guarantee it"})
	h.Must(trusted(&chat.RecordRead{
		What:  "review.read",
		Shown: &[]event.Hit{{Room: firmLobby, MessageID: flagged.Result.MessageID}},
		Items: &[]event.ReviewItem{{Supervision: 1, Offset: flagged.Offset}},
	}))
	h.try("ann", &chat.Post{Room: firmLobby, Text: "goodbye"})
	return h
}

// otherTexts is how many texts writeOtherTexts writes.
const otherTexts = 4

// writeOtherTexts reacts to the latest event, which is a message, and writes a profile, a topic and a file.
func (h *history) writeOtherTexts(name string) {
	post := h.Events()[h.Head()-1]
	id := post.Event.(*event.Posted).MessageID
	message := event.Subject{MessageID: id, MessageOffset: post.Offset, PostedAt: post.At}
	h.as(name, &chat.React{Room: firmLobby, Emoji: "🚀", To: chat.Target{Subject: message, Seen: h.Head()}})
	h.as(name, &chatcmd.SetProfile{Status: "at Fabrikam"})

	lobby, _ := h.State().Room(firmLobby)
	lobby.Info.Topic = "Fabrikam, says " + name
	manager := chat.Origin{By: staff(name), Trusted: true}
	h.Must(chat.Request{Origin: manager, Command: &chat.ChangeRoom{ID: firmLobby, Info: lobby.Info}})

	const text = "buy Fabrikam"
	upload := h.as(name, &chat.UploadFile{Room: firmLobby, Size: uint64(len(text)), SHA256: hashOf(text)})
	h.contents[upload.Result.File] = []byte(text)
	read := &chatcmd.RecordFileRead{File: upload.Result.File, Upload: h.Head(), Room: firmLobby, Uploader: staff(name),
		UploadedAt: h.State().At(), FilesRevision: h.Head(), Outcome: event.FileComplete, Text: text}
	var err error
	read.Matches, err = h.State().MatchFile(nil, read)
	noError(h.t, err)
	h.Must(chat.Request{Origin: chat.Origin{By: event.NodePrincipal("n1"), Node: "n1"}.AsPool(), Command: read})
}

// Proofs with all events have these bytes, and the index follows from them.
func TestStoredBytesDoNotShowWhoIsWatched(t *testing.T) {
	ann, ben := newWatchedFirm(t, "ann").ledger(), newWatchedFirm(t, "ben").ledger()
	if len(ann.events) != len(ben.events) {
		t.Fatalf("the pools have %d and %d events", len(ann.events), len(ben.events))
	}
	open := func(l *ledger, i int) (event.Meta, event.Event, int) {
		stored := l.entries[i].Stored(0)
		head, err := event.ParseHead(l.events[i].Offset, l.events[i].At, stored)
		noError(t, err)
		return head.Meta, head.Event, len(stored)
	}
	var flagged []string
	for i := range len(ann.events) - 1 { // the last event has the root of the index
		if match, ok := ann.events[i].Event.(*event.ContentMatched); ok && match.Outcome == event.OutcomeFlagged {
			flagged = append(flagged, match.Written+" "+ben.events[i].Kind().String())
		}
		meta, e, size := open(ann, i)
		if otherMeta, other, otherSize := open(ben, i); meta != otherMeta || size != otherSize ||
			!reflect.DeepEqual(e, other) {
			t.Errorf("event %d is %+v %+v, or %+v %+v", i+1, meta, e, otherMeta, other)
		}
	}
	const compared = "reaction content_screened, status content_screened, topic content_screened, file content_screened"
	if got := strings.Join(flagged, ", "); got != compared {
		t.Errorf("Ann's flagged texts and their events in the other pool are: %s", got)
	}
	got, want := ann.actsOf(t, "ann"), ben.actsOf(t, "ann")
	if !slices.Equal(got, want) || len(got) != 4+2*otherTexts {
		t.Errorf("the index lists the events %v or %v for Ann", got, want)
	}
}

func (l *ledger) actsOf(t *testing.T, name string) (offsets []event.Offset) {
	all := eventindex.Query{
		Wanted: func(eventindex.Bounds) bool { return true },
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			offsets = append(offsets, e.Offset)
			return eventindex.OpenKind, nil
		},
	}
	noError(t, l.index.Prover().Prove(t.Context(), io.Discard, eventindex.Request{
		Subject: eventindex.Address(staff(name)), Lists: map[eventindex.List]eventindex.Query{eventindex.Acts: all},
	}))
	return offsets
}

var hashInText = regexp.MustCompile(`[0-9a-f]{64}`)

func TestExportsDoNotShowWhoIsWatched(t *testing.T) {
	ann, ben := newWatchedFirm(t, "ann").ledger(), newWatchedFirm(t, "ben").ledger()
	for _, format := range append(slices.Clone(caseKinds), rsmfKind) {
		for _, q := range []compliance.Asked{
			{People: []string{"ann"}, WithRooms: true, SelectedOnly: true}, {People: []string{"ann"}},
			{Rooms: []string{"Lobby"}, SelectedOnly: true}, {Rooms: []string{"Lobby"}},
		} {
			q.WithoutMatches = true
			watched, key := ann.exportAll(t, format, q)
			other, _ := ben.exportAll(t, format, q)
			verified(t, watched, key)
			if len(watched) != len(other) {
				t.Fatalf("%s %+v: the exports have other files", format.Name, q)
			}
			for name, file := range watched {
				is, want := file.Data, other[name].Data
				isSame := len(is) == len(want) || name == proof.FileIndex // the path to its root has a random length
				if strings.HasPrefix(name, "case-") {
					isSame = bytes.Equal(hashInText.ReplaceAll(is, nil), hashInText.ReplaceAll(want, nil))
				}
				if !isSame {
					t.Errorf("%s %+v: %s differs:\n%q\n%q", format.Name, q, name, is, want)
				}
			}
		}
	}
}

func archiveText(dir fstest.MapFS, partOfName string) (all string) {
	for _, name := range slices.Sorted(maps.Keys(dir)) {
		if strings.Contains(name, partOfName) {
			all += string(dir[name].Data)
		}
	}
	return all
}

func TestExportWithMatchesHasThoseOfItsPeople(t *testing.T) {
	l := newWatchedFirm(t, "ann").ledger()
	for _, format := range append(slices.Clone(caseKinds), rsmfKind) {
		for _, selectedOnly := range []bool{true, false} {
			for _, name := range []string{"ann", "ben"} {
				q := compliance.Asked{People: []string{name}, SelectedOnly: selectedOnly}
				dir, key := l.exportAll(t, format, q)
				verified(t, dir, key)
				isShown := name == "ann" && (format.Name == "jsonl" || format.Name == "csv")
				for _, secret := range []string{"Heron", "fabrikam", "supervisions", "Stork", "I guarantee it"} {
					if strings.Contains(archiveText(dir, "case-"), secret) != isShown {
						t.Errorf("%s %+v: has %q: %t", format.Name, q, secret, !isShown)
					}
				}
			}
		}
	}
}

// hashedWorld gives the events with their hashes, which an archive in jsonl has.
type hashedWorld struct {
	*adaptertest.World
	t *testing.T
}

func (w hashedWorld) Read(from event.Offset, limit int) ([]event.Envelope, error) {
	return newLedger(w.t, w.World, 0).Read(from, limit)
}

// A feed gets the match of a post exactly if it gets other matches, and the post exactly if it gets other posts. Its
// proof holds before and after the erasure of the post.
func TestFeedsHaveOnlyTheSelectedPartsOfAFlaggedPost(t *testing.T) {
	for _, c := range []struct {
		kinds             []string
		rooms             []event.RoomID
		hasPost, hasMatch bool
	}{
		{hasPost: true, hasMatch: true},
		{kinds: []string{"content_matched", "posted"}, hasPost: true, hasMatch: true},
		{kinds: []string{"content_matched"}, hasMatch: true},
		{kinds: []string{"posted"}, hasPost: true},
		{rooms: []event.RoomID{firmLobby}, hasPost: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newWatchedFirm(t, "ann")
			files := h.deliverJSONL(t, func(i *event.FeedInfo) { i.Kinds, i.Rooms = c.kinds, c.rooms })
			l := newLedger(t, h.World, 0)
			dir, key := l.proveSalted(t, files)
			if report := verified(t, dir, key); !report.Said.Compared {
				t.Errorf("%+v: the files were not compared", c)
			}
			text := archiveText(dir, ".jsonl")
			const matches = `"written":"message","matches":[{"policy":"Heron"`
			if strings.Contains(text, matches) != c.hasMatch || strings.Contains(text, "any view on") != c.hasPost ||
				strings.Contains(text, `"supervisions"`) != c.hasMatch ||
				strings.Contains(text, `"kind":"posted"`) != c.hasPost {
				t.Errorf("%+v: the archive has %s", c, text)
			}
			if bytes.Contains(dir[proof.FileTexts].Data, []byte(event.OutcomeFlagged)) != c.hasMatch {
				t.Errorf("%+v: the proof has the wrong labels", c)
			}

			flagged := l.events[slices.IndexFunc(l.events, func(e event.Envelope) bool {
				return event.IsFlaggedPost(e.Event)
			})]
			ref := event.MessageRef{MessageID: flagged.Event.(*event.Posted).MessageID, Offset: flagged.Offset}
			h.Must(trusted(&chat.RemoveMessages{Room: firmLobby, Messages: []event.MessageRef{ref}}))
			dir, key = newLedger(t, h.World, flagged.Offset).proveSalted(t, files)
			if report := verified(t, dir, key); report.Said.Lost != 1 {
				t.Errorf("%+v: %d texts are erased since the delivery", c, report.Said.Lost)
			}
		})
	}
}

// A feed has a flagged text that is no message as content_matched, although its stored bytes have another kind.
func TestFeedsHaveTheMatchesOfOtherTexts(t *testing.T) {
	for _, c := range []struct {
		kinds             []string
		matched, screened int
	}{
		{matched: 1 + otherTexts, screened: otherTexts}, // with the blocked text
		{kinds: []string{"content_matched", "posted"}, matched: 1 + otherTexts},
		{kinds: []string{"content_screened"}, matched: otherTexts, screened: otherTexts},
		{kinds: []string{"reacted"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newWatchedFirm(t, "ann")
			files := h.deliverJSONL(t, func(i *event.FeedInfo) { i.Kinds = c.kinds })
			dir, key := newLedger(t, h.World, 0).proveSalted(t, files)
			if report := verified(t, dir, key); !report.Said.Compared {
				t.Errorf("%+v: the files were not compared", c)
			}
			text := archiveText(dir, ".jsonl")
			if strings.Count(text, `"kind":"content_matched"`) != c.matched ||
				strings.Count(text, `"kind":"content_screened"`) != c.screened {
				t.Errorf("%+v: the archive has %s", c, text)
			}
			if bytes.Contains(dir[proof.FileTexts].Data, []byte(event.OutcomeFlagged)) != (c.matched > 0) {
				t.Errorf("%+v: the proof has the wrong labels", c)
			}
		})
	}
}

// deliverJSONL lets a new feed f deliver all events, and returns its files. It needs a bubble of synctest.
func (h *history) deliverJSONL(t *testing.T, narrow func(*event.FeedInfo)) map[string]string {
	disk := adaptertest.NewDisk()
	config := compliance.FeedsConfig{Make: func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
		options := compliance.OptionsOf(new(jsonl.Kind.Effective(cut, now)))
		adapter, err := jsonl.Kind.New(compliance.Env{Node: "n1", FS: disk}, options)
		return adapter, errors.Join(err, options.Err())
	}}
	done := make(chan error, 1)
	ctx, stop := context.WithCancel(t.Context())
	go func() { done <- compliance.NewFeeds(config, h.Node("n1"), hashedWorld{h.World, t}, nil).Run(ctx) }()
	setFeed(h.World, "f", narrow)
	time.Sleep(time.Minute)
	stop()
	noError(t, <-done)
	return disk.Files("/a")
}

// proveSalted proves the feed f as a node does in format 0.8.
func (l *ledger) proveSalted(t *testing.T, files map[string]string) (fstest.MapFS, note.Verifier) {
	dir, key := l.prove(t, "f", 1, 0, files)
	statement, err := proof.ParseProof(dir[proof.FileProof].Data)
	noError(t, err)
	statement.Require(proof.FeatureSalts)
	dir[proof.FileProof].Data, err = statement.Encode()
	noError(t, err)
	return dir, key
}
