package state

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"

	"parley/log/event"
)

// IsUser reports whether p has the canonical form of a user: "sip:user@domain", lower case.
func IsUser(p event.Principal) bool {
	user, domain, ok := strings.Cut(p.Address(), "@")
	return ok && user != "" && domain != "" && !strings.Contains(domain, "@") && p == event.UserPrincipal(string(p)) &&
		!strings.ContainsAny(string(p), " \"<>,")
}

// packID returns a GUID as two words; 0, 0 if it is none.
func packID(id string) (a, b uint64) {
	if !event.IsGUID(id) {
		return 0, 0
	}
	raw, err := hex.DecodeString(id[0:8] + id[9:13] + id[14:18] + id[19:23] + id[24:36])
	if err != nil {
		return 0, 0
	}
	return binary.BigEndian.Uint64(raw[:8]), binary.BigEndian.Uint64(raw[8:])
}

// UnpackID is the reverse of packID.
func UnpackID(a, b uint64) string {
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", a>>32, a>>16&0xffff, a&0xffff, b>>48, b&0xffffffffffff)
}
