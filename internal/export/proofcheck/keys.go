package proofcheck

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/text/encoding"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"parley/internal/export/verdict"
	"parley/internal/text/rtf"
)

// MaxTextFile is more than the size of any file with a key or a checkpoint. Callers need to read only one byte more.
const MaxTextFile = 1 << 20

var (
	lineEnd = regexp.MustCompile(`[ \t]*(\r*\n|\r)`)
	// mangledDash matches what code pages make of the dash before a signature, as in a redirection in PowerShell.
	mangledDash = regexp.MustCompile(`(?m)^([^[:ascii:]]|\?){1,3} `)
	keyID       = regexp.MustCompile(`\+[0-9a-f]{8}\+`)
)

// Text returns a key, a checkpoint or a witness's request as it was before an editor or a shell saved it. Hashes and
// signatures protect all three, so a wrong guess cannot make one valid.
func Text(file []byte) (string, error) {
	if len(file) > MaxTextFile {
		return "", errors.New("it is too large for a key or a checkpoint")
	}
	decoded, err := encodingOf(file).NewDecoder().Bytes(file)
	if err != nil {
		return "", err
	}
	text := strings.ReplaceAll(string(decoded), "\ufeff", "")
	if strings.HasPrefix(text, `{\rtf`) { // the default of TextEdit and WordPad
		text = rtf.Shown(text)
	}
	text = lineEnd.ReplaceAllString(strings.TrimFunc(text, isBlank), "\n")
	text = mangledDash.ReplaceAllString(text, "— ")
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return "", errors.New("it is not a text in UTF-8 or UTF-16")
	}
	return text + "\n", nil
}

// encodingOf goes by the byte order mark, or by the zero bytes that UTF-16 has next to ASCII letters.
func encodingOf(file []byte) encoding.Encoding {
	switch {
	case len(file) < 2:
	case bytes.HasPrefix(file, []byte("\xff\xfe\x00\x00")):
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case bytes.HasPrefix(file, []byte("\xff\xfe")), file[1] == 0:
		return utf.UTF16(utf.LittleEndian, utf.UseBOM)
	case bytes.HasPrefix(file, []byte("\xfe\xff")), file[0] == 0:
		return utf.UTF16(utf.BigEndian, utf.UseBOM)
	}
	return encoding.Nop
}

func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

// KeyText returns the text of a key file without the line breaks and quotation marks that a mail or a shell adds.
// It does not search a longer text for a key, or else a file of a proof could vouch for that proof.
func KeyText(text string) string {
	return strings.Trim(strings.Join(strings.FieldsFunc(text, isBlank), ""), `"'“”`)
}

// Key is the public key of a pool.
type Key struct {
	Verifier    note.Verifier
	Fingerprint string
}

// ParseKey reads a file with a pool's public key. An error says what the file is instead, and never quotes it.
func ParseKey(file []byte) (*Key, error) {
	if bytes.HasPrefix(file, []byte(localHeader)) {
		return nil, keyIsZip
	}
	text, err := Text(file)
	if err != nil {
		return nil, keyIsOtherFile
	}
	bare := KeyText(text)
	key, err := note.NewVerifier(bare)
	ids := len(keyID.FindAllString(bare, 2))
	switch {
	case err == nil:
		return &Key{key, verdict.Fingerprint(bare)}, nil
	case bare == "":
		return nil, keyIsEmpty
	case strings.Contains(text, "PRIVATE+KEY+") || strings.Contains(text, "PRIVATE KEY-----"):
		return nil, keyIsPrivate
	case strings.Contains(text, "\n\n— "):
		return nil, keyIsCheckpoint
	case ids == 0 || strings.ContainsAny(bare[:1], "<{"):
		return nil, keyIsOtherFile
	case ids > 1:
		return nil, keyIsSeveral
	}
	return nil, keyIsDamaged
}
