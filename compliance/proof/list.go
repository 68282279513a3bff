package proof

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"parley/compliance/proof/contents"
)

// MaxList is the maximum size of the list of a cut's files in bytes.
const MaxList = 64 << 20

var saltLine = regexp.MustCompile(`\n# salt ` + contents.SaltPattern + `\n$`)

// Listed is a file in the list of a cut.
type Listed struct {
	Name   string
	SHA256 []byte
}

// IsList reports whether a receipt is for a list of files, by its name.
func IsList(name string) bool { return strings.HasSuffix(name, ".sha256") }

// ParseList reads a list: a line for each file with SHA-256 in hex, two spaces and the name, as sha256sum writes it.
// The last line can be a comment with a salt.
func ParseList(b []byte) ([]Listed, error) {
	var out []Listed
	for line := range bytes.Lines(saltLine.ReplaceAll(b, []byte("\n"))) {
		sum, name, ok := strings.Cut(strings.TrimSuffix(string(line), "\n"), "  ")
		h, err := hex.DecodeString(sum)
		if !ok || err != nil || len(h) != 32 || name == "" || strings.Contains(name, "/") {
			return nil, fmt.Errorf("line %d of the list is not a hash and a file name", len(out)+1)
		}
		out = append(out, Listed{name, h})
	}
	return out, nil
}
