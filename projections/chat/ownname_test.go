package chat

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func TestOwnName(t *testing.T) {
	pool, category := demoPool(t, "bob")
	s := &scene{pool, t, category}
	for name, info := range map[string]event.UserInfo{
		"jg42":       {DisplayName: "jg42", Enabled: true},
		"ann":        {DisplayName: "Lee, Ann (London)", Email: "ann.smith@mail.test", Enabled: true},
		"left":       {DisplayName: "Jörg Müller"},
		"nikos":      {DisplayName: "Νίκος Παππάς", GivenName: "Nick", Surname: "Pappas"},
		"eve":        {DisplayName: "Eve Ash - Tax"},
		"avd":        {DisplayName: "Van Dyke, Ann"},
		"ali":        {DisplayName: "علي حسن"},
		"taro":       {DisplayName: "山田 太郎"},
		"bill.gross": {DisplayName: "Dr. William H. Groß"},
	} {
		s.must(admin, &CreateUser{User: user(name), Info: info})
	}
	s.contentPolicy("secrets", event.ContentPolicyInfo{Action: event.ActionBlock}, "secret")
	for want, names := range map[Code][]string{
		CodeConflict: {"Ann Lee", "ann  LEE", "AnnLee", "A n n Lee", "Ánn Lée", "Аnn Lее", "Ａｎｎ Lee", "An\u200dn Lee",
			"Ann 1ee", "Ann Lee.", "Dr. Ann B. Lee", "Ann Smith", "Bob", "B0b", "bob " + testDomain, "Müller, Jörg",
			"Jorg MuIIer", "Jørg rnuller", "ΝΙΚΟΣ ΠΑΠΠΑΣ", "Nick Pappas", "علی حسن", "عـلي حَسن", "山田太郎",
			"Bill Gross", "William Gross", "Ann Lee, CEO", "Ann Lee - London", "Lee, Ann, CEO", "CEO - Ann Lee",
			"Dr Bob", "Bob, CEO", "Eve Ash", "Eve Ash, CEO", "Ann Lee CEO", "CEO Ann Lee", "The real Аnn B. Lee here",
			"Ann Lee.CEO", "Eve Ash CEO", "Bill Gross CFO", "山田 太郎 社長", "Mary Ann Lee",
			"a b c d e f g h i j k"},
		CodeInvalid: {"", " ", "...", "ann@mail.test", "Jo (CEO)", "\u202eeeL nnA", "Ann\u200b Lee", "\u3164", "A\nB",
			"\xff"},
		CodeForbidden: {"Secret Agent"},
	} {
		for _, name := range names {
			_, err := Decide(s.s, Request{Origin: as("jg42"), Command: &chatcmd.SetOwnName{Name: name}}, s.env())
			if err == nil || AsRefusal(err).Code != want {
				t.Errorf("%q: %v, want %s", name, err, want)
			} else if want == CodeConflict && !strings.Contains(err.Error(), "ask an administrator") {
				t.Errorf("%q: %v, which names no next step", name, err)
			}
		}
	}
	for i, name := range []string{"Anna Lee", "Ann Lee-Jones", "Bob O’Neil", "Jörg Möller", "علي حسين", "山田 花子",
		"Stone, Bob", "Dr Bob Marsh", "Bob Van Dyke", "Ann Marie Lee"} {
		s.must(admin, &CreateUser{User: user(fmt.Sprint("u", i)), Info: event.UserInfo{Enabled: true}})
		s.must(as(fmt.Sprint("u", i)), &chatcmd.SetOwnName{Name: name})
	}

	events := s.must(as("jg42"), &chatcmd.SetOwnName{Name: " José  García "}).Events
	u, _ := s.s.User(user("jg42"))
	if len(events) != 2 || events[0].By != u.URI || u.Info.DisplayName != "José García" { // with its screening
		t.Errorf("the name is %q after %+v", u.Info.DisplayName, events)
	}
	for _, named := range []string{"jg42", "ann"} {
		_, _, err := s.do(as(named), &chatcmd.SetOwnName{Name: "Pepe"})
		wantCode(t, err, CodeForbidden)
	}
}
