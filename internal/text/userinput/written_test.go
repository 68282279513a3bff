package userinput

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// coded returns a text in another encoding.
func coded(t testing.TB, e encoding.Encoding, text string) string {
	t.Helper()
	out, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func read(text, page string) (string, error) {
	r, err := NewReader(iotest.HalfReader(strings.NewReader(text)), page)
	if err != nil {
		return "", err
	}
	out, err := io.ReadAll(r)
	return string(out), err
}

// A text is the same whichever program saved it.
func TestReader(t *testing.T) {
	const text = "Müller\nGrüße,Łódź\n"
	little := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	big := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	for name, c := range map[string]struct{ in, page, want string }{
		"UTF-8":               {text, "", text},
		"with a mark":         {"\ufeff" + text, "", text},
		"two files joined":    {"\ufeffa\n\ufeffb\n", "", "a\nb\n"},
		"no mark, but text":   {"a\ufeffb\r\n\ufeffc\ufeff\n", "", "a\ufeffb\nc\ufeff\n"},
		"Windows line ends":   {"a\r\nb\r\n", "", "a\nb\n"},
		"converted twice":     {"a\r\r\nb\r\r\n", "", "a\nb\n"},
		"old Mac line ends":   {"a\r\rb\r", "", "a\n\nb\n"},
		"UTF-16":              {"\xff\xfe" + coded(t, little, text), "", text},
		"UTF-16, big-endian":  {"\xfe\xff" + coded(t, big, text), "", text},
		"UTF-16, no mark":     {coded(t, little, text), "", text},
		"big-endian, no mark": {coded(t, big, text), "", text},
		"UTF-16, CRLF":        {"\xff\xfe" + coded(t, little, "a\r\nb"), "", "a\nb"},
		"Malayalam":           {"\xff\xfe" + coded(t, little, "ഊമ\nഊ"), "", "ഊമ\nഊ"},
		"UTF-32":              {coded(t, utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), text), "", text},
		"Windows-1252":        {coded(t, charmap.Windows1252, "Müller – “Grüße”\n"), "windows-1252", "Müller – “Grüße”\n"},
		"by number":           {coded(t, charmap.Windows1250, text), "1250", text},
		"of the console":      {coded(t, charmap.CodePage850, "Müller"), "cp850", "Müller"},
		"Cyrillic":            {coded(t, charmap.Windows1251, "Ріка Київ"), "CP1251", "Ріка Київ"},
		"Portuguese capitals": {coded(t, charmap.Windows1252, "«IRMû"), "latin1", "«IRMû"},
		"plain, with a page":  {"abc", "windows-1252", "abc"},
		"mark wins":           {"\ufeff" + text, "windows-1252", text},
		"empty":               {"", "", ""},
	} {
		if got, err := read(c.in, c.page); got != c.want || err != nil {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}

// The error for a text that cannot be read has its place and reason.
func TestReaderRefuses(t *testing.T) {
	little := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	wide := coded(t, little, "address\r\nanna@contoso.test\r\n")
	for name, c := range map[string]struct {
		in, page string
		line     int
		want     string
		codePage bool
	}{
		"Windows-1252":         {"a\nAnna M\xfcller", "", 2, `column 7: byte 0xfc is not UTF-8: the text is in a code page, or has parts in different encodings; it reads "Müller" in windows-1252 and "M³ller" in cp850`, true},
		"different encodings":  {"Müller\nM\xfcller\n", "", 2, "different encodings", true},
		"cut in a letter":      {"M\xc3", "", 1, "not UTF-8", true},
		"UTF-16 after text":    {"a,b\r\nc\x00,\x00", "", 2, "a zero byte", false},
		"text after UTF-16":    {wide + "bob@contoso.test\r\n", "", 3, "two programs", false},
		"odd text after it":    {wide + "rob@contoso.test1\r\nx", "", 3, "two programs", false},
		"UTF-16 cut in a half": {wide + "a", "", 3, "cut off", false},
		"UTF-8 said another":   {"Müller", "windows-1252", 0, "leave the code page out", false},
		"UTF-8 further down":   {strings.Repeat("a", 2*blockSize) + "\nMüller", "windows-1252", 2, "different encodings", false},
		"another page":         {"M\x81ller", "iso-8859-1", 1, "another code page", true},
		"unknown page":         {"a", "klingon", 0, "not a known code page", false},
		"a workbook":           {"PK\x03\x04...", "", 0, "Excel workbook", false},
		"an old workbook":      {"\xd0\xcf\x11\xe0...", "", 0, "old Excel workbook", false},
	} {
		_, err := read(c.in, c.page)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", name, err, c.want)
			continue
		}
		var f *Fault
		if errors.As(err, &f) && (f.Line != c.line || f.CodePage != c.codePage) {
			t.Errorf("%s: line %d, code page %v: %v", name, f.Line, f.CodePage, err)
		}
	}
}

// The text does not depend on the sizes of the blocks, and invalid UTF-8 is never returned.
func TestReaderAnyBlocks(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 1))
	parts := []string{"a", "ü", "€", "😀", "\r\n", "\n", "\r", ",", strings.Repeat("xß", 40_000), "\xfc", "\x00", "\ufeff"}
	for range 300 {
		var in string
		for range rng.IntN(12) {
			in += parts[rng.IntN(len(parts))]
		}
		whole, wholeErr := Text([]byte(in), "")
		r, err := NewReader(iotest.OneByteReader(strings.NewReader(in)), "")
		if err != nil {
			continue
		}
		out, err := io.ReadAll(r)
		if (err == nil) != (wholeErr == nil) {
			t.Fatalf("%.60q: %v as a whole, %v byte by byte", in, wholeErr, err)
		}
		want := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.ReplaceAll(whole, "\r\r\n", "\r\n"))
		if err == nil && !strings.Contains(in, "\r\r") && string(out) != want {
			t.Fatalf("%.60q reads %.60q, want %.60q", in, out, want)
		}
		if !strings.HasPrefix(strings.ReplaceAll(in, "\r", "\n"), string(out)) && bytes.ContainsAny(out, "\x00\xfc") {
			t.Fatalf("%.60q was accepted", out)
		}
	}
}

func TestFileAndLine(t *testing.T) {
	name := filepath.Join(t.TempDir(), "page.tmpl")
	for in, want := range map[string]string{"\xff\xfea\x00\r\x00\n\x00": "a\n", "\ufeff<b>\r\n": "<b>\n"} {
		if err := os.WriteFile(name, []byte(in), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := File(name); got != want || err != nil {
			t.Errorf("%q: %q, %v", in, got, err)
		}
	}
	if err := os.WriteFile(name, []byte("\xfc"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := File(name); err == nil || !strings.Contains(err.Error(), name+": line 1") {
		t.Errorf("%v does not name the file", err)
	}
	if _, err := Line([]byte("Gr\xfc\xdfe-1")); err == nil || strings.Contains(err.Error(), "reads") {
		t.Errorf("%v shows a password", err)
	}
	for in, want := range map[string]string{"\ufeffGeheim-1\r\nx": "Geheim-1", " a b ": " a b ", "": "", "\xff\xfeG\x00": "G"} {
		if got, err := Line([]byte(in)); got != want || err != nil {
			t.Errorf("%q: %q, %v", in, got, err)
		}
	}
}

func TestBool(t *testing.T) {
	for word, want := range map[string]bool{"yes": true, "Y": true, "TRUE": true, "$true": true, "1": true, "on": true, "WAHR": true, "\u200eVrai ": true,
		"no": false, "N": false, "False": false, "0": false, "off": false, "FALSCH": false, "Inactive": false} {
		if got, err := Bool(word); got != want || err != nil {
			t.Errorf("%q: %v, %v", word, got, err)
		}
	}
	for _, word := range []string{"", "perhaps", "2", "yesno"} {
		if _, err := Bool(word); err == nil || !strings.Contains(err.Error(), "neither true nor false") {
			t.Errorf("%q: %v", word, err)
		}
	}
}

func TestNumber(t *testing.T) {
	for in, want := range map[string]int64{"0": 0, "30000": 30000, "-5": -5, " 7\u00a0": 7, "007": 7, "09": 9, "30 000": 30000, "30\u00a0000": 30000, "1.000.000": 1_000_000,
		"0x10": 16, "1_000": 1000, "1e3": 1000, "30.0": 30} {
		if got, err := Number(in); got != want || err != nil {
			t.Errorf("%q: %d, %v, want %d", in, got, err, want)
		}
	}
	for in, want := range map[string]string{"30.000": "30000 or the decimal 30.000", "30,000": "30000 or the decimal 30.000", "010": "10, or 8", "": "whole number", "many": "whole number", "1.5": "whole number",
		"99999999999999999999": "too large"} {
		if _, err := Number(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
}

func TestDuration(t *testing.T) {
	for in, want := range map[string]time.Duration{"0": 0, "3s": 3 * time.Second, "1h30m": 90 * time.Minute, "5 min": 5 * time.Minute, "1.5h": 90 * time.Minute, "2 days": 48 * time.Hour,
		"600ms": 600 * time.Millisecond, "24h0m0s": 24 * time.Hour, "-1s": -time.Second, "1µs": time.Microsecond, "1 hour 30 minutes": 90 * time.Minute} {
		if got, err := Duration(in); got != want || err != nil {
			t.Errorf("%q: %v, %v, want %v", in, got, err, want)
		}
	}
	for in, want := range map[string]string{"3": "3s or 3m", "1.5": "no unit", "soon": "not a duration", "": "not a duration", "5M": "not a duration", "s": "not a duration", "99999999999h": "too long", "1,5h": "not a duration"} {
		if _, err := Duration(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
}

func TestDays(t *testing.T) {
	for in, want := range map[string]string{"2024-02-29 10:00": "2024-02-29", "29.2.2024": "2024-02-29", "3/7/2024 12:00:00 AM": "2024-03-07 2024-07-03", "7/7/2024": "2024-07-07",
		"12/31/2024": "2024-12-31", "today": "", "30.2.2024": ""} {
		var got []string
		for _, d := range Days(in) {
			got = append(got, d.Format(time.DateOnly))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}
