package admin_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/access/signins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

const zoe event.Principal = "sip:zoe@contoso.test"

// One request ends the sign-ins of everybody. The caller's own token ends too, but not before the others.
func TestSignOutAll(t *testing.T) {
	f := newFixture(t)
	const others = 100
	for i := range others {
		user := want[objects.User](f, 201, "POST", "/users", fmt.Sprintf(`{"user":"zulu%d"}`, i))
		signIn := &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorPage, SHA256: make([]byte, 32), Expires: 1 << 62}
		f.pool.Must(t, chat.Origin{By: user.User, Node: "n1", Incarnation: 1}, signIn)
	}
	signedIn := func() (count int) {
		state := f.pool.State()
		for user := range state.Users() {
			for range state.SignIns(user.URI) {
				count++
			}
		}
		return count
	}
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`)
	token := f.issue("zoe@contoso.test", "administrator")
	f.refused(403, chat.CodeForbidden, "DELETE", "/sign-ins", "", as(f.issue("ann", "user-administrator"))...)
	want[adminapi.WhatIf](f, 200, "DELETE", "/sign-ins?what_if=true", "")
	if got := signedIn(); got != others {
		t.Fatalf("%d sign-ins are left after a refusal and a preview, want %d", got, others)
	}
	done := want[adminapi.SignedOutAll](f, 200, "DELETE", "/sign-ins", "", as(token)...)
	if left := signedIn(); left != 0 || done.Users <= others {
		t.Errorf("%d accounts were signed out, and %d sign-ins are left", done.Users, left)
	}
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as(token)...)
}

// The sign-ins of all doors are listed, and end one by one or together.
func TestSignIns(t *testing.T) {
	f := newFixture(t)
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`)
	o := chat.Origin{By: zoe, Node: "n1", Incarnation: 1}
	f.pool.Must(t, o, &chat.SignIn{ID: chat.SignInIDOf(2), Door: event.DoorSIP, Scheme: "digest", Address: "192.0.2.1", Client: "phone"})
	f.pool.Must(t, o, &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, 32), Expires: 1 << 62, Issuer: "https://login.test", Subject: "7"})
	f.pool.Must(t, o, &chat.SignIn{ID: chat.SignInIDOf(3), Door: event.DoorPage, Scheme: "kerberos",
		SHA256: make([]byte, 32), Expires: 1})
	token, helper := f.issue("zoe@contoso.test", "operator"), f.issue("ann", "user-administrator")
	doors := func() (out []event.Door) {
		for _, x := range want[[]adminapi.SignIn](f, 200, "GET", "/users/zoe/sign-ins", "", as(helper)...) {
			out = append(out, x.Door)
		}
		return out
	}
	if got := fmt.Sprint(doors()); got != "[sip provider admin]" {
		t.Errorf("listed: %s", got)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/users/nobody/sign-ins", "")
	f.refused(404, chat.CodeNotFound, "DELETE", "/users/zoe/sign-ins?id=7", "")
	f.refused(400, chat.CodeInvalid, "DELETE", "/users/zoe/sign-ins?id=", "")

	// Who cannot give roles cannot take an administrator's token, not even through a policy.
	f.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.SetPolicy{Scope: "user:off", Create: true})
	f.refused(403, chat.CodeForbidden, "DELETE", "/users/zoe/sign-ins", "", as(helper)...)
	f.refused(403, chat.CodeForbidden, "POST", "/policies/grant", `{"users":["zoe"],"policy":"off"}`, as(helper)...)

	if u := want[objects.User](f, 200, "GET", "/users/zoe", ""); u.OIDCIssuer != "https://login.test" || u.OIDCSubject != "7" {
		t.Errorf("bound: %+v", u)
	}
	want[adminapi.SignedOut](f, 200, "DELETE", "/users/zoe/sign-ins?id="+string(chat.SignInIDOf(2)), "")
	if got := fmt.Sprint(doors()); got != "[provider admin]" {
		t.Errorf("left: %s", got)
	}
	want[adminapi.Self](f, 200, "GET", "/self", "", as(token)...)
	want[adminapi.SignedOut](f, 200, "DELETE", "/users/zoe/sign-ins", "")
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as(token)...)
	if dump := f.do("GET", "/log/events?user=zoe", "").Body.String(); strings.Count(dump, `"kind":"signed_in"`) != 3 ||
		strings.Count(dump, `"kind":"signed_out"`) != 2 {
		t.Errorf("the log has of zoe:\n%s", dump)
	}
	want[adminapi.Unbound](f, 200, "DELETE", "/users/zoe/binding", "")
	f.refused(404, chat.CodeNotFound, "DELETE", "/users/zoe/binding", "")
}

// A change is refused if the caller's access has ended since the request was admitted.
func TestChangeThatIsOvertaken(t *testing.T) {
	f := newFixture(t)
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`)
	token := f.issue("zoe@contoso.test", "administrator")
	f.pool.BeforeSubmit = func(chat.Request) error {
		f.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.SignOut{User: zoe})
		return nil
	}
	if w := f.do("POST", "/admin-tokens", fmt.Sprintf(`{"admin":"zoe@contoso.test","sha256":%q}`, hashOf("another")), as(token)...); w.Code != 403 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if dump := f.do("GET", "/log/events?kind=admin_refused", "").Body.String(); !strings.Contains(dump, `"rule":"I1"`) {
		t.Errorf("the log has %s", dump)
	}
}

type later struct{ *admintest.Pool }

func (p later) Submit(r chat.Request, done func(chat.Outcome, error)) {
	go func() { done(p.Pool.Submit(context.Background(), r)) }()
}

// Wrong tokens are in the log, and refusals are found by their user.
func TestRefusedTokens(t *testing.T) {
	f := newFixture(t)
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe"}`)
	f.api.SignIns = signins.New("n1", later{f.pool}, slog.New(slog.DiscardHandler))
	f.refused(401, adminapi.CodeUnauthenticated, "GET", "/self", "", as("parley_guess")...)
	f.api.SignIns.Refused(event.DoorSIP, event.CauseWrong, zoe, "192.0.2.9:5060")
	f.api.SignIns.Flush(t.Context())
	dump := f.do("GET", "/log/events?user=zoe&kind=sign_ins_refused", "").Body.String()
	if !strings.Contains(dump, `{"user":"","door":"admin","cause":"wrong","address":"192.0.2.1","count":1}`) || strings.Contains(dump, "guess") {
		t.Errorf("the log has %s", dump)
	}
}
