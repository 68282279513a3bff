package pooltest

import (
	"encoding/base64"
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

var (
	base64Lines = regexp.MustCompile(`(?m)(?:^[A-Za-z0-9+/]+={0,2}\r?\n)+`)
	base64Word  = regexp.MustCompile(`[A-Za-z0-9+/]{8,}={0,2}`)
	softBreaks  = strings.NewReplacer("=\r\n", "", "=\n", "") // of quoted-printable
)

// Decoded returns all that a reader can get from some bytes: the bytes themselves, what they have in base64 or
// quoted-printable, and the names and contents of the files in zip archives, also in nested ones.
func Decoded(t testing.TB, content string) string {
	t.Helper()
	var all strings.Builder
	if strings.HasPrefix(content, "PK\x03\x04") {
		files := Unzip(t, content)
		for _, file := range files.File {
			if file.Mode().IsDir() {
				continue
			}
			inner, err := fs.ReadFile(files, file.Name)
			if err != nil {
				t.Fatalf("a zip archive is damaged: %v", err)
			}
			all.WriteString(file.Name + "\n" + Decoded(t, string(inner)) + "\n")
		}
		return all.String()
	}
	all.WriteString(softBreaks.Replace(content))
	for _, lines := range base64Lines.FindAllString(content, -1) {
		if inner, err := base64.StdEncoding.DecodeString(lines); err == nil {
			all.WriteString("\n" + Decoded(t, string(inner)))
		}
	}
	for _, word := range base64Word.FindAllString(content, -1) {
		inner, _ := base64.StdEncoding.AppendDecode(nil, []byte(word)) // a word may only look like base64
		all.WriteString("\n" + string(inner))
	}
	return all.String()
}
