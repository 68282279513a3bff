package chat

import (
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func TestLapsedSignInWaitsForTheProvider(t *testing.T) {
	p, _ := demoPool(t, "alice")
	in := cookieSignIn(1)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
	in.RefreshToken, in.Renewal = []byte("sealed"), Renewal{Ends: in.Expires, Lease: p.s.At()}
	p.must(as("alice"), in)
	p.must(as("alice"), signOnAs("7", 2)) // which removes the expired ones
	works := func() bool {
		stored, exists := p.loaded().SignIn(user("alice"), in.ID)
		if !exists || stored.Renewal.Confirmed == 0 {
			t.Fatalf("the state has %+v", stored)
		}
		return p.s.CheckSignIn(&stored, p.s.At()) == nil
	}
	if works() {
		t.Error("the sign-in works after its lease")
	}
	confirm := &chatcmd.ConfirmSignIn{User: user("alice"), ID: in.ID, Expires: in.Expires, Lease: in.Expires}
	p.must(admin.AsPool(), confirm)
	if !works() {
		t.Error("the sign-in does not work after a confirmation")
	}
}

func TestExpiredSignOnShowsNoFactor(t *testing.T) {
	o := newOffice(t)
	in := cookieSignIn(1)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
	in.Factor.Type, in.Expires = event.FactorProvider, o.now+event.Time(time.Minute)
	o.must(as("dan"), in)
	before := o.s.HasFactor(user("dan"))
	o.now = in.Expires
	o.must(as("cat"), cookieSignIn(1))
	if after := o.s.HasFactor(user("dan")); !before || after {
		t.Errorf("has a factor: %t before the expiry, %t after it", before, after)
	}
}
