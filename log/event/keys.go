package event

import "strconv"

// SigningKeyRotated replaces the key that signs checkpoints of the log. The old key signs nothing after this event.
// Both keys have signed the statement: the old one vouches for the new one, and the new one proves that it is in use.
// Only a restore without the old key makes it without signatures. Then nobody vouches for the new key.
//
//wiregen:kind 84
type SigningKeyRotated struct {
	// public keys as C2SP note keys, with the same name, which is the origin of checkpoints
	Old, New string `wire:"1,2"`
	// checkpoints of the old key with this size or more are not valid; 0: it is not revoked
	RevokedFrom Offset `wire:"3" siem:"send"`
	Reason      string `wire:"4" hidden:"body"`
	// the signature lines of a C2SP signed note under Statement: of the old key, then of the new one
	Signatures string `wire:"5"`
}

func (*SigningKeyRotated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Replaced the key that signs the log",
		Reason: "{{.Reason}}",
	}
}

// Statement returns the text that both keys sign, with its line ends. It does not include Reason.
func (e *SigningKeyRotated) Statement() string {
	return "parley-key-rotation/1\n" + e.Old + "\n" + e.New + "\n" + strconv.FormatUint(uint64(e.RevokedFrom), 10) + "\n"
}
