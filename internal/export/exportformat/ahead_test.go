package exportformat

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
)

// fileOf returns an export file whose checksum covers its line ends.
func fileOf(messages int, lineEnd string) string {
	text := fmt.Sprintf(`{"row":%q,"format":%q,"version":%d}`, RowHeader, Format, Version) + lineEnd
	text += strings.Repeat(plainLine+lineEnd, messages)
	const end = `{"row":"end","counts":{"message":%d},"sha256":"%x"}`
	return text + fmt.Sprintf(end, messages, sha256.Sum256([]byte(text))) + lineEnd
}

// One reader gets a stream. The other one reads ahead in a file, which it can read again for the checksum.
func TestReadingAheadInAFileChangesNothing(t *testing.T) {
	long := fileOf(2*chunkBytes/len(plainLine), "\n")
	for name, c := range map[string]struct {
		text string
		end  error
	}{
		"long":            {long, io.EOF},
		"truncated":       {long[:len(long)*3/4], ErrDamaged},
		"hashed as saved": {fileOf(3, "\r\n"), io.EOF},
		"changed":         {strings.Replace(fileOf(3, "\r\n"), `"text":"`, `"text":"x`, 1), ErrDamaged},
	} {
		stream, err := NewReader(io.MultiReader(strings.NewReader(c.text)))
		file, fileErr := NewReader(strings.NewReader(c.text))
		if err != nil || fileErr != nil {
			t.Fatal(err, fileErr)
		}
		next, stop := ReadAhead(file)
		for err == nil {
			var want Row
			want, err = stream.Next()
			if got, gotErr := next(); !reflect.DeepEqual(got, want) || fmt.Sprint(gotErr) != fmt.Sprint(err) {
				t.Fatalf("%s: got %+v, %v; want %+v, %v", name, got, gotErr, want, err)
			}
		}
		stop()
		if !errors.Is(err, c.end) {
			t.Errorf("%s: it ends with %v", name, err)
		}
	}
}
