package admin_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/mailerr"
	"parley/internal/front/usermail"
	"parley/webfront/admin"
	"parley/webfront/provider"
)

// inviter is a pool with a mail server.
type inviter struct {
	*fixture
	mails   sync.Map // the last one, by recipient
	failure error    // of all mails
}

func newInviter(t *testing.T, sso *provider.Provider) *inviter {
	f := new(inviter)
	f.fixture = newFixture(t, func(o *admin.Options) {
		o.SingleSignOn, o.PageURL = sso, func() string { return "https://chat.test" }
		o.Mail = &usermail.Sender{From: "chat@contoso.test"}
		o.Mail.Deliver = func(_ context.Context, _, to string, message []byte) error {
			f.mails.Store(to, string(message))
			return f.failure
		}
	})
	return f
}

func (f *inviter) invite(query, list string, domains ...string) adminapi.Invitations {
	f.t.Helper()
	body, err := json.Marshal(adminapi.Invite{List: list, Domains: domains})
	if err != nil {
		f.t.Fatal(err)
	}
	return want[adminapi.Invitations](f.fixture, 200, "POST", "/invitations"+query, string(body))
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
	}{{"?what_if=true", 0}, {"", 996}} {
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
	if got := fmt.Sprint(f.invite("?what_if=true", list).Outside); got != "[{partner.test 1 [All]}]" {
		t.Errorf("outside: %s", got)
	}
	want[admin.Problem](f.fixture, 409, "POST", "/invitations", `{"list":"`+list+`","domains":["other.test"]}`)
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
	want[admin.PasswordLink](f.fixture, 200, "POST", "/users/old/password-link", "{}")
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

func TestInviteStopsOnlyWhenAllMailFails(t *testing.T) {
	for class, goesOn := range map[mailerr.Class]bool{mailerr.Permanent: true, mailerr.Server: false} {
		f := newInviter(t, nil)
		f.failure = class.Wrap(errors.New("no, thanks"))
		for _, person := range f.invite("", "a@x.test b@x.test c@x.test d@x.test e@x.test", "x.test").People {
			if person.IsInvited() || !strings.Contains(person.Detail, "no, thanks") {
				t.Errorf("class %d: %+v", class, person)
			}
		}
		if (f.accounts() == 5) != goesOn {
			t.Errorf("class %d: %d accounts", class, f.accounts())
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
