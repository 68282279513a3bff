package proof_test

import (
	"regexp"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func TestSupervisionReportCountsViolations(t *testing.T) {
	d, events := reviewedDesk(t)
	check := func(violations string) {
		t.Helper()
		dir, err := d.writeReport(d.source(), allTime)
		d.check(err)
		r := d.verify(dir)
		if len(r.Findings) > 0 {
			t.Fatal(r.Findings)
		}
		v := r.Verdict()
		for _, c := range [][2]string{
			{r.Supervision.Text, " " + violations + " violations\n"},
			{string(dir["report.txt"].Data), "1 violation among the reported messages of the whole pool"},
			{string(dir["index.html"].Data), ": decided by nora@contoso.test"},
			{v.Text(false), "reported messages: " + violations + "."},
		} {
			if !strings.Contains(c[0], c[1]) {
				t.Errorf("%q is not in\n%s", c[1], c[0])
			}
		}
	}
	check("2")
	d.review(oscar, events["block"], event.VerdictNoIssue, asOfficer)
	check("1")
	d.record(olivia, &event.TextsErased{Events: list(events["correcting verdict"])})
	check("1")
}

func TestSupervisionReportHasMessagesWithFiles(t *testing.T) {
	d := newDesk(t, 0, 0)
	postFile := func() event.Offset {
		mark := edit(func(_ *event.Meta, posted *event.Posted) { posted.FileToReview = true })
		d.must(ravi, &chat.Post{Room: notes, Text: "SECRET text"}, mark)
		return d.head()
	}
	s, _ := d.state.Supervision(deskID)
	s.Info.Files, s.Info.Rate = true, event.WholeSample
	d.record(olivia, &event.SupervisionSet{Supervision: deskID, Name: s.Name, Info: s.Info})
	postFile() // the mark is for another supervision, because the change waits for the next period
	d.close()
	message := postFile()
	dir := d.report(allTime, "^INCOMPLETE", " 1 queued for a file", " 0 drawn", "with every message that has a file",
		"That the pool marked every message with a file")
	for name, pattern := range map[string]string{
		"items.csv": ",bulk,file\n.*,open,false,,,,,true\n$", "periods.csv": ",chain,files\n.*,false\n.*,,,,true\n$",
	} {
		if !regexp.MustCompile(pattern).Match(dir[name].Data) {
			t.Errorf("%s:\n%s", name, dir[name].Data)
		}
	}
	d.review(nora, message, event.VerdictNoIssue)
	d.close()
	d.report(allTime, "^COMPLETE", " 1 queued for a file", " 1 drawn", " 1 items in all")
}

func TestSupervisionReportShowsTheOptionsOfPolicies(t *testing.T) {
	d := newDesk(t, 0, 0)
	for _, info := range []event.ContentPolicyInfo{{}, {ExactCase: true}, {Operators: true}} {
		info.Action, info.Terms = event.ActionFlag, list("ALL")
		d.record(olivia, &event.ContentPolicySet{Policy: "Tickers", Info: info})
	}
	d.report(allTime, "everywhere\n", "everywhere, with exact case\n", "everywhere, with operators\n")
}

func TestSupervisionReportCountsFiles(t *testing.T) {
	d := newDesk(t, 0, 0)
	upload := func(by event.Principal, outcome event.FileOutcome) event.FileRef {
		before := d.head()
		d.must(by, &chat.UploadFile{Room: notes, Size: 1, SHA256: make([]byte, 32),
			Screening: chatcmd.UploadScreening{Reader: 1, Outcome: outcome}})
		return event.FileRef{File: d.events[before].Event.(*event.FileUploaded).File, Offset: before + 1, Size: 1}
	}
	removed := list(upload(ravi, event.FileScan), upload(ravi, ""))
	d.commit(draft("node:n1", notes, &event.FilesRemoved{Files: removed}))
	upload(ravi, event.FileScan)
	upload(ravi, "")
	d.commit(draft(nora, notes, &event.FileUploaded{File: "0aa0a000-0000-4000-8000-00000000000f"})) // not supervised
	// parley-verify 0.6 expects this sentence.
	d.report(allTime, "The contents of files are never matched")
	info := event.ContentPolicyInfo{
		Action: event.ActionFlag, Terms: list("ALL"), Files: true, Unreadable: event.UnreadableFlag,
	}
	d.record(olivia, &event.ContentPolicySet{Policy: "Tickers", Info: info})
	d.report(allTime, "with the contents of files, flag for unreadable files\n", "scan: 2\n", "password: 0\n",
		"waiting: 1\n", "removed unread: 1\n", "read and counted correctly")

	d.record(olivia, &event.FileReadingSet{Off: true})
	unchecked := upload(ravi, "")
	d.report(allTime, "The reading of files has been off since ", "reading off: 1\n")
	d.record(olivia, &event.FileReadingSet{})
	d.record("node:n1", &event.FileRead{File: unchecked.File, Upload: unchecked.Offset, Outcome: event.FileComplete})
	upload(ravi, "")
	d.report(allTime, "The reading of files was off from ", "reading off: 1\n", "  read: 0\n", "waiting: 2\n")
}

func TestSupervisionReportNamesWhoRemovedAFlaggedFile(t *testing.T) {
	d := newDesk(t, 0, 0)
	const file = "824bef7d-0000-4000-8000-000000000001"
	d.commit(draft(ravi, notes, &event.FileUploaded{File: file}))
	match := d.record(ravi, &event.ContentMatched{Outcome: event.OutcomeFlagged, Supervisions: list(deskID),
		ForRoom: notes, Written: "file", File: file, Text: "SECRET text"})
	d.must(ravi, &chat.Post{Room: notes, Text: "SECRET text"})
	message := event.MessageRef{MessageID: d.events[d.head()-1].Event.(*event.Posted).MessageID, Offset: d.head()}
	d.commit(draft(olivia, notes, &event.MessagesRemoved{Messages: list(message)}))
	removal := d.head()
	d.commit(draft("node:n1", notes, &event.TextsErased{Events: list(match)}))
	for known, want := range map[event.Offset]event.Principal{removal: olivia, 0: "node:n1"} {
		source := d.source()
		source.LastRemoval = func(event.FileID) (event.Offset, error) { return known, nil }
		dir, err := d.writeReport(source, allTime)
		d.check(err)
		if r := d.verify(dir); r.Supervision == nil || !strings.Contains(r.Supervision.Text, ": by "+want.Address()) {
			t.Errorf("the report does not name %s: %+v, %v", want, r.Supervision, r.Findings)
		}
	}
}
