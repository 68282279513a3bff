package chat

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/roles"
)

func botToken(name string, number uint64, room event.RoomID) *chatcmd.IssueBotToken {
	return &chatcmd.IssueBotToken{User: user(name), SignIn: SignInIDOf(number), ForRoom: room, SHA256: make([]byte, 32)}
}

func newBot(name string, room event.RoomID) *chatcmd.CreateBot {
	return &chatcmd.CreateBot{Token: *botToken(name, 1, room), Name: name, Room: room}
}

func (o *office) declareBot(name string, isBot bool) *ChangeUser {
	account, _ := o.s.User(user(name))
	account.Info.Bot = isBot
	return &ChangeUser{User: account.URI, Info: account.Info}
}

func (o *office) refusedSaying(by Origin, c Command, words string) {
	o.t.Helper()
	out, err := Decide(o.s, Request{Origin: by, Command: c}, o.env())
	if err == nil || !strings.Contains(err.Error(), words) || len(out.Events) > 0 {
		o.t.Errorf("%T: got %d events and %v, want a refusal with %q", c, len(out.Events), err, words)
	}
}

func TestBotTokensAreReplacedAndEndWithTheMark(t *testing.T) {
	o := newOffice(t)
	stage := o.make(event.RoomInfo{Name: "Stage", Type: event.RoomAuditorium})
	o.must(o.ann, newBot("build", stage))
	if !o.s.Rights(stage, user("build")).Post {
		t.Error("the bot cannot post in its room")
	}
	renaming := bulk.Row{Kind: bulk.KindUser, Address: user("build").Address(), Has: bulk.HasDisplayName}
	o.must(o.ann, &ImportDirectory{Rows: []bulk.Row{renaming}})
	o.must(o.ann, botToken("build", 2, ""))
	tokens := slices.Collect(o.s.BotTokens())
	if len(tokens) != 1 || !tokens[0].ForAllRooms() || !tokens[0].Endpoint.IsBot() {
		t.Errorf("after a new token: %+v", tokens)
	}
	o.must(o.ann, o.declareBot("build", false))
	if tokens := slices.Collect(o.s.BotTokens()); len(tokens) != 0 {
		t.Errorf("an ordinary account keeps the administrator's token: %+v", tokens)
	}
}

func TestNoBotTokenForAPerson(t *testing.T) {
	o := newOffice(t)
	singleSignOn := &SignIn{ID: SignInIDOf(7), Door: event.DoorProvider, SHA256: make([]byte, 32),
		Expires: o.now + ApprovalFor, Issuer: "https://idp.test", Subject: "1"}
	o.refusedSaying(o.ann, botToken("cat", 1, ""), "not a bot account")
	o.refusedSaying(o.ann, newBot("cat", o.desk), "cat@")
	o.refusedSaying(o.ann, o.declareBot("ann", true), "has a role")

	o.must(o.ann, o.password("cat"))
	o.must(as("cat"), cookieSignIn(1))
	o.refusedSaying(o.ann, o.declareBot("cat", true), "signed in to the web client")
	o.must(as("cat"), &SignOut{User: user("cat")})
	o.refusedSaying(o.ann, o.declareBot("cat", true), "approv")
	o.must(admin, o.declareBot("cat", true))
	o.refusedSaying(as("cat"), cookieSignIn(2), "belongs to a bot")
	o.refusedSaying(o.ann, &IssuePasswordLink{User: user("cat")}, "belongs to a bot")
	o.refusedSaying(o.ann, botToken("cat", 1, ""), "has a password")
	o.refusedSaying(as("cat"), singleSignOn, "belongs to a bot")

	o.must(as("dan"), singleSignOn)
	renamed := o.declareBot("dan", true)
	renamed.To = user("robot")
	o.refusedSaying(o.ann, renamed, "single sign-on")

	kerberos := &SignIn{ID: SignInIDOf(8), Door: event.DoorSIP, Scheme: "kerberos/tls"}
	o.must(o.ann, &CreateUser{User: user("eve"), Info: event.UserInfo{Enabled: true}})
	o.refusedSaying(o.ann, o.declareBot("eve", true), "no password")

	o.must(o.ann, newBot("build", o.desk))
	o.refusedSaying(as("build"), kerberos, "belongs to a bot")
	synced := o.declareBot("build", true)
	synced.Info.Origin.Directory = "corp"
	o.refusedSaying(admin, synced, "directory")
}

func TestBotsStayWithinRolesAndBarriers(t *testing.T) {
	o := newOffice(t)
	userAdministrator, err := roles.Of(string(roles.UserAdministrator))
	if err != nil {
		t.Fatal(err)
	}
	helpdesk := as("dan").AsAdministrator(userAdministrator)
	o.refusedSaying(helpdesk, newBot("build", o.desk), "may not change rooms")
	o.must(helpdesk, newBot("build", ""))
	deal := o.make(event.RoomInfo{Name: "Deal", Privacy: event.PrivacySecret}, give(user("cat"), member))
	o.refusedSaying(helpdesk, botToken("build", 2, deal), "may not enter")
	o.must(admin, &ChangeAdmin{Admin: user("build"), Roles: userAdministrator})
	o.refusedSaying(helpdesk, botToken("build", 2, ""), "account of administrator")

	o.wall()
	o.refusedSaying(officer("dan"), newBot("alerts", deal), "information barrier")
	o.refusedSaying(officer("dan"), newBot("alerts", ""), "information barrier")
	o.must(officer("cat"), newBot("alerts", deal))
	o.refusedSaying(officer("dan"), botToken("alerts", 2, deal), "information barrier")
}

func TestBotTokenIsSuspendedWhileItsIssuerIsOnASide(t *testing.T) {
	o := newOffice(t)
	wantWorks := func(when, bot string, want bool) {
		t.Helper()
		s := o.loaded()
		token := slices.Collect(s.SignIns(user(bot)))[0]
		if got := s.CredentialWorks(&token, o.now); got != want {
			t.Errorf("%s, the token of %s works: %t", when, bot, got)
		}
	}
	o.must(officer("dan"), newBot("build", ""))
	o.must(officer("dan"), newBot("alerts", o.desk))
	o.must(officer("ben"), newBot("news", ""))
	o.must(admin, newBot("backup", ""))
	o.must(admin, o.rename("dan", "daniel"))
	o.must(admin, &CreateUser{User: user("dan"), Info: event.UserInfo{Enabled: true}})
	side := o.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "Research"}}).Result.Group
	o.must(admin, newBarrier(user("cat"), event.GroupPrincipal(side)))
	o.must(admin, o.members(side, user("dan")))
	wantWorks("with a successor on a side", "build", true)
	o.must(admin, o.members(side, user("daniel")))
	wantWorks("with the renamed issuer on a side", "build", false)
	wantWorks("as an incoming webhook", "alerts", true)
	wantWorks("with an issuer on no side", "news", true)
	wantWorks("with an issuer without an account", "backup", true)
	o.must(admin, &RemoveUser{User: user("daniel")})
	wantWorks("after the removal of an issuer on a side", "build", false)
	o.must(admin, botToken("build", 2, ""))
	wantWorks("after its replacement", "build", true)
	o.must(admin, &RemoveUser{User: user("ben")})
	wantWorks("after the removal of an issuer on no side", "news", true)
}

func TestLiftedBanBringsBotsBack(t *testing.T) {
	ban := &GrantPolicy{Scope: "user:off", Users: []event.Principal{user("build")}}
	lift := &GrantPolicy{Users: ban.Users}
	bot := event.UserInfo{DisplayName: "build", Bot: true}
	disable := &ChangeUser{User: user("build"), Info: bot}
	bot.Enabled = true
	for name, c := range map[string]struct {
		meanwhile []Command
		returns   bool
	}{
		"only banned":          {returns: true},
		"disabled meanwhile":   {meanwhile: []Command{disable, &ChangeUser{User: user("build"), Info: bot}}},
		"signed out meanwhile": {meanwhile: []Command{&SignOut{User: user("build")}}},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			o.must(admin, newBot("build", o.desk))
			o.must(admin, &SetPolicy{Scope: ban.Scope, Create: true})
			token := slices.Collect(o.s.SignIns(user("build")))[0]
			origin := as("build")
			origin.Endpoint, origin.Proven = token.Endpoint, token.Offset
			works := func() bool {
				stored, exists := o.loaded().SignIn(token.User, token.SignIn)
				_, _, err := o.do(origin, &Join{Rooms: []event.RoomID{o.desk}})
				if works := exists && o.s.CredentialWorks(&stored, o.now); works != (err == nil) {
					t.Errorf("the token works: %t, and its command gets %v", works, err)
				}
				return err == nil
			}
			o.must(admin, ban)
			if works() {
				t.Error("the token works during the ban")
			}
			for _, command := range append(c.meanwhile, lift) {
				o.must(admin, command)
			}
			if works() != c.returns {
				t.Errorf("the token works after the ban: %t", !c.returns)
			}
		})
	}
}

func TestBotCannotImitateAPerson(t *testing.T) {
	o := newOffice(t)
	o.must(admin, &ChangeUser{User: user("ann"), Info: event.UserInfo{DisplayName: "Ann Lee", Enabled: true}})
	for _, name := range []string{"Ann Lee.", "Ann Lee (CEO)", "\u0410nn Lee"} {
		o.refusedSaying(o.ann, &chatcmd.CreateBot{Token: *botToken("build", 1, ""), Name: name}, "resembles")
	}
}

// Before format 0.8, an account with a token passes for a program, unless a person has ever used it.
func TestOnlyDeclaredBotsArePrograms(t *testing.T) {
	o := newOffice(t)
	o.goBackTo(event.Format07)
	wantProgram := func(name string, want bool) {
		t.Helper()
		token := tokenSignIn(uint64(o.s.Offset()))
		o.must(as(name), token)
		stored, _ := o.s.SignIn(user(name), token.ID)
		if got := o.loaded().MeetsFactorPolicy(&stored); got != want {
			t.Errorf("%s counts as a program: %t", name, got)
		}
	}
	wantProgram("cat", true)
	o.must(as("cat"), cookieSignIn(1))
	o.must(as("cat"), &SignOut{User: user("cat")})
	wantProgram("cat", false)
	wantProgram("dan", true)
	o.raiseTo(event.Format08)
	wantProgram("dan", false)
}
