package filetext

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"path"
	"regexp"
	"strings"
)

// The limits of one file, together with all files inside it.
const (
	maxUnpacked = 128 << 20 // bytes that are unpacked, decoded or loaded
	maxParts    = 20_000    // entries of ZIP archives, and parts of mails
	maxNesting  = 16        // files in files, and parts in parts of a mail
)

var errLimit = errors.New("the file exceeds a limit")

// An allowance is what remains of the limits.
type allowance struct{ bytes, parts int64 }

// A meter charges what is read through it to a number of bytes.
type meter struct {
	source    io.Reader
	remaining *int64
}

func (m meter) Read(p []byte) (int, error) {
	if *m.remaining <= 0 {
		return 0, errLimit
	}
	n, err := m.source.Read(p[:min(int64(len(p)), *m.remaining)])
	*m.remaining -= int64(n)
	return n, err
}

// A reading collects the text of one file, and what was left out of it.
type reading struct {
	pdf       PDFReader
	allowance *allowance
	nesting   int

	text     text
	labels   []string // words from outside the running text, which follow it in the result
	labelled map[string]bool
	labelLen int     // bytes of all labels
	pictures bool    // whether the file has any
	missed   Outcome // why the first unread part was not read
}

// miss notes that a part of the file, or all of it, was not read.
func (r *reading) miss(why Outcome) { r.missed = cmp.Or(r.missed, why) }

// label adds words from outside the running text, such as a sheet's name or a link's target. Each label appears once.
func (r *reading) label(words string) {
	words = strings.TrimSpace(words)
	if words == "" || r.labelled[words] {
		return
	}
	if r.labelLen > r.text.limit {
		r.miss(Failed)
		return
	}
	if r.labelled == nil {
		r.labelled = map[string]bool{}
	}
	r.labelled[words] = true
	r.labels = append(r.labels, words)
	r.labelLen += len(words)
}

// labelSpelling adds another spelling of words that are in the running text.
func (r *reading) labelSpelling(words string) { r.label(string(otherSpelling) + words) }

var twoLetters = regexp.MustCompile(`\pL\pL`)

// labelIfWords adds a label from a format, most of which have only bullets and punctuation.
func (r *reading) labelIfWords(format string) {
	if twoLetters.MatchString(format) {
		r.label(format)
	}
}

// labelQuoted adds the texts in quotation marks in a formula or a field.
func (r *reading) labelQuoted(formula string) {
	quoted := false
	for piece := range strings.SplitSeq(formula, `"`) {
		if quoted {
			r.label(piece)
		}
		quoted = !quoted
	}
}

// result ends the reading. Pictures beside a text do not count as unread, or no letter with a logo would be read.
func (r *reading) result() Result {
	if len(r.text.bytes) == 0 && !r.text.full && r.pictures {
		r.miss(Scan)
	}
	if len(r.text.bytes) == 0 && r.missed != "" {
		return Result{Outcome: r.missed}
	}
	for _, label := range r.labels {
		r.text.line(label)
	}
	if r.missed != "" || r.text.full {
		return Result{Outcome: Partial, Text: string(r.text.bytes)}
	}
	return Result{Outcome: Complete, Text: string(r.text.bytes)}
}

// include adds the result of a file inside this one.
func (r *reading) include(inner Result) {
	r.text.line(strings.ReplaceAll(inner.Text, "\n\n", string(otherSpelling)))
	switch inner.Outcome {
	case Complete:
	case Scan, Password, OtherType:
		r.miss(inner.Outcome)
	default:
		r.miss(Failed)
	}
}

// embedded reads an attachment or an embedded object.
func (r *reading) embedded(content []byte, name string) Result {
	if r.nesting >= maxNesting || r.text.full {
		return Result{Outcome: Failed}
	}
	inner := &reading{pdf: r.pdf, allowance: r.allowance, nesting: r.nesting + 1}
	inner.text.limit = r.text.room()
	inner.file(io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content))), extensionOf(name))
	return inner.result()
}

func extensionOf(name string) string { return strings.ToLower(strings.TrimPrefix(path.Ext(name), ".")) }

// load returns as much of a source of the given size as the limit and the allowance permit, and whether that is all.
func (r *reading) load(source io.Reader, size, limit int64) (content []byte, whole bool) {
	content = make([]byte, max(0, min(size, limit, r.allowance.bytes)))
	r.allowance.bytes -= int64(len(content))
	n, _ := io.ReadFull(source, content) // an error makes it short
	if int64(n) != size {
		r.miss(Failed)
	}
	return content[:n], int64(n) == size
}

// takePart reports whether another part of an archive or a mail may be read.
func (r *reading) takePart() bool {
	r.allowance.parts--
	if r.allowance.parts < 0 || r.text.full {
		r.miss(Failed)
		return false
	}
	return true
}
