// Package tickets has the form of the secrets in cookies, in tokens of bots and in links to set a password. The log has only their
// hashes.
package tickets

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Ticket proves a sign-in.
type Ticket struct {
	User  event.Principal
	Token string
	At    event.Offset // of the sign-in: a node that is behind waits for it
}

// New returns a ticket with a new secret.
func New(user event.Principal) Ticket { return Ticket{User: user, Token: rand.Text() + rand.Text()} }

// Sum returns the hash of the secret.
func (t Ticket) Sum() []byte {
	sum := sha256.Sum256([]byte(t.Token))
	return sum[:]
}

// ID returns the id of the sign-in.
func (t Ticket) ID() event.SignInID { return chat.SignInIDOf(binary.BigEndian.Uint64(t.Sum())) }

// String returns the text that Parse reads. It needs no escaping in a cookie or an address.
func (t Ticket) String() string {
	return base64.RawURLEncoding.EncodeToString([]byte(t.User)) + "." + strconv.FormatUint(uint64(t.At), 10) + "." + t.Token
}

// Parse reads a ticket.
func Parse(s string) (t Ticket, ok bool) {
	parts := strings.Split(s, ".")
	if len(parts) != 3 {
		return t, false
	}
	user, err := base64.RawURLEncoding.DecodeString(parts[0])
	at, bad := strconv.ParseUint(parts[1], 10, 63)
	return Ticket{event.Principal(user), parts[2], event.Offset(at)}, err == nil && bad == nil && parts[2] != ""
}
