package admin_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/mailerr"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/webfront/admin/admintest"
)

func statusesOf(result adminapi.Invitations) string {
	var all []string
	for _, person := range result.People {
		name, _, _ := strings.Cut(person.Address, "@")
		all = append(all, name+" "+person.Status)
	}
	return strings.Join(all, "|")
}

// refusing answers for good to gone, and for now to full.
func refusing(to string) error {
	switch name, _, _ := strings.Cut(to, "@"); name {
	case "gone":
		return mailerr.Permanent.Wrap(errors.New("550 no such user"))
	case "full":
		return mailerr.Temporary.Wrap(mailerr.OfMailbox(mailerr.Postponed(errors.New("452 full"))))
	}
	return nil
}

func TestInviteReportsEachMail(t *testing.T) {
	t.Parallel()
	f := inviterOf(t, admintest.New(t, ""), nil)
	f.answer = refusing
	got := f.invite("", "Email,Enabled\nann@contoso.test,\ngone@contoso.test,\nfull@contoso.test,\nleo@contoso.test,no")
	if statusesOf(got) != "ann new|gone failed|full queued|leo skipped" || f.accounts() != 3 {
		t.Errorf("%s, with %d accounts", statusesOf(got), f.accounts())
	}
	const listed = "ann sent|full queued|gone failed the mail was refused: 550 no such user"
	if !strings.Contains(got.People[1].Detail, "550") || !f.hasWorkingLink("ann") || f.listed("") != listed {
		t.Errorf("%+v; listed: %s", got.People, f.listed(""))
	}
	if strings.Contains(fmt.Sprint(got.Warnings), "is lost") {
		t.Errorf("warnings: %q", got.Warnings)
	}
}

func TestInvitationOfAnAccountWithARoleWaitsOnlyInMemory(t *testing.T) {
	t.Parallel()
	f := inviterOf(t, admintest.New(t, ""), nil)
	f.answer = refusing
	want[any](f.fixture, 201, "POST", "/users", `{"user":"full"}`)
	want[any](f.fixture, 200, "PATCH", "/admins/full@contoso.test", giveAuditor)
	got := f.invite("", "Email\nfull@contoso.test")
	if statusesOf(got) != "full queued" || f.listed("") != "" ||
		!strings.Contains(fmt.Sprint(got.Warnings), "is lost") {
		t.Errorf("%s; listed: %s; warnings: %q", statusesOf(got), f.listed(""), got.Warnings)
	}
}

func TestInviteAgainWhileTheListIsQueued(t *testing.T) {
	f := newInviter(t, nil)
	f.invite("", "ann@contoso.test")
	f.owe("bob")
	if got := statusesOf(f.invite("", "ann@contoso.test bob@contoso.test")); got != "ann skipped|bob again" {
		t.Error(got)
	}
	if f.count.Load() != 2 || !f.hasWorkingLink("ann") || !f.hasWorkingLink("bob") {
		t.Errorf("%d mails", f.count.Load())
	}
	if f.invite("", "ann@contoso.test"); f.count.Load() != 3 || !f.hasWorkingLink("ann") {
		t.Errorf("%d mails after an invitation by itself", f.count.Load())
	}
}

func TestQueuedInvitationIsCheckedWhenItIsSent(t *testing.T) {
	for change, why := range map[string]string{
		`PATCH /users/ann {"enable_persistent_chat":false}`:                  "disabled",
		`PATCH /users/ann {"email":"thief@contoso.test"}`:                    "mail address has changed",
		`PATCH /admins/ann@contoso.test {"roles":{"add":["administrator"]}}`: "got a role",
		`POST /users/ann/password-link {}`:                                   "another link",
		`DELETE /users/ann/sign-ins `:                                        "signed out",
		`PATCH /users/ann {"password":"a long new password"}`:                "",
		`DELETE /users/ann `:                                                 "",
		"8 days":                                                             "within 7 days",
	} {
		f := newInviter(t, nil)
		f.owe("ann")
		if err := f.leader.Round(t.Context()); err != nil {
			t.Fatal(err)
		}
		if request := strings.SplitN(change, " ", 3); len(request) < 3 {
			f.pool.Advance(8 * 24 * time.Hour)
		} else {
			want[any](f.fixture, 200, request[0], request[1], request[2])
		}
		_ = f.leader.Sender.Job().Run(t.Context())
		f.leader.work(t)
		got := f.listed("")
		if f.count.Load() != 0 || !strings.Contains(got, why) || (why == "") == strings.HasPrefix(got, "ann failed") {
			t.Errorf("%s: %d mails, and the list has %q", change, f.count.Load(), got)
		}
	}
}

func TestQueuedInvitationFollowsANewAddress(t *testing.T) {
	f := newInviter(t, nil)
	f.owe("ann")
	want[any](f.fixture, 200, "PATCH", "/users/ann", `{"address":"lee"}`)
	if f.leader.work(t); !f.hasWorkingLink("ann") || f.listed("") != "lee sent" {
		t.Errorf("the list has %q", f.listed(""))
	}
	var issuers []event.Principal
	for _, e := range auditlog.All(t, f.pool.Log).Now() {
		if e.Kind() == event.KindPasswordLinkIssued {
			issuers = append(issuers, e.By)
		}
	}
	if fmt.Sprint(issuers) != "[admin:ida]" {
		t.Errorf("links are in the name of %v, want one in the inviter's", issuers)
	}
}

func TestNewLeaderSparesAMailThatIsUnderWay(t *testing.T) {
	f := newInviter(t, nil)
	f.owe("ann", "bob", "cat")
	first, second := f.leader, f.newNode(f.pool)
	f.answer = func(string) error { // the leader changes while the server is taking the first mail
		f.answer, first.follows = nil, true
		second.work(t)
		return nil
	}
	first.work(t)
	f.pool.Advance(time.Hour)
	second.work(t)
	if f.count.Load() != 3 || !f.hasWorkingLink("ann") || f.listed("") != "ann sent|bob sent|cat sent" {
		t.Errorf("%d mails, and the list has %q", f.count.Load(), f.listed(""))
	}
}

func TestLeaderWithoutWebClientSendsNoBrokenLink(t *testing.T) {
	f := newInviter(t, nil)
	f.owe("ann")
	leader := f.newNode(f.pool)
	leader.Sender.PageURL = func() string { return "" }
	err := leader.Round(t.Context())
	_ = leader.Sender.Job().Run(t.Context())
	if err == nil || f.count.Load() != 0 || f.listed("") != "ann queued" {
		t.Errorf("%v, with %d mails, and the list has %q", err, f.count.Load(), f.listed(""))
	}
}

func TestRefusedMailboxShowsUntilItWorksOrChanges(t *testing.T) {
	f := newInviter(t, nil)
	refusal := func() string { return want[objects.User](f.fixture, 200, "GET", "/users/gone", "").MailRefused }
	for _, cure := range []func(){
		func() {
			f.answer = nil
			f.invite("", "gone@contoso.test")
		},
		func() { want[any](f.fixture, 200, "PATCH", "/users/gone", `{"email":"here@contoso.test"}`) },
	} {
		f.answer = refusing
		f.invite("", "gone@contoso.test")
		if refusal() != "550 no such user" || f.leader.Sender.Job().Problem() != nil {
			t.Errorf("the account shows %q; health: %v", refusal(), f.leader.Sender.Job().Problem())
		}
		if cure(); refusal() != "" {
			t.Errorf("the account still shows %q", refusal())
		}
	}
}

// TestInviteAfterSlackImport in app/internal/cli has the guests of an import.
func TestInviteWithoutPassword(t *testing.T) {
	f := newInviter(t, nil)
	for _, account := range []string{
		`"ann"`, `"bot","bot":true`, `"chief"`, `"gone"`, `"left","enable_persistent_chat":false`,
		`"pat","password":"a long new password"`,
	} {
		want[any](f.fixture, 201, "POST", "/users", `{"user":`+account+`}`)
	}
	want[any](f.fixture, 200, "PATCH", "/admins/chief@contoso.test", `{"roles":{"add":["auditor"]}}`)
	want[any](f.fixture, 201, "POST", "/categories", `{"name":"Slack"}`) // no import has made it
	f.answer = refusing
	for _, wanted := range []string{"ann again|chief skipped|gone failed", "chief skipped|gone failed"} {
		got := statusesOf(f.request("", adminapi.Invite{WithoutPassword: true}))
		if got != wanted || f.count.Load() != 1 || !f.hasWorkingLink("ann") {
			t.Errorf("%s, with %d mails", got, f.count.Load())
		}
	}
	want[adminapi.Problem](f.fixture, 400, "POST", "/invitations", `{"list":"a@contoso.test","without_password":true}`)
}

func TestPastedAddresses(t *testing.T) {
	f := newFixture(t)
	for _, account := range []string{
		"Ann Lee <ann@contoso.test>", "Bob Brown <bob@contoso.test>", "mailto:cy@contoso.test",
	} {
		want[any](f, 201, "POST", "/users", fmt.Sprintf(`{"user":%q}`, account))
	}
	for members, wanted := range map[string]string{
		`"Ann Lee <ann@contoso.test>"`:                                  "ann",
		`"Lee, Ann <ann@contoso.test>; Brown, Bob <bob@contoso.test>;"`: "ann bob",
		`"\"Lee, Ann\" <ann@contoso.test>, 'bob@contoso.test'"`:         "ann bob",
		`"Lee","Ann <ann@contoso.test>"`:                                "ann",
		`"cy, Bob <bob@contoso.test>"`:                                  "bob cy",
		`"Tradrs, Bob <bob@contoso.test>"`:                              "refused",
		`"Ann Lee <ann@contoso.test> Bob Brown <bob@contoso.test>"`:     "refused",
	} {
		got := "refused"
		answer := f.do("POST", "/groups", `{"name":"G","members":{"add":[`+members+`]}}`)
		if answer.Code == 201 {
			group := want[struct{ Members []string }](f, 200, "GET", "/groups/G", "")
			got = strings.NewReplacer("sip:", "", "@contoso.test", "").Replace(strings.Join(group.Members, " "))
			want[any](f, 200, "DELETE", "/groups/G", "")
		}
		if got != wanted {
			t.Errorf("%s gives %s: %s", members, got, answer.Body)
		}
	}
	group := want[objects.Group](f, 201, "POST", "/groups", `{"name":"Tax","email":"Tax <tax@contoso.test>"}`)
	if group.Email != "tax@contoso.test" {
		t.Errorf("the group has the mail address %q", group.Email)
	}
	problem := want[adminapi.Problem](f, 400, "POST", "/users", `{"user":"Dan Fox"}`)
	if strings.Contains(strings.ToLower(problem.Detail), "sip") {
		t.Error(problem.Detail)
	}
}
