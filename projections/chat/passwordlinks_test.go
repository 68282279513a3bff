package chat

import (
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

func withMail(address string) event.UserInfo { return event.UserInfo{Enabled: true, Email: address} }

func TestWhatEndsAPasswordLink(t *testing.T) {
	const first, second = "kim@mail.test", "other@mail.test"
	kim := user("kim")
	throughProvider := cookieSignIn(2)
	throughProvider.Door, throughProvider.Issuer, throughProvider.Subject = event.DoorProvider, "https://id.test", "7"
	row := bulk.Row{Kind: bulk.KindUser, Address: kim.Address(), Has: bulk.HasEmail, Email: second}
	for name, c := range map[string]struct {
		mail    string
		by      Origin
		command Command
		ends    bool
	}{
		"another mailbox":      {first, admin, &ChangeUser{User: kim, Info: withMail(second)}, true},
		"no mailbox":           {first, admin, &ChangeUser{User: kim, Info: withMail("")}, true},
		"an import or sync":    {first, admin, &ImportDirectory{Rows: []bulk.Row{row}}, true},
		"a rename":             {first, admin, &ChangeUser{User: kim, To: user("lee"), Info: withMail(second)}, true},
		"a single sign-on":     {first, as("kim"), throughProvider, true},
		"other capitals":       {first, admin, &ChangeUser{User: kim, Info: withMail("Kim@Mail.test")}, false},
		"a first mail address": {"", admin, &ChangeUser{User: kim, Info: withMail(second)}, false},
		"the old password":     {first, as("kim"), cookieSignIn(2), false},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := demoPool(t)
			p.must(admin, &CreateUser{User: kim, Info: withMail(c.mail)})
			link := &IssuePasswordLink{User: kim, SignIn: SignInIDOf(1), SHA256: make([]byte, 32), Expires: 1 << 62}
			p.must(admin, link)
			p.must(c.by, c.command)
			if _, works := p.s.SignInFrom(kim, link.SignIn); works == c.ends {
				t.Errorf("the link works: %v", works)
			}
		})
	}
}

func TestAccountsAreFoundByMailAddress(t *testing.T) {
	p, _ := demoPool(t)
	ann, bob, cy := user("ann"), user("bob"), user("Cy")
	shared := "CY@" + testDomain
	for _, step := range []struct {
		command Command
		want    []event.Principal
	}{
		{&CreateUser{User: ann, Info: withMail(shared)}, []event.Principal{ann}},
		{&CreateUser{User: bob, Info: withMail("")}, []event.Principal{ann}},
		{&ChangeUser{User: bob, Info: event.UserInfo{Email: cy.Address()}}, []event.Principal{ann, bob}},
		{&ChangeUser{User: ann, To: cy, Info: withMail(shared)}, []event.Principal{bob, cy}},
		{&RemoveUser{User: bob}, []event.Principal{cy}},
		{&ChangeUser{User: cy, To: ann, Info: withMail(shared)}, []event.Principal{ann}},
		{&ChangeUser{User: ann, Info: withMail("ann@mail.test")}, nil},
	} {
		p.must(admin, step.command)
		for _, s := range []*State{p.s, p.loaded()} {
			if got := s.Directory().UsersWithMail(shared, 5); !slices.Equal(got, step.want) {
				t.Errorf("after %+v: %v, want %v", step.command, got, step.want)
			}
		}
	}
}
