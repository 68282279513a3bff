package admin_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/projections/history"
	"parley/webfront/admin/core"
)

func (f *fixture) eraseUser(user, query string) adminapi.UserErased {
	f.t.Helper()
	return want[adminapi.UserErased](f, 200, "POST", "/users/"+user+"/erase"+query, "{}")
}

func (f *fixture) expectInAnswer(answer any, parts ...string) {
	f.t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(answer), part) {
			f.t.Errorf("%q is missing in %v", part, answer)
		}
	}
}

// leaderJob returns what a leader runs to continue erasures.
func (f *fixture) leaderJob() *traces.Executor {
	submit := func(ctx context.Context, c chat.Command) error {
		_, err := f.pool.Submit(ctx, chat.Request{Origin: chat.Origin{By: "node:n1"}.AsPool(), Command: c})
		return err
	}
	return &traces.Executor{Finder: f.pool.Traces, State: f.pool.State, Submit: submit}
}

func (f *fixture) runJob(job *traces.Executor) {
	f.t.Helper()
	if err := errors.Join(job.Continue(f.t.Context()), job.EraseLeftovers(f.t.Context())); err != nil {
		f.t.Fatal(err)
	}
}

// reportAlice lets bob report a message of alice. It returns the offset of the item, which the note follows.
func (p *place) reportAlice(id uint64, note string) event.Offset {
	p.t.Helper()
	return p.beginReport(id, note)()
}

// beginReport reads the message for reportAlice, and returns the function that sends the report.
func (p *place) beginReport(id uint64, note string) func() event.Offset {
	p.t.Helper()
	m := p.target(id)
	report := event.Report{Room: p.id, MessageID: id, Original: id, Offset: m.MessageOffset,
		Author: userOrigin("alice").By, PostedAt: m.PostedAt, Reason: event.ReportOther, Note: note}
	return func() event.Offset {
		return p.pool.Must(p.t, userOrigin("bob"), &chatcmd.ReportMessage{Report: report}).Offset - 1
	}
}

// closeWithNote lets an officer close an item of the officers' queue, and returns the offset of the note.
func (f *fixture) closeWithNote(offset event.Offset, note string) event.Offset {
	f.t.Helper()
	return f.closeAs(event.VerdictNoIssue, offset, note)
}

func (f *fixture) closeAs(decision event.Verdict, offset event.Offset, note string) event.Offset {
	f.t.Helper()
	if f.pool.State().AdminRoles("admin:olga") == 0 {
		f.issue("olga", "compliance-officer")
	}
	queue, err := f.pool.ReviewQueue(f.t.Context())
	item, _, itemErr := queue.Item(event.ReviewItem{Offset: offset})
	if err := errors.Join(err, itemErr); err != nil {
		f.t.Fatal(err)
	}
	officer, _ := roles.Of("compliance-officer")
	verdict := &chatcmd.ReviewItems{Items: []chatcmd.ReviewedItem{{Facts: item.ItemFacts, Shown: 1}},
		Verdict: decision, Note: note, AsOf: f.head()}
	return f.pool.Must(f.t, chat.Origin{By: "admin:olga"}.AsAdministrator(officer), verdict).Offset
}

// obeyReviews lets open items delay purges and erasures, as on a node.
func (f *fixture) obeyReviews() {
	f.pool.Traces.ReviewedUpTo = func(ctx context.Context, room event.RoomID) (event.Offset, error) {
		queue, err := f.pool.ReviewQueue(ctx)
		reviewed, readErr := queue.ReviewedUpTo(room)
		return reviewed, errors.Join(err, readErr)
	}
}

// orderErasure records the erasure of alice without beginning it.
func (f *fixture) orderErasure() {
	alice := userOrigin("alice").By
	f.pool.Must(f.t, chat.Origin{By: "admin:boss"}.AsPool(),
		&chatcmd.OrderErasure{User: alice, Addresses: []event.Tenure{{Address: alice}}, UpTo: f.head()})
}

func (p *place) setTopic(user, topic string) event.Offset {
	p.t.Helper()
	room, _ := p.pool.State().Room(p.id)
	room.Info.Topic = topic
	change := &chat.ChangeRoom{ID: p.id, Info: room.Info, Revision: room.Revision}
	return p.pool.Must(p.t, userOrigin(user).AsPool(), change).Offset
}

func TestUserEraseTakesOnlyThePersonsTexts(t *testing.T) {
	p := newPlace(t, true)
	quiet := p.place("Quiet", false)
	quiet.say("alice", "without history")
	p.correct(p.say("alice", "first"), "second")
	p.hides(1, fmt.Sprintf(`,"id":%d`, p.say("alice", "hidden")))
	ofBob := p.say("bob", "stays")
	p.react("bob", ofBob, "👍", false)
	p.search("bob", "oak")
	words := &chat.SetPreferences{Fields: []string{"words"}, To: event.Preferences{Words: []string{"elm"}}}
	going := []event.Offset{
		p.react("alice", ofBob, "👍", false), p.react("alice", ofBob, "🎉", false), p.react("alice", ofBob, "🎉", true),
		p.search("alice", "oak"), p.pool.Must(t, userOrigin("alice"), words).Offset,
		p.pool.Must(t, userOrigin("alice"), &chatcmd.SetProfile{Status: "away"}).Offset, p.setTopic("alice", "old"),
		want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk", `{"description":"repeats the topic"}`).Revision,
	}
	p.setTopic("bob", "by bob")
	present := p.setTopic("alice", "present")

	preview := p.eraseUser("alice", "?what_if=true")
	p.erased()
	p.expectInAnswer(preview, "messages: 4", "reactions: 3", "search words: 1", `room "Desk" shows them`)
	if done := p.eraseUser("alice", ""); !reflect.DeepEqual(done.Erased, preview.Erased) {
		t.Errorf("the answer %v differs from the preview %v", done, preview)
	}
	p.has("stays")
	quiet.has()
	p.erased(going...)
	timeline, err := p.pool.Timeline(t.Context())
	left, readErr := timeline.AllReactions(p.id, ofBob)
	if err != nil || readErr != nil || fmt.Sprint(left) != "[{👍 [sip:bob@contoso.test] []}]" {
		t.Errorf("the reactions are %v: %v, %v", left, err, readErr)
	}

	alice := userOrigin("alice").By
	photo := &chatcmd.SyncPicture{Person: p.pool.State().People().ID(alice), Checksum: 1, JPEG: []byte("photo")}
	p.pool.Must(t, chat.Origin{By: "node:n1"}.AsPool(), photo)
	if s := p.pool.State(); s.Profile(alice).Picture != 0 || len(s.Preferences(alice).Words) > 0 {
		t.Error("the account has a picture or notification words")
	}
	p.setTopic("bob", "replaced")
	p.runJob(p.leaderJob())
	p.erased(append(going, present)...)
}

func TestUserEraseContinuesWhenProtectionEnds(t *testing.T) {
	p := newPlace(t, true)
	kept, free, job := p.place("Kept", true), p.place("Free", true), p.leaderJob()
	kept.keep(`"keep_at_least_days":2`)
	p.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(),
		&chat.SetHold{Hold: "matter", Info: event.HoldInfo{Rooms: []event.RoomID{p.id}}})
	for _, room := range []*place{p, kept, free} {
		room.say("alice", "hello")
	}
	searched := p.search("alice", "oak")
	p.expectInAnswer(p.eraseUser("alice", ""), "messages: 1", `messages (1): they stay at least while legal hold`,
		`"matter"`, "uploads that were never posted", "messages (1): they go after a minimum retention of 2 days")
	p.shows("-hello")
	kept.shows("-hello")
	p.runJob(job)
	free.has()
	p.has("hello")
	p.erased()

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/matter", "")
	p.eraseUser("alice", "")
	p.has()
	p.erased(searched)
	p.runJob(job)
	kept.has("hello")
	p.pool.Advance(3 * 24 * time.Hour)
	free.say("alice", "after the order")
	p.runJob(job)
	kept.has()
	free.shows("after the order")
}

func TestRoomWithHiddenMessagesIsRemovedUnlessAHoldKeepsOne(t *testing.T) {
	p := newPlace(t, true)
	erased, hidden, quiet := p.place("Erased", true), p.place("Hidden", true), p.place("Quiet", false)
	p.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(),
		&chat.SetHold{Hold: "matter", Info: event.HoldInfo{Authors: []event.Principal{userOrigin("bob").By}}})
	erased.say("alice", "hello")
	p.say("alice", "hello")
	p.eraseUser("alice", "")
	hidden.hides(1, fmt.Sprintf(`,"id":%d`, hidden.say("bob", "kept")))
	quiet.say("bob", "kept")

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Erased", "")
	for _, room := range []string{"Hidden", "Quiet"} {
		refusal := want[map[string]any](p.fixture, 409, "DELETE", "/rooms/"+room, "")
		p.expectInAnswer(refusal, `message 1 is kept by legal hold "matter"`)
	}

	// The leader trusts only a caller that has read the hidden messages, and has missed none.
	id := p.say("alice", "after the order")
	hold, _ := p.pool.State().Holds().Hold("matter")
	look := chat.Look{Holds: []chat.Seen{{Hold: hold.Name, Revision: hold.Revision}}, To: id, Periods: p.head()}
	p.hides(1, fmt.Sprintf(`,"id":%d`, id))
	for readUnlogged, refusal := range map[bool]string{false: "may keep messages", true: "try again"} {
		_, err := p.pool.Submit(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:boss"}.AsPool(),
			Command: &chat.RemoveRoom{ID: p.id, Look: look, ReadUnlogged: readUnlogged}})
		p.expectInAnswer(err, refusal)
	}
}

func TestUserEraseRevealsNoReview(t *testing.T) {
	answersWith := func(review bool) (answers []string) {
		p := newPlace(t, true)
		p.obeyReviews()
		p.setContentPolicy(blockSecrets)
		p.say("alice", "before")
		rude := p.say("alice", "rude")
		reaction := p.react("alice", p.say("bob", "stop"), "🎉", false)
		var report, blocked event.Offset
		if review {
			report, blocked = p.reportAlice(rude, "why"), p.blockedPost("alice", "secret")
		} else {
			for range 3 { // the same number of events
				p.search("bob", "oak")
			}
		}
		for _, query := range []string{"?what_if=true", "", "?what_if=true", ""} {
			answer := p.eraseUser("alice", query)
			answers = append(answers, fmt.Sprint(answer.Erased, answer.Stays))
		}
		want[objects.Hold](p.fixture, 200, "PUT", "/holds/probe", `{"user_uri":["alice"]}`)
		for _, kept := range p.eraseUser("alice", "?what_if=true").Stays {
			answers = append(answers, fmt.Sprint(kept.Cause, kept.Count))
		}
		want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/probe", "")
		if job := p.leaderJob(); review {
			p.runJob(job)
			p.shows("-before -rude stop")
			p.erased(reaction + 1) // the record that it matched no policy
			p.closeWithNote(report, "warned")
			p.closeWithNote(blocked, "warned")
			p.runJob(job)
			p.erased(reaction, reaction+1, blocked)
		}
		p.has("stop")
		return answers
	}
	if with, without := answersWith(true), answersWith(false); !slices.Equal(with, without) {
		t.Errorf("with a report and a flag:\n%q\nwithout:\n%q", with, without)
	}
}

func TestUserEraseNeedsOneApproval(t *testing.T) {
	p, second := twoAdmins(t)
	other := p.place("Other", true)
	p.say("alice", "here")
	other.say("alice", "there")
	p.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(),
		&chat.SetHold{Hold: "matter", Info: event.HoldInfo{Rooms: []event.RoomID{other.id}}})
	p.expectInAnswer(p.eraseUser("alice", "?what_if=true").NeedsApproval, "texts of alice@")
	p.refused(400, chat.CodeInvalid, "POST", "/users/alice/erase", "{}")
	request := p.asks("POST", "/users/alice/erase?reason=GDPR", "{}")
	p.expectInAnswer(request.Effect.Summary, "in 1 room: 1 message erased", `legal hold "matter"`)
	p.say("alice", "later")
	p.refused(403, chat.CodeForbidden, "POST", approval(request), "{}")
	p.has("here", "later")
	approved := want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
	p.expectInAnswer(approved.Erasure, "messages: 1", `legal hold "matter"`)
	p.has("later")
	release := p.asks("DELETE", "/holds/matter?reason=settled", "")
	p.expectInAnswer(release.Effect.Summary, "1 message erased")
}

func TestUserEraseTakesSettingsThatWereCopiedBeforeTheApproval(t *testing.T) {
	p, second := twoAdmins(t)
	alice := userOrigin("alice")
	prefer := func(field string, to event.Preferences) event.Offset {
		return p.pool.Must(t, alice, &chat.SetPreferences{Fields: []string{field}, To: to}).Offset
	}
	addSection := func(name string) event.Offset {
		change := chatcmd.SidebarChange{ID: name, Create: true, Rename: true, Name: name}
		return p.pool.Must(t, alice, &chatcmd.ChangeSection{SidebarChange: change}).Offset
	}
	copies := []event.Offset{prefer("words", event.Preferences{Words: []string{"merger"}}), addSection("rates"),
		prefer("theme", event.Preferences{Theme: "dark"})}
	request := p.asks("POST", "/users/alice/erase?reason=GDPR", "{}")
	p.expectInAnswer(request.Effect.Summary, "notification words: 1")
	copies = append(copies, prefer("theme", event.Preferences{Theme: "light"}), addSection("credit"))
	want[any](p.fixture, 200, "PATCH", "/users/alice", `{"address":"alicia"}`)
	alice = userOrigin("alicia")
	copies = append(copies, prefer("theme", event.Preferences{Theme: "dark"}), addSection("equities"))
	want[any](p.fixture, 200, "PATCH", "/users/alicia", `{"address":"alice"}`) // or the request would lapse
	alice = userOrigin("alice")
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
	sidebar, _ := p.pool.State().Sidebar(alice.By)
	if words := p.pool.State().Preferences(alice.By).Words; len(words)+len(sidebar.Sections) > 0 {
		t.Errorf("Alice still has %v and %v", words, sidebar.Sections)
	}
	addSection("after")
	addSection("later")
	p.runJob(p.leaderJob())
	p.erased(append(copies, request.Approval)...) // the plan of a request goes when it ends
}

func TestRenameDoesNotWidenARequestedUserErase(t *testing.T) {
	p, second := twoAdmins(t)
	p.say("alice", "here")
	other := chat.ImportedMessage{ID: 900, Author: "sip:legacy@contoso.test", PostedAt: 1000, Text: "by another"}
	p.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(),
		&chat.ImportMessages{Room: p.id, Messages: []chat.ImportedMessage{other}})
	request := p.asks("POST", "/users/alice/erase?reason=GDPR", "{}")
	want[any](p.fixture, 200, "PATCH", "/users/alice", `{"address":"legacy"}`)
	want[any](p.fixture, 200, "PATCH", "/users/legacy", `{"address":"alice"}`)
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)
	p.has("by another")
}

func TestUserEraseFollowsThePerson(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "first owner")
	first := p.pool.State().People().ID(userOrigin("alice").By)
	p.remake("alice")
	p.write(p.id, "alice", "second owner")
	p.say("bob", "renamed")
	want[any](p.fixture, 200, "PATCH", "/users/bob", `{"address":"robert"}`)
	p.imports(1, time.Hour, "imported")
	want[any](p.fixture, 200, "DELETE", "/users/carol", "")

	p.eraseUser("carol", "")
	p.eraseUser("robert", "")
	p.expectInAnswer(p.eraseUser("alice", "?what_if=true"), "messages: 1", string(first))
	p.eraseUser(string(first), "")
	p.has("second owner")
	p.refused(404, chat.CodeNotFound, "POST", "/users/nobody/erase", "{}")
}

func TestUserEraseWaitsForTheDeletionGuard(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.Deletion = objectingGuard{} })
	f.town()
	p := f.place("Desk", true)
	p.say("alice", "a lost hold may cover this")
	p.expectInAnswer(p.eraseUser("alice", ""), "pause of automatic deletion")
	p.shows("-a lost hold may cover this")
}

func TestInterruptedUserEraseIsContinued(t *testing.T) {
	p := newPlace(t, true)
	for range 1001 { // more than one command takes
		p.say("alice", "hello")
	}
	p.orderErasure()
	dying := p.leaderJob()
	dying.Submit = func(ctx context.Context, c chat.Command) error {
		return errors.Join(p.leaderJob().Submit(ctx, c), chat.ErrUnavailable)
	}
	for range 3 { // two commands hide, and one removes
		if err := dying.Continue(t.Context()); !errors.Is(err, chat.ErrUnavailable) {
			t.Fatal(err)
		}
	}
	p.shows("-hello")
	p.runJob(p.leaderJob())
	p.has()
}

func TestNotesThatQuoteGoWithTheirMessage(t *testing.T) {
	p := newPlace(t, true)
	p.setContentPolicy(blockSecrets)
	id := p.say("alice", "her confidential account is 998877, keep it away from the desk")
	report := p.reportAlice(id, "she posted 998877")
	action := p.closeWithNote(report, "warned her about confidential data")
	quoting := p.closeWithNote(report, "she wrote: Keep it away from the desk!")
	blocked := p.blockedPost("bob", "secret 4000 1234 1234 1234")
	onBlocked := p.closeWithNote(blocked, "tried 4000 1234 1234 1234")

	body := fmt.Sprintf(`{"id":%d,"remove":true}`, id)
	preview := want[adminapi.WhatIf](p.fixture, 200, "POST", "/rooms/Desk"+rm+"?what_if=true", body)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/reporter", `{"user_uri":["bob"],"with_rooms":false}`)
	if warnings := p.takes(1, rm, body); warnings != "" || len(preview.Events) != 1 {
		t.Errorf("the removal reveals the report: %q, %v", warnings, preview.Events)
	}
	p.eraseLeftovers()
	p.erased()
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/reporter", "")
	p.eraseLeftovers()
	p.erased(quoting, report+1)
	p.takes(0, rm, `{"user_uri":["bob"],"remove":true}`)
	p.erased(quoting, report+1, blocked, onBlocked)
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	p.erased(quoting, report+1, blocked, onBlocked, action)
}

func TestUserEraseLeavesNotesOfReports(t *testing.T) {
	p := newPlace(t, true)
	p.closeWithNote(p.reportAlice(p.say("alice", "pay to 998877"), "she posted 998877"), "dismissed for 998877")
	for _, user := range []string{"bob", "alice"} {
		p.expectInAnswer(p.eraseUser(user, "").Stays, "reporters' notes", "officers' notes", "who reported")
		p.runJob(p.leaderJob())
		p.erased()
	}
	p.has()
}

func TestRemovalsLeaveNotesOfOpenAndOtherItems(t *testing.T) {
	p := newPlace(t, true)
	const isin = "US0378331005"
	id := p.say("alice", "buy "+isin)
	open := p.reportAlice(id, "she pushes "+isin)
	p.closeWithNote(p.reportAlice(p.say("alice", "you know what"), "she means "+isin), "traded "+isin)
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	p.eraseLeftovers()
	p.erased()
	p.closeWithNote(open, "warned")
	p.eraseLeftovers()
	p.erased(open + 1)
}

// interruptedJob returns a leader's job that lets something happen just before its first command that deletes, or
// before its first one that hides.
func (f *fixture) interruptedJob(deletes bool, meanwhile func()) *traces.Executor {
	job := f.leaderJob()
	var once sync.Once
	job.Submit = func(ctx context.Context, c chat.Command) error {
		if traces.Deletes(c) == deletes {
			once.Do(meanwhile)
		}
		return f.leaderJob().Submit(ctx, c)
	}
	return job
}

func TestUserEraseNoticesAReportMadeMeanwhile(t *testing.T) {
	for _, beforeTheCheck := range []bool{true, false} {
		p := newPlace(t, true)
		p.obeyReviews()
		other := p.place("Other", true)
		other.say("alice", "polite")
		id := p.say("alice", "rude")
		if beforeTheCheck {
			p.search("alice", "oak") // goes first
		}
		p.orderErasure()
		var item event.Offset
		sendReport := p.beginReport(id, "why")
		job := p.interruptedJob(true, func() { item = sendReport() })
		p.runJob(job)
		p.has("rude")
		other.has()
		p.closeWithNote(item, "warned")
		p.runJob(job)
		p.has()
	}
}

func TestUserEraseTakesAnEditMadeMeanwhile(t *testing.T) {
	p := newPlace(t, true)
	id := p.say("alice", "first")
	p.orderErasure()
	job := p.interruptedJob(false, func() { p.correct(id, "second") })
	p.runJob(job)
	p.runJob(job)
	p.has()
}

func TestUserEraseHidesHeldMessagesWhateverHappensMeanwhile(t *testing.T) {
	p := newPlace(t, true)
	id, ofBob := p.say("alice", "first"), p.say("bob", "goes")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/matter", `{"user_uri":["alice"],"with_rooms":false}`)
	p.orderErasure()
	job := p.interruptedJob(false, func() {
		p.correct(id, "second")
		p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, ofBob))
	})
	p.runJob(job)
	p.runJob(job)
	p.shows("-first -second")
}

func TestReviewerReadsWhatUserEraseHasHidden(t *testing.T) {
	p := newPlace(t, true)
	p.obeyReviews()
	p.say("alice", "context")
	item := p.reportAlice(p.say("alice", "rude"), "why")
	token := p.issue("olga", "compliance-officer")
	p.eraseUser("alice", "")
	p.shows("-context -rude")
	contextPath := "/review/context?item=" + event.ReviewItem{Offset: item}.String()
	shown := p.do("GET", contextPath, "", as(token)...).Body.String()
	p.expectInAnswer(shown, `"context"`, `"rude"`, `"action":"hidden","by":"admin:`)
}

func TestUserEraseDuringAPause(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "a lost hold may cover this")
	p.pool.Must(t, chat.Origin{By: "node:n1"}.AsPool(), &chatcmd.PauseDeletion{Cause: event.PausedByRollback})
	p.eraseUser("alice", "")
	p.eraseUser("alice", "")
	p.expectInAnswer(p.leaderJob().Continue(t.Context()), "paused")
	p.shows("-a lost hold may cover this")
	due := want[adminapi.PoolResumed](p.fixture, 200, "POST", "/resume?what_if=true", "{}").Due
	if len(due.Uncounted) != 1 || !strings.Contains(due.Uncounted[0], "texts of alice@") {
		t.Errorf("the preview names %q", due.Uncounted)
	}
}

func TestWaitingUserEraseReadsNoMessages(t *testing.T) {
	p := newPlace(t, true)
	p.obeyReviews()
	kept, job := p.place("Kept", true), p.leaderJob()
	kept.keep(`"keep_at_least_days":30`)
	kept.say("alice", "young")
	p.reportAlice(p.say("alice", "rude"), "why")
	p.orderErasure()
	p.runJob(job)
	p.runJob(job) // it looks for edits that were made during the hiding
	p.pool.Advance(3 * 24 * time.Hour)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/other", `{"user_uri":["bob"]}`)
	p.pool.Traces.History = func(context.Context, event.RoomID, uint64, uint64) ([]history.Message, error) {
		return nil, errors.New("the messages were read again")
	}
	p.runJob(job)
}

func TestDescriptionKeepsItsAuthorAfterUserErase(t *testing.T) {
	p := newPlace(t, true)
	topic := p.setTopic("alice", "old")
	described := want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk", `{"description":"walnut"}`).Revision
	p.setTopic("bob", "new")
	p.eraseUser("alice", "")
	p.erased(topic, described)
	found := streamed[struct{ Offset event.Offset }](p.fixture, "/messages?all_texts=true&filter=walnut")
	if len(found) != 1 || found[0].Offset != described {
		t.Errorf("found the events %v, want %d", found, described)
	}
}
