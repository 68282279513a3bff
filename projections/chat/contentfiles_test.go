package chat

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

// screened returns Alice's upload as a node would send it now.
func (s *scene) screened(room event.RoomID, outcome event.FileOutcome, text string) *UploadFile {
	screening, err := s.s.ScreenUpload(nil, user("alice"), room, func() (chatcmd.UploadScreening, error) {
		return chatcmd.UploadScreening{Reader: 1, Outcome: outcome, Text: text}, nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	screening.Name = "a.txt"
	return &UploadFile{Room: room, Size: 1, SHA256: make([]byte, 32), Screening: screening}
}

// expectForFile compares the decision about a file with a line of words.
func (s *scene) expectForFile(o Origin, c Command, want string) {
	s.t.Helper()
	d, err := Decide(s.s, Request{Origin: o, Command: c}, s.env())
	var got []string
	for i, e := range d.Events {
		word := e.Event.Kind().String()
		switch v := e.Event.(type) {
		case *event.FileRead:
			if i > 0 && (v.Upload != s.s.Offset()+event.Offset(i) || v.File != d.Result.File) {
				s.t.Errorf("%+v is not about the upload before it", v)
			}
		case *event.ContentScreened:
			word = "passed"
			if e.By != user("alice") || v.File == "" || v.ForRoom == "" {
				s.t.Errorf("by %s: %+v", e.By, v)
			}
		case *event.ContentMatched:
			word = fmt.Sprintf("%s(%q%s)", v.Outcome, v.Text, v.Unread)
			if e.By != user("alice") || (v.File == "") != (v.Outcome == event.OutcomeBlocked) {
				s.t.Errorf("by %s: %+v", e.By, v)
			}
		}
		got = append(got, word)
	}
	if errors.Is(err, ErrConflict) {
		got = append(got, "outdated")
	} else if err != nil {
		got = append(got, string(AsRefusal(err).Cause))
	}
	if line := strings.Join(got, " "); line != want {
		s.t.Errorf("got %s (%v), want %s", line, err, want)
	}
}

func newFileScene(t *testing.T) (*scene, event.RoomID) {
	pool, category := demoPool(t, "alice", "bob", "carol")
	s := &scene{pool, t, category}
	room := s.stage()
	known, _ := s.s.Category(category)
	known.Info.FileUpload = true
	s.must(admin, &ChangeCategory{ID: category, Info: known.Info, Revision: known.Revision})
	return s, room
}

func TestContentPoliciesDecideUploads(t *testing.T) {
	s, room := newFileScene(t)
	expect := func(c *UploadFile, want string) {
		t.Helper()
		s.expectForFile(as("alice"), c, want)
	}
	upload := func(text string) *UploadFile { return s.screened(room, event.FileComplete, text) }
	block := event.ContentPolicyInfo{Action: event.ActionBlock}
	s.contentPolicy("messages only", block, "lunch")
	s.contentPolicy("promises", event.ContentPolicyInfo{Action: event.ActionWarn, Files: true}, "sure")
	block.Files, block.Users = true, []event.Principal{user("bob")}
	s.contentPolicy("secrets", block, "secret")
	unread := upload("secret")
	expect(unread, "file_uploaded")

	block.Users = nil
	s.contentPolicy("secrets", block, "secret")
	expect(unread, "outdated")
	expect(upload("lunch"), "file_uploaded file_read passed")
	expect(upload("be sure"), `file_uploaded file_read flagged("be sure")`)
	expect(s.screened(room, event.FileScan, ""), "file_uploaded file_read passed")
	allowed, blocked := upload("oak"), upload("a secret")
	expect(blocked, `blocked("a.txt\n\na secret") content_blocked`)
	if allowed.Screening.Unstored || !blocked.Screening.Unstored {
		t.Errorf("allowed: %+v; blocked: %+v", allowed.Screening, blocked.Screening)
	}

	block.Unreadable = event.UnreadableFlag
	s.contentPolicy("secrets", block, "oak")
	expect(allowed, "outdated")
	expect(s.screened(room, event.FilePartial, "elm"), `file_uploaded file_read flagged(""partly_read)`)
	s.must(admin, &chatcmd.RemoveContentPolicy{Name: "secrets"})
	expect(blocked, "outdated") // its content is nowhere

	s.contentPolicy("strict",
		event.ContentPolicyInfo{Action: event.ActionFlag, Files: true, Unreadable: event.UnreadableBlock}, "oak")
	expect(upload("oak"), `file_uploaded file_read flagged("oak")`)
	expect(s.screened(room, event.FilePassword, ""), `blocked("a.txt"password) content_blocked`)
}

func TestContentPoliciesFlagFilesThatAreReadLater(t *testing.T) {
	s, room := newFileScene(t)
	uploaded := s.must(as("alice"), s.screened(room, "", ""))
	read := &chatcmd.RecordFileRead{File: uploaded.Result.File, Upload: s.s.Offset(), Room: room,
		Uploader: user("alice"), FilesRevision: s.s.Offset(), Outcome: event.FileComplete, Text: "a secret"}
	pool := Origin{By: event.NodePrincipal("n1"), Node: "n1"}.AsPool()
	s.contentPolicy("secrets", event.ContentPolicyInfo{Action: event.ActionBlock, Files: true}, "secret")
	s.expectForFile(pool, read, "outdated")
	var err error
	if read.Matches, err = s.s.MatchFile(nil, read); err != nil {
		t.Fatal(err)
	}
	s.expectForFile(pool, read, `file_read flagged("a secret")`)
	read.Imported = true
	s.expectForFile(pool, read, "file_read")
}

func TestContentPoliciesOfTheUploadReadTheFile(t *testing.T) {
	s, room := newFileScene(t)
	info := event.ContentPolicyInfo{Action: event.ActionFlag, Files: true, Users: []event.Principal{user("alice")}}
	s.contentPolicy("secrets", info, "secret")
	var reads []*chatcmd.RecordFileRead
	for _, nextCovered := range []string{"bob", "carol"} {
		uploaded := s.must(as("alice"), s.screened(room, "", ""))
		reads = append(reads, &chatcmd.RecordFileRead{File: uploaded.Result.File, Upload: s.s.Offset(), Room: room,
			Uploader: user("alice"), UploadedAt: s.s.At(), Outcome: event.FileComplete, Text: "a secret"})
		info.Users = []event.Principal{user(nextCovered)}
		s.contentPolicy("secrets", info, "secret")
	}
	pool := Origin{By: event.NodePrincipal("n1"), Node: "n1"}.AsPool()
	for i, want := range []string{`file_read flagged("a secret")`, "file_read passed"} {
		var err error
		if reads[i].Matches, err = s.s.MatchFile(nil, reads[i]); err != nil {
			t.Fatal(err)
		}
		reads[i].FilesRevision = s.s.Offset()
		s.expectForFile(pool, reads[i], want)
		s.must(pool, reads[i])
		if left, _ := s.s.MatchFile(nil, reads[i]); len(left.Policies) > 0 {
			t.Errorf("the state still has the policies of a file that is read: %+v", left)
		}
	}
}

func TestUnreadableDocumentsAreFlaggedAndPicturesAreNot(t *testing.T) {
	s, room := newFileScene(t)
	info := event.ContentPolicyInfo{Action: event.ActionBlock, Files: true, Unreadable: event.UnreadableFlagDocuments}
	s.contentPolicy("secrets", info, "secret")
	for mediaType, verdict := range map[string]string{
		"image/png": " passed", "audio/mpeg": " passed", "video/mp4": " passed",
		"application/pdf": ` flagged(""scan)`, "application/zip": ` flagged(""scan)`, "image/tiff": ` flagged(""scan)`,
	} {
		upload := s.screened(room, event.FileScan, "")
		upload.Type = mediaType
		s.expectForFile(as("alice"), upload, "file_uploaded file_read"+verdict)
	}
}

func TestContentPoliciesFollowAnUploaderWhoIsRenamed(t *testing.T) {
	s, room := newFileScene(t)
	s.contentPolicy("secrets", event.ContentPolicyInfo{
		Action: event.ActionFlag, Files: true, Users: []event.Principal{user("alice")},
	}, "secret")
	uploaded := s.must(as("alice"), s.screened(room, "", ""))
	read := &chatcmd.RecordFileRead{File: uploaded.Result.File, Upload: s.s.Offset(), Room: room,
		Uploader: user("alice"), UploadedAt: s.s.At(), FilesRevision: s.s.Offset(),
		Outcome: event.FileComplete, Text: "a secret"}
	for _, rename := range [][2]string{{"alice", "alicia"}, {"bob", "alice"}} {
		account, _ := s.s.User(user(rename[0]))
		s.must(admin, &ChangeUser{User: account.URI, Info: account.Info, To: user(rename[1])})
	}
	var err error
	if read.Matches, err = s.s.MatchFile(nil, read); err != nil {
		t.Fatal(err)
	}
	pool := Origin{By: event.NodePrincipal("n1"), Node: "n1"}.AsPool()
	d, err := Decide(s.s, Request{Origin: pool, Command: read}, s.env())
	if err != nil || len(d.Events) != 2 || d.Events[1].By != user("alicia") {
		t.Errorf("got %+v (%v), want the reading and a match of Alicia", d.Events, err)
	}
}

func TestFilesAreUnreadableWhileReadingIsOff(t *testing.T) {
	s, room := newFileScene(t)
	s.must(admin, &chatcmd.SetFileReading{Off: true})
	info := event.ContentPolicyInfo{Action: event.ActionBlock, Files: true}
	for _, c := range []struct {
		action event.UnreadableAction
		want   string
	}{
		{event.UnreadableAllow, "file_uploaded passed"},
		{event.UnreadableFlag, `file_uploaded flagged(""waiting)`},
		{event.UnreadableBlock, `blocked("a.txt"waiting) content_blocked`},
	} {
		info.Unreadable = c.action
		s.contentPolicy("secrets", info, "secret")
		upload := s.screened(room, event.FileComplete, "a secret")
		s.expectForFile(as("alice"), upload, c.want)
		if upload.Screening.Text != "" || upload.Screening.Unstored != (c.action == event.UnreadableBlock) {
			t.Errorf("%s: %+v", c.action, upload.Screening)
		}
	}
}
