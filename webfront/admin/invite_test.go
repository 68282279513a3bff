package admin_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/wait"
	"parley/internal/front/usermail"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
	"parley/webfront/internal/notify"
	"parley/webfront/internal/tickets"
	"parley/webfront/provider"
)

// inviter is a pool with a mail server.
type inviter struct {
	*fixture
	sso    *provider.Provider
	leader *mailNode
	mails  sync.Map     // the last one, by recipient
	count  atomic.Int64 // of the mails that the server has taken
	// answer, if set, returns the server's answer to a mail.
	answer  func(to string) error
	hasPlan atomic.Bool // the present request has taken the state on which it plans
}

// plannedPool tells when a request has begun its plan.
type plannedPool struct {
	*admintest.Pool
	hasPlan *atomic.Bool
}

func (p plannedPool) Scratch() *chat.State {
	defer p.hasPlan.Store(true)
	return p.Pool.Scratch()
}

// mailNode has what a node needs to send invitations.
type mailNode struct {
	*notify.Inviter
	follows bool
}

func newInviter(t *testing.T, sso *provider.Provider) *inviter {
	return inviterOf(t, admintest.New(t, ""), sso)
}

func inviterOf(t *testing.T, pool *admintest.Pool, sso *provider.Provider) *inviter {
	f := &inviter{sso: sso}
	f.fixture = fixtureOf(t, pool, func(o *core.Options) {
		f.leader = f.newNode(pool)
		o.Pool = plannedPool{pool, &f.hasPlan}
		o.SingleSignOn, o.Mail, o.PageURL = sso, f.leader.Sender, f.leader.Sender.PageURL
	})
	return f
}

func (f *inviter) newNode(pool *admintest.Pool) *mailNode {
	give := func(ctx context.Context, command chat.Command) (chat.Outcome, error) {
		return pool.Submit(ctx, chat.Request{Origin: chat.Origin{By: "node:n1"}.AsPool(), Command: command})
	}
	sender := &usermail.Sender{From: "chat@contoso.test", PageURL: func() string { return "https://chat.test" },
		Accounts: &usermail.Accounts{State: pool.State, Give: give}}
	sender.Deliver = func(_ context.Context, _, to string, message []byte) error {
		if f.answer != nil {
			if err := f.answer(to); err != nil {
				return err
			}
		}
		f.mails.Store(to, string(message))
		f.count.Add(1)
		return nil
	}
	node := &mailNode{Inviter: &notify.Inviter{State: pool.State, Now: pool.Now, Sender: sender, Give: give}}
	node.Leads = func() bool { return !node.follows }
	if f.sso != nil {
		node.Provider = f.sso.Name()
	}
	return node
}

// work runs the node's two jobs once.
func (n *mailNode) work(t *testing.T) {
	if err := n.Round(t.Context()); err != nil {
		t.Error(err)
	}
	_ = n.Sender.Job().Run(t.Context()) // it only says whether a mail was sent
}

func (f *inviter) invite(query, list string, domains ...string) adminapi.Invitations {
	f.t.Helper()
	return f.request(query, adminapi.Invite{List: list, Domains: domains})
}

// request runs the leader's jobs from the request's plan until its answer. So the plan finds the queue as the test has
// left it.
func (f *inviter) request(query string, in adminapi.Invite) adminapi.Invitations {
	f.t.Helper()
	body, err := json.Marshal(in)
	if err != nil {
		f.t.Fatal(err)
	}
	answered, stop := context.WithCancel(f.t.Context())
	var jobs sync.WaitGroup
	defer jobs.Wait()
	defer stop()
	f.hasPlan.Store(false)
	jobs.Go(func() {
		for wait.Sleep(answered, 10*time.Millisecond) == nil {
			if f.hasPlan.Load() {
				f.leader.work(f.t)
			}
		}
	})
	return want[adminapi.Invitations](f.fixture, 200, "POST", "/invitations"+query, string(body))
}

// owe makes accounts with invitations that no node has tried yet.
func (f *inviter) owe(names ...string) {
	f.t.Helper()
	for _, name := range names {
		address := name + "@contoso.test"
		want[any](f.fixture, 201, "POST", "/users", fmt.Sprintf(`{"user":%q,"email":%[1]q}`, address))
		f.pool.Must(f.t, chat.Origin{By: "admin:ida", Trusted: true},
			&chatcmd.OweInvitation{User: event.UserPrincipal(address), To: address})
	}
}

// listed returns the status of each listed invitation, with its detail.
func (f *inviter) listed(query string) string {
	f.t.Helper()
	var rows []string
	for _, v := range want[[]adminapi.Invitation](f.fixture, 200, "GET", "/invitations"+query, "") {
		name, _, _ := strings.Cut(v.User.Address(), "@")
		rows = append(rows, strings.TrimSpace(name+" "+v.Status+" "+v.Detail))
	}
	return strings.Join(rows, "|")
}

// hasWorkingLink reports whether the link in the last mail to a user sets their password.
func (f *inviter) hasWorkingLink(name string) bool {
	mail, _ := f.mails.Load(name + "@contoso.test")
	text := strings.NewReplacer("=\r\n", "", "=3D", "=").Replace(fmt.Sprint(mail))
	_, text, _ = strings.Cut(text, "#password=")
	text, _, _ = strings.Cut(text, "\r\n")
	ticket, _ := tickets.Parse(text)
	link, exists := f.pool.State().SignIn(ticket.User, ticket.ID())
	return exists && link.Offset == ticket.At && !ticket.IsOutdatedLink(f.pool.State(), &link)
}

func (f *inviter) accounts() int {
	count, _, _ := f.pool.State().Directory().Counts()
	return count
}

func TestInviteLongListWithBadLines(t *testing.T) {
	f := newInviter(t, nil)
	bad := map[int]string{
		1: "Tom Baker", 17: "ann lee@contoso.test", 500: "ok@contoso.test; bob@",
		1000: strings.Repeat("Long ", 100) + "<long@contoso.test>",
	}
	var list strings.Builder
	for line := 1; line <= 1000; line++ {
		if text, isBad := bad[line]; isBad {
			fmt.Fprintln(&list, text)
		} else {
			fmt.Fprintf(&list, "Lee, Ann %d <p%[1]d@contoso.test>\r\n", line)
		}
	}
	for _, step := range []struct {
		query    string
		accounts int
	}{{"?what_if=true", 0}, {"", 997}} {
		var named []int
		for _, person := range f.invite(step.query, list.String()).People {
			if !person.IsInvited() {
				named = append(named, person.Line)
			}
			if _, mailed := f.mails.Load(person.Address); mailed != (person.IsInvited() && step.accounts > 0) {
				t.Fatalf("%q: %+v has a mail: %v", step.query, person, mailed)
			}
		}
		if !slices.Equal(named, []int{1, 17, 500, 1000}) || f.accounts() != step.accounts {
			t.Errorf("%q names the lines %v, and leaves %d accounts", step.query, named, f.accounts())
		}
	}
}

func TestInviteExistingAccounts(t *testing.T) {
	f := newInviter(t, nil)
	for _, account := range []string{
		`{"user":"nomail"}`, `{"user":"jdoe","email":"Jo.Doe@mail.test"}`,
		`{"user":"one","email":"desk@bücher.test"}`, `{"user":"two","email":"desk@xn--bcher-kva.test"}`,
	} {
		want[objects.User](f.fixture, 201, "POST", "/users", account)
	}
	var got []string
	const list = "nomail@contoso.test jdoe@contoso.test jo.doe@mail.test desk@bücher.test"
	for _, p := range f.invite("", list, "mail.test").People {
		got = append(got, p.Status+" "+p.MailTo+p.Link)
	}
	wanted := []string{"again nomail@contoso.test", "again Jo.Doe@mail.test", "repeated ", "ambiguous "}
	if !slices.Equal(got, wanted) || f.accounts() != 4 {
		t.Errorf("got %q and %d accounts, want %q and 4", got, f.accounts(), wanted)
	}
}

func TestInviteNeedsTheApprovalOfALink(t *testing.T) {
	f := newInviter(t, nil)
	want[objects.User](f.fixture, 201, "POST", "/users", `{"user":"carol"}`)
	want[any](f.fixture, 200, "PATCH", "/admins/carol@contoso.test", `{"roles":{"add":["administrator"]}}`)
	want[any](f.fixture, 200, "POST", "/approval-rule", "")
	before := f.head()
	for _, query := range []string{"?what_if=true", ""} {
		got := f.invite(query, "carol@contoso.test").People[0]
		if got.IsInvited() || !strings.Contains(got.Detail, "four-eyes") || f.head() != before {
			t.Errorf("%q: %+v, with %d events", query, got, f.head()-before)
		}
	}
}

func TestInviteAsksAboutOtherDomains(t *testing.T) {
	f := newInviter(t, nil)
	for name, allowed := range map[string]string{"All": "*", "Staff": "domain:contoso.test"} {
		want[any](f.fixture, 201, "POST", "/categories",
			fmt.Sprintf(`{"name":%q,"allowed_members":{"add":[%q]}}`, name, allowed))
		want[any](f.fixture, 201, "POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":%[1]q,"privacy":"open"}`, name))
	}
	const list = "ann@contoso.test, carl@partner.test"
	if got := fmt.Sprint(f.invite("?what_if=true", list).Outside); got != "[{partner.test 1 [All] false}]" {
		t.Errorf("outside: %s", got)
	}
	want[adminapi.Problem](f.fixture, 409, "POST", "/invitations", `{"list":"`+list+`","domains":["other.test"]}`)
	if f.accounts() != 0 {
		t.Error("accounts were made without the confirmation")
	}
	if f.invite("", list, "partner.test"); f.accounts() != 2 {
		t.Errorf("%d accounts after the confirmation", f.accounts())
	}
}

func TestInviteLeadsToTheProvider(t *testing.T) {
	f := newInviter(t, provider.New(provider.Config{Name: "Okta"}))
	want[objects.User](f.fixture, 201, "POST", "/users", `{"user":"old"}`)
	want[adminapi.PasswordLink](f.fixture, 200, "POST", "/users/old/password-link", "{}")
	for _, person := range f.invite("", "old@contoso.test, new@contoso.test").People {
		mail, _ := f.mails.Load(person.Address)
		if text := fmt.Sprint(mail); !strings.Contains(text, "/provider") || strings.Contains(text, "password") {
			t.Errorf("%s gets %q", person.Address, text)
		}
		for link := range f.pool.State().SignIns(person.User) {
			t.Errorf("%s has the link %s", person.Address, link.SignIn)
		}
	}
}

func TestInviteNamesOnlyTheNameless(t *testing.T) {
	f := newInviter(t, nil)
	for _, name := range []string{"", "Jo Doe", "Somebody Else"} {
		f.invite("", name+" <jd@contoso.test>")
	}
	if account, _ := f.pool.State().User("sip:jd@contoso.test"); account.Info.DisplayName != "Jo Doe" {
		t.Errorf("the name is %q", account.Info.DisplayName)
	}
}

func TestInviteAsksAboutUnusualMailboxes(t *testing.T) {
	f := newInviter(t, nil)
	for i, questions := range []int{1, 1, 0} {
		want[objects.User](f.fixture, 201, "POST", "/users", fmt.Sprintf(`{"user":"u%d","email":"u%[1]d@x.test"}`, i))
		if got := f.invite("?what_if=true", "u0@contoso.test").Outside; len(got) != questions {
			t.Errorf("with %d colleagues in that mail domain: %v", i, got)
		}
	}
}

func TestInviteWarns(t *testing.T) {
	for _, c := range []struct{ claim, invitee, warning string }{
		{"email", "new", ""},
		{"email", "john.doe", "user set jd@contoso.test --address john.doe@contoso.test"},
		{"upn", "new", "by the claim upn"},
		{"upn", "john.doe", ""},
		{"upn", "one", "may be a second account"},
	} {
		f := newInviter(t, provider.New(provider.Config{Name: "Okta", Claim: c.claim}))
		for user, mail := range map[string]string{"jd": "john.doe", "one": "pat", "two": "pat"} {
			want[any](f.fixture, 201, "POST", "/users",
				fmt.Sprintf(`{"user":%q,"email":"%s@contoso.test"}`, user, mail))
		}
		for _, query := range []string{"?what_if=true", ""} {
			got := strings.Join(f.invite(query, c.invitee+"@contoso.test").Warnings, " ")
			if !strings.Contains(got, c.warning) || c.warning == "" && got != "" {
				t.Errorf("%+v%s: %q", c, query, got)
			}
		}
	}
}
