package effect

import (
	"encoding/hex"
	"testing"
)

// Waiting requests store fingerprints, so a later release must get the same ones.
func TestFingerprintIsStable(t *testing.T) {
	const want = "490f6625a4c62655cf300cb6d2b3db3803a9a686a783bf96d2d0d60f96ff8a57"
	e := OnAccount(ChangeAccountID, "sip:ann@x", "sip:ben@x", 7)
	for _, words := range []string{"some words", "other words"} {
		if got := hex.EncodeToString(e.Described("%s", words).Fingerprint().SHA256); got != want {
			t.Errorf("with %s: got %s, want %s", words, got, want)
		}
	}
}

func TestUnknownKindIsGuarded(t *testing.T) {
	if e := OnPool("unknown"); !e.NeedsApproval() || !e.NeedsFreshSignIn() {
		t.Error("an unknown kind needs no approval, or no fresh sign-in")
	}
}
