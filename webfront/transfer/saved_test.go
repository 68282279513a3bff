package transfer_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"parley/internal/export/exportformat"
)

const twoRows = `{"row":"header","format":"parley-data","version":1}
{"row":"user","user":"sip:a@contoso.test","name":"上"}
{"row":"user","user":"sip:b@contoso.test","name":"%s"}
`

func lastRow(sum string) string { return `{"row":"end","counts":{"user":2},"sha256":"` + sum + "\"}\n" }

// rowsOf reads a file to its end.
func rowsOf(b []byte) (rows []exportformat.Row, err error) {
	r, err := exportformat.NewReader(bytes.NewReader(b))
	for err == nil {
		var row exportformat.Row
		if row, err = r.Next(); err == nil {
			rows = append(rows, row)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return rows, err
}

// The hash may be of the bytes as a program has saved them, or of the text before an editor saved it again.
func TestSavedFiles(t *testing.T) {
	wide := func(order unicode.Endianness, mark unicode.BOMPolicy) func(string) string {
		return func(s string) string {
			out, err := unicode.UTF16(order, mark).NewEncoder().String(strings.ReplaceAll(s, "\n", "\r\n"))
			if err != nil {
				t.Fatal(err)
			}
			return out
		}
	}
	for name, save := range map[string]func(string) string{
		"plain":     func(s string) string { return s },
		"CR LF":     func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		"mixed":     func(s string) string { return strings.Replace(s, "\n", "\r\n", 2) },
		"mark":      func(s string) string { return "\ufeff" + s },
		"UTF-16 LE": wide(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16 BE": wide(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		for _, size := range []int{1, 100_000} {
			text := fmt.Sprintf(twoRows, strings.Repeat("x", size))
			for hashed, sum := range map[string][32]byte{"before": sha256.Sum256([]byte(text)), "after": sha256.Sum256([]byte(save(text)))} {
				for _, end := range []string{lastRow(fmt.Sprintf("%x", sum)), lastRow(fmt.Sprintf("%X", sum)) + "\n"} {
					rows, err := rowsOf([]byte(save(text + end)))
					if err != nil || len(rows) != 2 || rows[0].Value.(*exportformat.User).Name != "上" {
						t.Errorf("%s, %d bytes, hashed %s it was saved: %d rows, %v", name, size, hashed, len(rows), err)
					}
					altered := []byte(save(strings.Replace(text, "sip:b", "sip:c", 1) + end))
					if _, err := rowsOf(altered); !errors.Is(err, exportformat.ErrDamaged) {
						t.Errorf("%s, %d bytes, altered: %v", name, size, err)
					}
				}
			}
		}
	}
	text := fmt.Sprintf(twoRows, "M\xfcller")
	damaged := []byte(text + lastRow(fmt.Sprintf("%x", sha256.Sum256([]byte(text)))))
	if _, err := rowsOf(damaged); !errors.Is(err, exportformat.ErrDamaged) ||
		!strings.Contains(err.Error(), "line 3") {
		t.Errorf("in a code page: %v", err)
	}
}

// Whatever the reader accepts has as many rows as were counted.
func FuzzReader(f *testing.F) {
	text := fmt.Sprintf(twoRows, "b")
	f.Add([]byte(text + lastRow(fmt.Sprintf("%x", sha256.Sum256([]byte(text))))))
	f.Fuzz(func(t *testing.T, b []byte) {
		rows, err := rowsOf(b)
		n, countErr := exportformat.CountRows(bytes.NewReader(b))
		if err == nil && countErr == nil && int(n) != len(rows) {
			t.Errorf("%d rows were read and %d counted", len(rows), n)
		}
	})
}
