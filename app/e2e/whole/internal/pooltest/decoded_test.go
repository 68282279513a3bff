package pooltest

import (
	"archive/zip"
	"encoding/base64"
	"io"
	"slices"
	"strings"
	"testing"
)

func TestDecodedFindsWordsInNestedEncodings(t *testing.T) {
	zipped := func(content string) string {
		var archive strings.Builder
		writer := zip.NewWriter(&archive)
		file, err := writer.Create("file")
		if err == nil {
			_, err = io.WriteString(file, content)
		}
		if err != nil || writer.Close() != nil {
			t.Fatal("cannot write a zip archive")
		}
		return archive.String()
	}
	attached := zipped("soft=\r\nbreak " + base64.StdEncoding.EncodeToString([]byte("inline")))
	mail := "Content-Transfer-Encoding: base64\r\n\r\n"
	for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, []byte(attached)), 76) {
		mail += string(line) + "\r\n"
	}
	decoded := Decoded(t, zipped(mail+"--end--\r\n"))
	for _, word := range []string{"softbreak", "inline"} {
		if !strings.Contains(decoded, word) {
			t.Errorf("%s is not in %q", word, decoded)
		}
	}
}
