package passwords

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// maxKept is how many bytes of a name are kept for somebody who has not signed in.
const maxKept = 200

// Shorten returns a name or an address from a client in a form that may be kept in a table before the client has signed
// in. A long name becomes its beginning and its hash, so different names stay different. The result shares no memory
// with the request, and shortening it again does not change it.
func Shorten[S ~string](name S) S {
	if len(name) <= maxKept {
		return S(strings.Clone(string(name)))
	}
	sum := sha256.Sum256([]byte(name))
	return S(strings.ToValidUTF8(string(name[:maxKept/2]), "") + "#" + hex.EncodeToString(sum[:16]))
}
