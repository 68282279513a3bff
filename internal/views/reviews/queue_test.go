package reviews

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/projections/projectionstest"
)

func (f *firm) setPolicy(action event.PolicyAction, term string) {
	f.do(&chatcmd.SetContentPolicy{Name: term, Info: event.ContentPolicyInfo{Action: action, Terms: []string{term}}})
}

func TestRulesOfVerdicts(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	f.setPolicy(event.ActionBlock, "bribe")
	one := ofDesk(f.post(alice, f.lobby, "one"))
	two := ofDesk(f.post(alice, f.lobby, "two"))
	three := ofDesk(f.post(alice, f.lobby, "three"))
	if _, err := f.decide(chat.Origin{By: alice}, &chat.Post{Room: f.lobby, Text: "a bribe"}); err == nil {
		t.Fatal("the text was not blocked")
	}
	blocked := ofDesk(f.state.Offset())
	report := f.report(carol, one.Offset)
	f.nextDay()

	f.show(rob, one)
	wantRefusal(t, f.prepare(rita, event.VerdictNoIssue, "", one)(), "has not been shown")
	wantRefusal(t, f.prepare(olga, event.VerdictNoIssue, "", report)(), "has not been shown")
	wantRefusal(t, f.review(rita, event.VerdictViolation, " ", one), "needs a note")
	wantRefusal(t, f.review(rita, "fine", "", one), "is no verdict")
	wantRefusal(t, f.review(rita, event.VerdictNoIssue, "", two, blocked), "by itself")
	wantRefusal(t, f.review(olga, event.VerdictNoIssue, "", two, report), "by itself")

	closeInAnotherTab := f.prepare(rita, event.VerdictNoIssue, "", one)
	check(t, f.review(rita, event.VerdictEscalated, "Is this advice?", one))
	wantRefusal(t, closeInAnotherTab(), "decided just now")
	wantRefusal(t, f.review(rita, event.VerdictNoIssue, "", one), "another person must close")
	_, err := f.queue.ForVerdict(rob, []event.ReviewItem{one})
	wantRefusal(t, err, "a colleague has decided")
	wantOffsets(t, "escalated", f.list(Selection{Queue: desk, Status: Escalated}), one.Offset)
	check(t, f.review(rob, event.VerdictNoIssue, "", one))
	check(t, f.review(rita, event.VerdictNoIssue, "", two, three))
	if verdict := f.event(f.state.Offset()).Event.(*event.MessageReviewed); !verdict.Bulk || verdict.AsOfficer {
		t.Errorf("the bulk verdict is %+v", verdict)
	}
	check(t, f.review(olga, event.VerdictViolation, "Warned\nin writing", one))
	if item := f.item(one); item.Verdict != event.VerdictViolation || len(item.Verdicts) != 3 {
		t.Errorf("the corrected item is %+v", item)
	}
	wantOffsets(t, "closed", f.list(Selection{Queue: desk, Status: Closed}), one.Offset, three.Offset, two.Offset)
	wantOffsets(t, "open, after a closed one",
		f.list(Selection{Queue: desk, Status: Open, After: two.Offset}), blocked.Offset)

	check(t, f.review(olga, event.VerdictNoIssue, "Spoke to Carol", report))
	verdict := f.event(f.item(report).Verdicts[0]).Event.(*event.MessageReviewed)
	if verdict.Note != "" {
		t.Errorf("the verdict has the secret note: %+v", verdict)
	}
}

func TestWhoMayReview(t *testing.T) {
	f := newFirm(t)
	f.appoint(roles.Reviewer, carol) // of no supervision
	f.do(f.supervision(event.WholeSample, 0, rita))
	f.do(&chat.SetWall{Info: event.WallInfo{Name: "Deal", A: bob, B: rob, Exempt: []event.RoomID{f.lobby}}})
	direct := f.as(alice, &chat.OpenDirect{With: []event.Principal{rita, olga}}).Room
	withBob := f.as(alice, &chat.OpenDirect{With: []event.Principal{bob}}).Room
	ordinary := f.post(alice, f.lobby, "hello")
	type people = []event.Principal
	cases := map[string]struct {
		item event.ReviewItem
		want people
	}{
		"an ordinary message":        {ofDesk(ordinary), people{rita, rob, olga, otto, root}},
		"a reviewer's own":           {ofDesk(f.post(rita, f.lobby, "hello")), people{rob, olga, otto, root}},
		"a direct conversation":      {ofDesk(f.post(alice, direct, "hello")), people{rob, otto, root}},
		"an author across a barrier": {ofDesk(f.post(bob, f.lobby, "hello")), people{rita, olga, otto, root}},
		"a room across a barrier":    {ofDesk(f.post(alice, withBob, "hello")), people{rita, olga, otto, root}},
		"a report":                   {f.report(bob, ordinary), people{olga, otto}},
		"a report by an officer":     {f.report(olga, ordinary), people{otto}},
		"a report of an officer":     {f.report(bob, f.post(otto, f.lobby, "hello")), people{olga}},
	}
	f.nextDay()
	for name, c := range cases {
		got := slices.DeleteFunc(people{carol, rita, rob, olga, otto, root}, func(by event.Principal) bool {
			return f.review(by, event.VerdictNoIssue, "Checked", c.item) != nil
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v have reviewed it, want %v", name, got, c.want)
		}
	}

	f.do(&chat.SetApprovals{On: true, Configured: people{root, "admin:second"}})
	wantRefusal(t, f.review(root, event.VerdictNoIssue, "", ofDesk(ordinary)), "has no item")
	f.do(&chat.RemoveUser{User: rita})
	f.do(&chat.CreateUser{User: rita, Info: event.UserInfo{DisplayName: "Another Rita", Enabled: true}})
	f.appoint(roles.Reviewer, rita)
	wantRefusal(t, f.review(rita, event.VerdictNoIssue, "", ofDesk(ordinary)), "has no item")
}

func TestVerdictAfterTheLossOfARole(t *testing.T) {
	f := newFirm(t)
	report := f.report(bob, f.post(alice, f.lobby, "hello"))
	f.show(olga, report)
	items, err := f.queue.ForVerdict(olga, []event.ReviewItem{report})
	check(t, err)
	admitted := chat.Origin{By: olga}.AsAdministrator(f.state.AdminRoles(olga))
	f.appoint(roles.Auditor, olga)
	_, err = f.decide(admitted, &chatcmd.ReviewItems{Items: items, Verdict: event.VerdictNoIssue})
	wantRefusal(t, err, "has no item")
}

func TestEveryoneMeansAccounts(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(0, 1, event.Everyone))
	if account, other := f.state.SupervisionsOf(carol), f.state.SupervisionsOf(root); account == nil || other != nil {
		t.Errorf("an account is under %v, and an administrator without one under %v", account, other)
	}
}

func TestMatchesAndDueTimes(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	f.setPolicy(event.ActionFlag, "guarantee")
	drawn := f.post(alice, f.lobby, "hello")
	flagged := f.post(alice, f.lobby, "I guarantee it")
	outside := f.post(carol, f.lobby, "I guarantee it")
	f.nextDay()
	wantOffsets(t, "supervised", f.list(Selection{Queue: desk, Status: Open}), drawn, flagged)
	wantOffsets(t, "for officers", f.list(Selection{Status: Open}), outside)
	if item := f.item(ofDesk(flagged)); item.Period != 1 || item.Outcome != event.OutcomeFlagged {
		t.Errorf("the drawn and flagged item is %+v", item)
	}
	due := f.event(flagged).At + 2*day
	for now, overdue := range map[event.Time][]event.Offset{
		due: nil, due + 1: {flagged}, due + 2*hour: {flagged}, due + 2*day: {flagged, drawn},
	} {
		counts, err := f.queue.Count(desk, now)
		if want := (Counts{Open: 2, Overdue: uint64(len(overdue))}); err != nil || counts != want {
			t.Errorf("at %s: got %+v and %v, want %+v", now, counts, err, want)
		}
		wantOffsets(t, "overdue", f.list(Selection{Queue: desk, Status: Overdue, Now: now}), overdue...)
	}

	// A rebuild applies many events in one step.
	check(t, f.review(rita, event.VerdictFalsePositive, "", ofDesk(flagged)))
	rebuilt, runner := runQueue(t, f.log, vfs.NewMem())
	projectionstest.Wait(t, runner, f.state.Offset())
	if got, want := allRows(t, rebuilt), allRows(t, f.queue); !slices.Equal(got, want) {
		t.Errorf("the rebuilt rows are %v, want %v", got, want)
	}
}

func allRows(t *testing.T, q *Queue) (rows []string) {
	check(t, q.reader().Scan(nil, nil, func(key, value []byte) bool {
		rows = append(rows, fmt.Sprintf("%x=%x", key, value))
		return true
	}))
	return rows
}

func TestReviewsDelayPurges(t *testing.T) {
	f := newFirm(t)
	lobby, _ := f.state.Room(f.lobby)
	lobby.Info.Name = "Other"
	other := f.do(&chat.CreateRoom{Info: lobby.Info}).Room
	wantFirstKept := func(why string, want event.Offset) {
		t.Helper()
		if reviewed, err := f.queue.ReviewedUpTo(other); err != nil || reviewed < f.state.Offset() {
			t.Errorf("%s: another room waits after event %d: %v", why, reviewed, err)
		}
		reviewed, err := f.queue.ReviewedUpTo(f.lobby)
		if got := min(reviewed, f.state.Offset()) + 1; err != nil || got != want {
			t.Errorf("%s: got %d and %v, want %d", why, got, err, want)
		}
	}
	old := f.post(carol, f.lobby, "long ago")
	f.do(f.supervision(0, 1))
	message := f.post(alice, f.lobby, "hello")
	wantFirstKept("undrawn", message)
	f.nextDay()
	check(t, f.review(rita, event.VerdictEscalated, "Unsure", ofDesk(message)))
	wantFirstKept("escalated", message)
	report := f.report(bob, old)
	wantFirstKept("reported", old)
	check(t, f.review(olga, event.VerdictNoIssue, "", report))
	check(t, f.review(olga, event.VerdictNoIssue, "", ofDesk(message)))
	wantFirstKept("closed", f.state.Offset()+1)
	f.setPolicy(event.ActionFlag, "guarantee")
	wantFirstKept("flagged", f.post(carol, f.lobby, "I guarantee it"))
}

func TestClosedItemIsKeptUntilTheDraw(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(0, 1))
	f.setPolicy(event.ActionFlag, "guarantee")
	message := f.post(alice, f.lobby, "I guarantee it")
	check(t, f.review(rita, event.VerdictNoIssue, "", ofDesk(message)))
	if reviewed, err := f.queue.ReviewedUpTo(f.lobby); err != nil || reviewed != message-1 {
		t.Errorf("got %d and %v, want %d", reviewed, err, message-1)
	}
}

// BenchmarkOpenQueue counts a queue and reads its first 50 items. In the worst case, all items have become due in the
// present hour.
func BenchmarkOpenQueue(b *testing.B) {
	for _, size := range []int{1000, suite.Size(2000, 1_000_000)} {
		queue, due := queueOfSize(b, size)
		for name, now := range map[string]event.Time{"usual": due + day, "worst": due + 1} {
			b.Run(fmt.Sprintf("%d/%s", size, name), func(b *testing.B) {
				for b.Loop() {
					counts, err := queue.Count(desk, now)
					check(b, err)
					listed := 0
					check(b, queue.List(Selection{Queue: desk, Status: Open}, func(*Item) bool {
						listed++
						return listed < 50
					}))
					if counts.Overdue != uint64(size) || listed != 50 {
						b.Fatalf("counted %+v, and listed %d", counts, listed)
					}
				}
			})
		}
	}
}

// BenchmarkLargeDraw closes a period in which every message is drawn.
func BenchmarkLargeDraw(b *testing.B) {
	for _, size := range []int{suite.Size(1000, 100_000), suite.Size(2000, 1_000_000)} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				log := logWithOpenPeriod(b)
				var last event.Offset
				for batch := range size / postsInBatch {
					last = addSupervisedPosts(log, batch)
				}
				queue, runner := runQueue(b, log, vfs.Default)
				check(b, runner.WaitFor(b.Context(), last))
				b.StartTimer()

				closed := &event.ReviewPeriodClosed{Supervision: desk, Period: 1, Last: last}
				check(b, runner.WaitFor(b.Context(), log.Add(event.Draft{Event: closed})))
				counts, err := queue.Count(desk, 0)
				check(b, err)
				if counts.Open != uint64(size) {
					b.Fatalf("counted %+v", counts)
				}
			}
		})
	}
}

const postsInBatch = 1000

// logWithOpenPeriod returns a log with a supervision that draws every message.
func logWithOpenPeriod(b *testing.B) *projectionstest.Log {
	log := projectionstest.NewLog(b)
	log.Add(event.Draft{Event: &event.ReviewPeriodOpened{Supervision: desk, Rate: event.WholeSample}})
	return log
}

// addSupervisedPosts adds a message to each of postsInBatch rooms, and returns the last offset.
func addSupervisedPosts(log *projectionstest.Log, batch int) event.Offset {
	posts := make([]event.Draft, postsInBatch)
	for i := range posts {
		posts[i].Meta = event.Meta{By: alice, Room: event.RoomID(fmt.Sprintf("%036d", i))}
		posts[i].Event = &event.Posted{MessageID: uint64(batch + 1), Supervisions: []event.SupervisionID{desk}}
	}
	return log.Add(posts...)
}

// queueOfSize draws postsInBatch items in each period.
func queueOfSize(b *testing.B, size int) (queue *Queue, due event.Time) {
	log := logWithOpenPeriod(b)
	var last event.Offset
	for batch := range size / postsInBatch {
		lastPost := addSupervisedPosts(log, batch)
		closed := &event.ReviewPeriodClosed{Supervision: desk, Period: uint64(batch + 1), Last: lastPost}
		log.Pass(time.Millisecond)
		due = log.Now()
		last = log.Add(event.Draft{Event: closed})
	}
	queue, runner := runQueue(b, log, vfs.Default)
	check(b, runner.WaitFor(b.Context(), last))
	return queue, due
}

func TestRemovedConversationKeepsItsPartiesOut(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	direct := f.as(alice, &chat.OpenDirect{With: []event.Principal{rita, olga}}).Room
	message := f.post(alice, direct, "hello")
	report := f.report(rita, message)
	f.nextDay()
	f.do(&chat.RemoveRoom{ID: direct})
	wantRefusal(t, f.review(rita, event.VerdictNoIssue, "", ofDesk(message)), "has no item")
	wantRefusal(t, f.review(olga, event.VerdictNoIssue, "", report), "has no item")
	check(t, f.review(rob, event.VerdictNoIssue, "", ofDesk(message)))
	check(t, f.review(otto, event.VerdictNoIssue, "", report))
}

func TestVerdictOfACredentialWithoutRoles(t *testing.T) {
	f := newFirm(t)
	const name event.Principal = "admin:checker"
	f.setPolicy(event.ActionFlag, "guarantee")
	flagged := event.ReviewItem{Offset: f.post(alice, f.lobby, "I guarantee it")}
	f.appoint(roles.Administrator, name)
	f.show(name, flagged)
	items, err := f.queue.ForVerdict(name, []event.ReviewItem{flagged})
	check(t, err)
	verdict := &chatcmd.ReviewItems{Items: items, Verdict: event.VerdictNoIssue, AsOf: f.state.Offset()}
	admitted := chat.Origin{By: name}.AsAdministrator(f.state.AdminRoles(name))
	f.do(&chat.ChangeAdmin{Admin: name})
	_, err = f.decide(admitted, verdict)
	wantRefusal(t, err, "has no item")

	admitted.Configured = chat.CredentialsOf([]event.Principal{name})
	_, err = f.decide(admitted, verdict)
	check(t, err)
}

func TestCorrectionNeedsANote(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	item := ofDesk(f.post(alice, f.lobby, "hello"))
	f.nextDay()
	check(t, f.review(rita, event.VerdictViolation, "Warned", item))
	wantRefusal(t, f.review(rob, event.VerdictNoIssue, " ", item), "a correction needs a note")
	wantRefusal(t, f.review(rita, event.VerdictNoIssue, "", item), "a correction needs a note")
	check(t, f.review(rita, event.VerdictEscalated, "Was I too strict?", item))
	wantRefusal(t, f.review(rob, event.VerdictNoIssue, "", item), "a correction needs a note")
	check(t, f.review(rob, event.VerdictNoIssue, "It quotes the prospectus", item))
}

func TestVerdictsAtTheSameInstant(t *testing.T) {
	f := newFirm(t)
	f.do(f.supervision(event.WholeSample, 0))
	one, other := ofDesk(f.post(alice, f.lobby, "one")), ofDesk(f.post(alice, f.lobby, "other"))
	f.nextDay()
	f.show(rob, one, other)
	closeOne := f.prepare(rob, event.VerdictNoIssue, "Harmless", one)
	closeBoth := f.prepare(rob, event.VerdictNoIssue, "", other, one)
	closeOther := f.prepare(rob, event.VerdictNoIssue, "", other)
	check(t, f.review(rita, event.VerdictViolation, "Warned", one))
	wantRefusal(t, closeOne(), "decided just now")
	wantRefusal(t, closeBoth(), "decided just now")
	check(t, closeOther())
}

func TestRepeatedReportCountsLikeAFirstOne(t *testing.T) {
	f := newFirm(t)
	message := f.post(alice, f.lobby, "hello")
	first, byAnother := f.report(bob, message), f.report(carol, message)
	second, third := f.report(bob, message), f.report(bob, message)
	for id, repeats := range map[event.ReviewItem]event.Offset{
		first: 0, byAnother: 0, second: first.Offset, third: second.Offset,
	} {
		if got := f.item(id).Repeats; got != repeats {
			t.Errorf("item %s repeats %d, want %d", id, got, repeats)
		}
	}
	check(t, f.review(olga, event.VerdictNoIssue, "", first))
	if counts, err := f.queue.CountAll(f.state, f.log.Now()); err != nil || counts.Open != 3 {
		t.Errorf("got %+v and %v, want 3 open items", counts, err)
	}
}

// A message can have a file before the pool has read it, so the review keeps all from the upload on.
func TestFlaggedFileIsNeededFromItsUpload(t *testing.T) {
	const file = "00000000-0000-4000-8000-0000000000f1"
	for _, isRead := range []bool{true, false} {
		log := projectionstest.NewLog(t)
		queue, runner := runQueue(t, log, vfs.NewMem())
		log.Add(event.Draft{Event: &event.FileRead{Upload: 77}}) // of another file
		upload := log.Add(event.Draft{Event: &event.FileUploaded{File: file}})
		if isRead {
			log.Add(event.Draft{Event: &event.FileRead{File: file, Upload: upload}})
		}
		match := &event.ContentMatched{Outcome: event.OutcomeFlagged, ForRoom: "desk", File: file}
		projectionstest.Wait(t, runner, log.Add(event.Draft{Event: match}))
		if reviewed, err := queue.ReviewedUpTo("desk"); err != nil || reviewed != upload-1 {
			t.Errorf("read: %t; got %d and %v, want %d", isRead, reviewed, err, upload-1)
		}
	}
}
