package compliance

import (
	"crypto/sha256"
	"crypto/sha3"
	"encoding/hex"
	"fmt"

	"parley/log/event"
)

// Salt keeps the receipt of a delivery from confirming a guess of a text after that is erased. It follows from the
// salts of the bodies that the files show, so a repeated delivery has the same one, and nobody can compute it once one
// of these bodies is erased. The files keep it, so their holder can prove them for ever.
//
// A body that the files do not show must not be added, or its erasure would prevent a replay.
type Salt struct{ sum [sha256.Size]byte }

// Add adds the salt of a body. It ignores a zero one.
func (s *Salt) Add(body event.BodySalt) {
	if body != (event.BodySalt{}) {
		var both [sha256.Size + len(body)]byte
		copy(both[copy(both[:], s.sum[:]):], body[:])
		s.sum = sha256.Sum256(both[:])
	}
}

// The length of a salt in hexadecimal digits. It varies, so that the size of a file does not give that of its text.
const (
	shortestSalt = 32
	saltLengths  = 128
)

// SaltText returns what the files of the cut keep of a salt. It is empty if the salt has no body, in an export, and
// before format 0.8.
func (c Cut) SaltText(s Salt) string {
	if !c.salted || s == (Salt{}) {
		return ""
	}
	random := sha3.SumSHAKE256(append([]byte("parley archive salt"), s.sum[:]...), 1+(shortestSalt+saltLengths)/2)
	return hex.EncodeToString(random[1:])[:shortestSalt+int(random[0])%saltLengths]
}

// Salted reports whether the receipt of the cut must confirm no guess of an erased text.
func (c Cut) Salted() bool { return c.salted }

// WithSaltInList returns the cut for an Archive that keeps a salt in the list of the files, for a format without a
// place for it. The salt must be complete when the files are written. Without this or WithSaltInFiles, the list gets
// the salt of all bodies in the run.
func (c Cut) WithSaltInList(s *Salt) Cut {
	c.listSalt = s
	return c
}

// WithSaltInFiles returns the cut for an Archive whose adapter has put SaltText into the files.
func (c Cut) WithSaltInFiles() Cut { return c.WithSaltInList(new(Salt)) }

// appendSaltLine appends the last line of a list, if that keeps the salt. sha256sum takes it for a comment.
func (c Cut) appendSaltLine(list []byte) []byte {
	if !c.salted {
		return list
	}
	salt := c.listSalt
	if salt == nil {
		salt = &c.dir.salt
	}
	if text := c.SaltText(*salt); text != "" {
		return fmt.Appendf(list, "# salt %s\n", text)
	}
	return list
}

// ShownSalt returns the salt of an event's body for a format that shows all bodies but the secret ones.
func ShownSalt(e *event.Envelope) event.BodySalt {
	if e.BodySalt == (event.BodySalt{}) || e.Erased || e.Kind().SecretBody() {
		return event.BodySalt{}
	}
	return e.BodySalt
}

// DescriptionSalt returns the salt for files that show the description of a room, which can be older than the cut.
func (c Cut) DescriptionSalt(room *Place) (event.BodySalt, error) {
	if !c.salted || room.Description == "" || room.revision == 0 {
		return event.BodySalt{}, nil
	}
	run, err := c.dir.source.Read(room.revision, 1)
	if err != nil || len(run) == 0 {
		return event.BodySalt{}, err
	}
	return ShownSalt(&run[0]), nil
}
