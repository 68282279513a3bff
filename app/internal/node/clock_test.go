package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/pooldir"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

const oneDay = 24 * time.Hour

// misdated is a single server whose clock can be set, with a room that keeps its messages for ten days.
type misdated struct {
	*canaries
	off   atomic.Int64
	alice *both
	room  event.RoomID
}

func newMisdated(t *testing.T) *misdated {
	m := new(misdated)
	m.canaries = newCanariesWithClock(t, func() event.Time { return trueTime() + event.Time(m.off.Load()) })
	rooms := map[string]event.RoomID{}
	m.alice = m.both("alice", 0, 0, rooms)
	m.api("POST", "/categories", `{"name":"Brief","allowed_members":{"set":["*"]},"retention_days":10}`, nil)
	m.useNewRoom("Desk")
	rooms["Desk"] = m.room
	m.alice.enter("Desk")
	return m
}

// useNewRoom makes a room in which postAt posts from now on.
func (m *misdated) useNewRoom(name string) {
	var made struct{ ID event.RoomID }
	m.api("POST", "/rooms", `{"name":"`+name+`","category":"Brief","privacy":"open"}`, &made)
	m.room = made.ID
	m.do(m.bob(), &chat.Join{Rooms: []event.RoomID{m.room}})
}

func (m *misdated) api(method, path, body string, into any) {
	m.t.Helper()
	m.send(m.alice, method, "https://"+m.n.Addresses().HTTPS+adminapi.Prefix+path, body, into)
}

func (m *misdated) bob() chat.Origin {
	node, _ := m.n.views.State().Node(m.n.id)
	return chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e", Node: m.n.id, Incarnation: node.Incarnation}
}

// postAt sets the clock, and returns the event of a post.
func (m *misdated) postAt(off time.Duration, text string) event.Envelope {
	m.t.Helper()
	m.off.Store(int64(off))
	m.do(m.bob(), &chat.Post{Room: m.room, Text: text})
	return m.events().Where(func(e event.Envelope) bool {
		p, ok := e.Event.(*event.Posted)
		return ok && p.Text == text
	}).Await(1)[0]
}

func (m *misdated) warns(part string) {
	m.t.Helper()
	if err := m.n.agent.LogTimeProblem(); err == nil || !strings.Contains(err.Error(), part) {
		m.t.Errorf("health says %v, want %q", err, part)
	}
}

func (m *misdated) paused() bool { return len(m.n.views.State().DeletionPauses()) > 0 }

// verified checks the files that export writes.
func (m *misdated) verified(export func(write func(string, []byte) error) error) (*proof.Report, fstest.MapFS) {
	m.t.Helper()
	files := fstest.MapFS{}
	err := export(func(name string, piece []byte) error {
		if files[name] == nil {
			files[name] = new(fstest.MapFile)
		}
		files[name].Data = append(files[name].Data, piece...)
		return nil
	})
	if err != nil {
		m.t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(m.cfg[0].Data, "..", "..", pooldir.VerifyFile))
	if err != nil {
		m.t.Fatal(err)
	}
	key, err := note.NewVerifier(strings.TrimSpace(string(text)))
	if err != nil {
		m.t.Fatal(err)
	}
	report, err := proof.Verify(files, nil, key)
	if err != nil || len(report.Findings) > 0 {
		m.t.Fatalf("the proof fails: %+v, %v", report, err)
	}
	return report, files
}

func trueTime() event.Time { return event.Time(time.Now().UnixNano()) }

func TestCorrectedClockGivesTrueTimes(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	ctx, admin := t.Context(), chat.Origin{By: "admin:test", Trusted: true}
	m.do(admin, &chat.SetWall{Info: event.WallInfo{Name: "Deal",
		A: event.DomainPrincipal("a.test"), B: event.DomainPrincipal("b.test")}})
	before := m.postAt(0, "before")
	ahead := m.postAt(20*oneDay, "ahead")
	if !m.paused() {
		t.Fatal("a leap of 20 days does not pause deletion")
	}
	from := trueTime()
	after := m.postAt(0, "after")
	to := trueTime()
	if after.At < from || after.At > to || after.LogTime() <= ahead.At {
		t.Fatalf("posted from %s to %s, it has the time %s and the log time %s", from, to, after.At, after.LogTime())
	}
	m.warns("ahead of the clock, because the clock was set back")
	later := m.postAt(0, "later")
	if last := m.n.log.LastTime(); last < later.At || last > trueTime() {
		t.Errorf("a recovery would say that all up to %s is kept", last)
	}

	// People get all messages in the order of posting, also when they go on from the misdated one.
	var page struct{ Messages []view.Message }
	for query, want := range map[string]string{"": "[before ahead after later]", "?after=2": "[after later]"} {
		m.send(m.alice, "GET", m.alice.url+"/rooms/"+string(m.room)+"/history"+query, "", &page)
		var texts []string
		for _, x := range page.Messages {
			texts = append(texts, x.Text)
		}
		if fmt.Sprint(texts) != want || !page.Messages[len(texts)-1].At.Equal(later.At.UTC()) {
			t.Errorf("history%s: %+v, want %s", query, page.Messages, want)
		}
	}

	for at, want := range map[event.Time]event.Offset{before.At: before.Offset, after.At: after.Offset} {
		o, err := m.n.log.At(at)
		if err != nil || o < want || o >= later.Offset || at == before.At && o >= ahead.Offset {
			t.Errorf("the last event up to %s is %d (%v), want %d", at, o, err, want)
		}
	}
	begin := func() error { return nil }
	_, files := m.verified(func(write func(string, []byte) error) error {
		q := adminapi.CaseQuery{Since: after.At, Until: after.At, Format: "jsonl"}
		_, err := m.n.prover.Case(ctx, q, begin, write)
		return err
	})
	var archived string
	for name, f := range files {
		if strings.HasSuffix(name, ".jsonl") {
			archived += string(f.Data)
		}
	}
	if !strings.Contains(archived, after.At.String()+`","kind":"posted"`) || strings.Contains(archived, `"later"`) {
		t.Errorf("the export of %s has:\n%s", after.At, archived)
	}
	report, _ := m.verified(func(write func(string, []byte) error) error {
		period := event.Period{Until: after.At}
		return m.n.prover.ProveWall(ctx, "Deal", period, 0, false, begin, write)
	})
	if report.Last < after.Offset || report.Last >= later.Offset {
		t.Errorf("the proof of the barrier ends with event %d, want %d", report.Last, after.Offset)
	}
	for since, first := range map[event.Time]event.Offset{before.At + 1: ahead.Offset, later.At: later.Offset} {
		report, files = m.verified(func(write func(string, []byte) error) error {
			period := event.Period{Since: since}
			return m.n.prover.ProveWall(ctx, "Deal", period, 0, true, begin, write)
		})
		if files[proof.FileIndex] == nil || report.First > first || report.First <= before.Offset {
			t.Errorf("the short proof since %s begins with event %d, want %d", since, report.First, first)
		}
	}

	// Retention goes by the true time, and the misdated message keeps no later one back.
	m.do(admin, &chatcmd.ResumePool{Seen: later.Offset})
	if err := m.n.agent.LogTimeProblem(); err != nil {
		t.Errorf("after the resume: %v", err)
	}
	for days := time.Duration(1); days <= 12; days++ {
		m.postAt(days*oneDay, fmt.Sprint("day ", int(days)))
	}
	var left []history.Message
	until(t, "the purge", func() bool {
		var err error
		left, err = m.n.views.History(ctx, m.room, 1, 4)
		return err == nil && len(left) < 4
	})
	if len(left) != 1 || left[0].Text != "ahead" {
		t.Errorf("after 12 days the room has %+v", left)
	}
	m.api("DELETE", "/rooms/Desk", "", nil)
	m.events().Where(func(e event.Envelope) bool { return e.Offset == ahead.Offset && e.Erased }).Await(1)
	if err := m.n.log.Verify(ctx, 0, 0, nil); err != nil {
		t.Error(err)
	}
}

func TestClockThatIsBehindBackdatesNothing(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	before := m.postAt(0, "before")
	m.off.Store(int64(-20 * oneDay))
	until(t, "the pause, without a command", m.paused)
	if behind := m.postAt(-20*oneDay, "behind"); behind.At <= before.At {
		t.Errorf("a message of %s follows one of %s", behind.At, before.At)
	}
	m.warns("The clock is behind now")
	from := trueTime()
	if after := m.postAt(0, "after"); after.At < from || after.Ahead != 0 || m.n.agent.LogTimeProblem() != nil {
		t.Errorf("with the right clock: %+v, %v", after, m.n.agent.LogTimeProblem())
	}
}

func TestOperatorConfirmsAClockThatWentBack(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	before := m.postAt(0, "before")
	m.do(chat.Origin{By: "admin:test", Trusted: true},
		&chat.SetHold{Hold: "case", Info: event.HoldInfo{Rooms: []event.RoomID{m.room}, From: before.At}})
	m.postAt(-400*oneDay, "stands still")
	m.warns("--confirm-clock")
	var preview, resumed adminapi.PoolResumed
	m.api("POST", "/resume?what_if=true", `{"confirm_clock":true}`, &preview)
	if c := preview.Clock; c == nil || !c.Confirmed || !slices.Equal(c.Holds, []string{"case"}) {
		t.Fatalf("the preview says %+v", c)
	}
	m.api("POST", "/resume", `{}`, &resumed)
	if still := m.postAt(-400*oneDay, "unconfirmed"); still.At < before.At || resumed.Clock == nil {
		t.Fatalf("without a confirmation, a message has the time %s: %+v", still.At, resumed)
	}
	m.api("POST", "/resume", `{"confirm_clock":true}`, &resumed)
	until(t, "the correction, without a command", func() bool { return m.n.agent.LogTimeProblem() == nil })
	from := m.timing.clock()
	if after := m.postAt(-400*oneDay, "after"); after.At < from || after.At > m.timing.clock() || m.paused() {
		t.Errorf("at %s a message has the time %s; paused: %t", from, after.At, m.paused())
	}
}

func TestProofSaysThatItsEndIsMisdated(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	m.useNewRoom("Quiet") // an event of Alice's devices could share the batch of the correction, and end the export
	before := m.postAt(0, "before")
	sureUntil := func(until event.Time) event.Time {
		t.Helper()
		report, _ := m.verified(func(write func(string, []byte) error) error {
			q := adminapi.CaseQuery{Since: before.At, Until: until, Format: "jsonl"}
			_, err := m.n.prover.Case(t.Context(), q, func() error { return nil }, write)
			return err
		})
		return report.SureUntil
	}
	m.postAt(20*oneDay, "ahead")
	if sure := sureUntil(before.At + event.Time(oneDay)); sure == 0 || sure > trueTime() {
		t.Errorf("during the leap, a proof is sure until %s", sure)
	}
	if pause := m.n.deletion.Check(); pause == nil || !strings.Contains(pause.Error(), "recorded nothing for a long") {
		t.Errorf("a gap, which can be a stop, is described as: %v", pause)
	}
	m.off.Store(0)
	until(t, "the correction", func() bool { return m.n.views.State().ClockCorrected() })
	after := m.postAt(0, "after")
	m.do(chat.Origin{By: "admin:test", Trusted: true}, &chatcmd.ResumePool{Seen: after.Offset})
	if sure := sureUntil(before.At); sure <= before.At || sure > after.At {
		t.Errorf("a proof that ends before the correction is sure until %s, want about %s", sure, after.At)
	}
	if sure := sureUntil(after.At); sure != 0 {
		t.Errorf("a proof that includes the correction is sure only until %s", sure)
	}
}

func TestAuditorsFindMisdatedMessages(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	for i := range 20 { // so many that the audit index is cheaper than the history
		m.postAt(0, fmt.Sprint("filler ", i))
	}
	m.postAt(0, "word before")
	ahead := m.postAt(5*oneDay, "word ahead")
	after := m.postAt(0, "word after")
	until(t, "the search index", func() bool { return m.n.views.Search.WaitFor(t.Context(), after.Offset) == nil })

	var page []struct{ Text string }
	m.api("GET", "/messages/page?room=Desk&filter=word&end_date="+after.At.String(), "", &page)
	if got, want := fmt.Sprint(page), "[{word after} {word ahead} {word before}]"; got != want {
		t.Errorf("the compliance search finds %s, want %s", got, want)
	}
	var said []struct{ Text string }
	m.api("GET", "/rooms/Desk/conversation?after=22", "", &said)
	if fmt.Sprint(said) != "[{word after}]" {
		t.Errorf("the conversation goes on with %+v", said)
	}
	var line adminapi.Message
	m.api("GET", "/rooms/Desk/messages?start_date="+ahead.At.String(), "", &line)
	if line.Body != "word ahead" {
		t.Errorf("the period with its own time has %q", line.Body)
	}
}

func TestSupervisionReportWaitsForAnOverdueDraw(t *testing.T) {
	t.Parallel()
	m := newMisdated(t)
	m.api("PATCH", "/admins/carol@contoso.test", `{"roles":{"add":["reviewer"]}}`, nil)
	m.api("PUT", "/supervisions/Desk", `{"user":["bob"],"reviewers":{"add":["carol"]},"sample":"100%"}`, nil)
	m.postAt(0, "before the stop")
	m.postAt(40*oneDay, "after the stop")
	var report []byte
	err := m.n.prover.ProveSupervision(t.Context(), "Desk", event.Period{}, 0, func() error { return nil },
		func(name string, piece []byte) error {
			if name == proof.FileReport {
				report = append(report, piece...)
			}
			return nil
		})
	if err != nil || len(report) == 0 || strings.Contains(string(report), "still not drawn") {
		t.Errorf("%v:\n%s", err, report)
	}
}
