package chat

import (
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func TestLapsedSignInWaitsForTheProvider(t *testing.T) {
	p, _ := demoPool(t, "alice")
	in := cookieSignIn(1)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
	in.RefreshToken, in.Renewal = []byte("sealed"), Renewal{Ends: in.Expires, Lease: p.s.At()}
	p.must(as("alice"), in)
	p.must(as("alice"), cookieSignIn(2)) // which removes the expired ones
	works := func() bool {
		stored, exists := p.loaded().SignIn(user("alice"), in.ID)
		if !exists || stored.Renewal.Confirmed == 0 {
			t.Fatalf("the state has %+v", stored)
		}
		return p.s.ProviderAllows(&stored, p.s.At())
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
