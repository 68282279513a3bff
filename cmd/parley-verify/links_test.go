package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// libraries says why an examiner has to trust each package that is neither ours nor Go's. app/e2e/archtest limits ours.
var libraries = map[string]string{
	"golang.org/x/mod/sumdb/note":                   "signatures",
	"golang.org/x/mod/sumdb/tlog":                   "the Merkle tree",
	"google.golang.org/protobuf/encoding/protowire": "the encoding of events",
	"github.com/klauspost/compress/s2":              "log/event imports it; the linker keeps only its init",
	"golang.org/x/mod/semver":                       "log/event compares the versions of formats",
	"golang.org/x/text/unicode/norm":                "names of files and people",
	"golang.org/x/text/unicode/rangetable":          "the characters that quoted texts in archives escape",
	"golang.org/x/text/encoding/charmap":            "RTF texts, and names in zip files",
	"golang.org/x/text/encoding/unicode":            "RTF texts, and key files of Windows",
	"golang.org/x/text/encoding/unicode/utf32":      "key files of PowerShell",
	"golang.org/x/text/encoding":                    "a part of the encodings",
	"golang.org/x/text/runes":                       "a part of the encodings",
	"golang.org/x/text/transform":                   "a part of the encodings",
	"golang.org/x/net/idna":                         "addresses in mail archives",
	"golang.org/x/text/secure/bidirule":             "a part of idna",
	"golang.org/x/text/unicode/bidi":                "a part of idna",
}

func TestLinkedLibraries(t *testing.T) {
	for _, system := range []string{"linux", "windows", "darwin"} {
		list := exec.Command("go", "list", "-deps", ".")
		list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "GOARCH=amd64"), t.Output()
		out, err := list.Output()
		if err != nil {
			t.Fatal(err)
		}
		linked := strings.Fields(string(out))
		for _, name := range linked {
			host, _, _ := strings.Cut(name, "/")
			isLibrary := strings.Contains(host, ".") && !strings.Contains(name+"/", "/internal/")
			reachesOut := slices.Contains([]string{"net/http", "crypto/tls", "os/exec", "plugin"}, name)
			if isLibrary && libraries[name] == "" || reachesOut {
				t.Errorf("on %s the verifier links %s, which every examiner would have to trust", system, name)
			}
		}
		for name := range libraries {
			if !slices.Contains(linked, name) {
				t.Errorf("on %s the verifier no longer links %s: remove it from the list", system, name)
			}
		}
	}
}
