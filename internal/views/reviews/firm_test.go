package reviews

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
	"parley/projections/projectionstest"
)

// Alice and Bob are in the supervised group. Rita and Rob review it, and Olga and Otto are compliance officers.
const (
	alice event.Principal = "sip:alice@contoso.test"
	bob   event.Principal = "sip:bob@contoso.test"
	carol event.Principal = "sip:carol@contoso.test"
	rita  event.Principal = "sip:rita@contoso.test"
	rob   event.Principal = "sip:rob@contoso.test"
	olga  event.Principal = "sip:olga@contoso.test"
	otto  event.Principal = "sip:otto@contoso.test"
	root  event.Principal = "admin:root"

	desk       event.SupervisionID = 1
	daySeconds                     = 24 * 60 * 60
)

// firm runs the real rules, log and projection. It implements Pool.
type firm struct {
	t      *testing.T
	log    *projectionstest.Log
	state  *chat.State
	runner *projections.Runner
	queue  *Queue
	vault  *passwords.Vault
	ids    int

	lobby event.RoomID
	group event.GroupID
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want a refusal with %q", err, text)
	}
}

func newVault(t *testing.T, key string) *passwords.Vault {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{[]byte(key)}, nil })
	check(t, err)
	return vault
}

func runQueue(t testing.TB, log *projectionstest.Log, fs vfs.FS) (*Queue, *projections.Runner) {
	store, err := projections.OpenStore(t.TempDir(), projections.Options{FS: fs})
	check(t, err)
	t.Cleanup(func() { check(t, store.Close()) })
	queue := new(Queue)
	runner, err := store.Run(t.Context(), log, queue)
	check(t, err)
	return queue, runner
}

func newFirm(t *testing.T) *firm {
	f := &firm{t: t, log: projectionstest.NewLog(t), state: chat.NewState(), vault: newVault(t, "first key")}
	f.queue, f.runner = runQueue(t, f.log, vfs.NewMem())
	f.do(&chat.FormPool{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"})
	for _, user := range []event.Principal{alice, bob, carol, rita, rob, olga, otto} {
		f.do(&chat.CreateUser{User: user, Info: event.UserInfo{DisplayName: user.Address(), Enabled: true}})
	}
	f.appoint(roles.Administrator, root)
	f.appoint(roles.Reviewer, rita, rob)
	f.appoint(roles.ComplianceOfficer, olga, otto)
	f.group = f.do(&chat.CreateGroup{Info: event.GroupInfo{Name: "Desk"}, Members: []event.Principal{alice, bob}}).Group
	category := f.do(&chat.CreateCategory{Info: event.CategoryInfo{
		Name: "General", Allowed: []event.Principal{event.Everyone}, ChatHistory: true, Direct: true,
	}}).Category
	f.lobby = f.do(&chat.CreateRoom{Info: event.RoomInfo{
		Name: "Lobby", Category: category, Type: event.RoomNormal, Privacy: event.PrivacyOpen,
		Invitations: event.InvitationsInherit,
	}}).Room
	f.log.Pass(time.Duration(day - f.log.Now()%day + hour))
	return f
}

func (f *firm) appoint(role roles.Role, people ...event.Principal) {
	set, err := roles.Of(string(role))
	check(f.t, err)
	for _, person := range people {
		f.do(&chat.ChangeAdmin{Admin: person, Roles: set})
	}
}

func (f *firm) State() *chat.State { return f.state.Clone() }

func (f *firm) IsLeader() bool { return true }

func (f *firm) Submit(_ context.Context, c chat.Command) (chat.Outcome, error) {
	result, err := f.decide(chat.Origin{By: "node:n1"}.AsPool(), c)
	return chat.Outcome{Result: result}, err
}

func (f *firm) decide(origin chat.Origin, c chat.Command) (chat.Result, error) {
	origin.Node, origin.Endpoint = "n1", "e1"
	env := chat.Env{At: f.log.Now(), NewID: func() string {
		f.ids++
		return fmt.Sprintf("00000000-0000-4000-9000-%012d", f.ids)
	}}
	decision, err := chat.Decide(f.state, chat.Request{Origin: origin, Command: c}, env)
	if len(decision.Events) > 0 {
		last := f.log.Add(decision.Events...)
		for f.state.Offset() < last {
			check(f.t, f.state.Fold(f.event(f.state.Offset()+1), nil))
		}
		projectionstest.Wait(f.t, f.runner, last)
	}
	return decision.Result, err
}

func (f *firm) event(offset event.Offset) event.Envelope {
	run, err := f.log.Read(offset, 1)
	check(f.t, err)
	return run[0]
}

func (f *firm) do(c chat.Command) chat.Result {
	f.t.Helper()
	outcome, err := f.Submit(f.t.Context(), c)
	check(f.t, err)
	return outcome.Result
}

func (f *firm) as(user event.Principal, c chat.Command) chat.Result {
	f.t.Helper()
	result, err := f.decide(chat.Origin{By: user}, c)
	check(f.t, err)
	return result
}

// supervision returns the command for daily periods, in which the group and some more people are supervised.
func (f *firm) supervision(rate, atLeast uint64, more ...event.Principal) *chatcmd.SetSupervision {
	return &chatcmd.SetSupervision{Name: "Desk", Seed: NewSeed(f.vault), Info: event.SupervisionInfo{
		Users: append(more, event.GroupPrincipal(f.group)), Reviewers: []event.Principal{rita, rob},
		Rate: rate, AtLeast: atLeast, EverySeconds: daySeconds, DueSeconds: 2 * daySeconds,
	}}
}

func (f *firm) post(user event.Principal, room event.RoomID, text string) event.Offset {
	f.t.Helper()
	f.as(user, &chat.Join{Rooms: []event.RoomID{room}})
	next := f.state.Offset() + 1 // a match follows the post
	f.as(user, &chat.Post{Room: room, Text: text})
	return next
}

func (f *firm) report(reporter event.Principal, message event.Offset) event.ReviewItem {
	posted := f.event(message)
	id := posted.Event.(*event.Posted).MessageID
	f.as(reporter, &chatcmd.ReportMessage{Report: event.Report{
		Room: posted.Room, MessageID: id, Original: id, Offset: message, Author: posted.By, PostedAt: posted.At,
		Reason: event.ReportMisconduct,
	}})
	return event.ReviewItem{Offset: f.state.Offset()}
}

func (f *firm) nextDay() {
	f.t.Helper()
	f.log.Pass(time.Duration(day))
	scheduler := Scheduler{Pool: f, Vault: f.vault, Now: f.log.Now, Logger: slog.New(slog.DiscardHandler)}
	check(f.t, scheduler.ClosePeriods(f.t.Context()))
}

func (f *firm) item(id event.ReviewItem) *Item {
	f.t.Helper()
	item, exists, err := f.queue.Item(id)
	if err != nil || !exists {
		f.t.Fatalf("item %s is missing: %v", id, err)
	}
	return &item
}

func (f *firm) list(selection Selection) (offsets []event.Offset) {
	check(f.t, f.queue.List(selection, func(item *Item) bool {
		offsets = append(offsets, item.ID.Offset)
		return true
	}))
	return offsets
}

func (f *firm) show(reviewer event.Principal, ids ...event.ReviewItem) {
	read := &chat.RecordRead{What: string(roles.Review), Items: &ids}
	_, err := f.decide(chat.Origin{By: reviewer}.AsPool(), read)
	check(f.t, err)
}

// prepare looks up items now, and returns the function that gives the verdict.
func (f *firm) prepare(by event.Principal, verdict event.Verdict, note string, ids ...event.ReviewItem) func() error {
	items, err := f.queue.ForVerdict(by, ids)
	check(f.t, err)
	command := &chatcmd.ReviewItems{Items: items, Verdict: verdict, Note: note, AsOf: f.state.Offset()}
	return func() error {
		_, err := f.decide(chat.Origin{By: by}.AsAdministrator(f.state.AdminRoles(by)), command)
		return err
	}
}

func (f *firm) review(by event.Principal, verdict event.Verdict, note string, ids ...event.ReviewItem) error {
	f.show(by, ids...)
	return f.prepare(by, verdict, note, ids...)()
}

func ofDesk(offset event.Offset) event.ReviewItem {
	return event.ReviewItem{Supervision: desk, Offset: offset}
}
