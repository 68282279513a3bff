package chat

import (
	"reflect"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

// Restarts, new nodes and restores begin with the stored state. Encrypted secrets are not UTF-8.
func TestSecretsOfSignInsAreStored(t *testing.T) {
	p, _ := demoPool(t, "alice")
	sealed := []byte("\xff\xfe\x00 encrypted")
	in := cookieSignIn(1)
	in.Door, in.Issuer, in.Subject = event.DoorProvider, "https://login.test", "7"
	in.RefreshToken, in.Renewal = sealed, Renewal{Ends: in.Expires, Session: "s", RefreshSeconds: 1800}
	p.must(as("alice"), in)
	p.must(as("alice"), &chatcmd.IssueDevicePassword{SignIn: in.ID, ID: SignInIDOf(2), Name: "Phone", Sealed: sealed})
	p.must(admin, &chatcmd.SetDeviceRule{Required: true})

	loaded := p.loaded()
	got, want := slices.Collect(loaded.SignIns(user("alice"))), slices.Collect(p.s.SignIns(user("alice")))
	if len(got) != 2 || got[0].Sealed != string(sealed) || !reflect.DeepEqual(got, want) {
		t.Errorf("loaded %+v, want %+v", got, want)
	}
	if !loaded.DevicePasswordsRequired() || len(loaded.AccountsBoundTo(in.Issuer, in.Subject)) != 1 {
		t.Error("the requirement of device passwords or the binding is lost")
	}
}
