// Package filetext reads the words of a file, for search and supervision: text, CSV, HTML, RTF, mail, Office Open XML
// and OpenDocument, and PDF with the caller's help. It also reads what a file contains without showing it, such as
// comments and tracked deletions. Whatever it cannot read is reflected in the outcome.
//
// The same file always gives the same result, and its limits bound the time and memory of any input.
package filetext

import (
	"io"
	"strings"
)

// Version is recorded with each text. Raise it when a file of a release would now give another text.
const Version = 2

// MaxText is the length of the longest text, in bytes.
const MaxText = 1 << 20

// An Outcome says how much of a file was read. The values are those of event.FileOutcome.
type Outcome string

// The outcomes.
const (
	Complete  Outcome = "read"
	Partial   Outcome = "partly_read" // the text is too long, or a part of the file is unreadable
	Scan      Outcome = "scan"        // pictures without text
	Password  Outcome = "password"
	OtherType Outcome = "other_type"
	Failed    Outcome = "failed" // the file is damaged, or reached a limit before its first word
)

// A Result is what was read of a file. Only Complete and Partial come with a text.
type Result struct {
	Outcome Outcome
	Text    string
}

// A PDFReader reads at most maxText bytes of the text of a PDF file. Read normalises that text.
type PDFReader func(content []byte, maxText int) Result

// Read returns the text of a file. The content decides its type, and the extension of its name only breaks ties.
// Without a PDFReader, PDF is another type.
//
// The text is valid UTF-8. A line feed ends a paragraph or a row, and a tab separates the cells of a spreadsheet. An
// empty line precedes another spelling or version of words, such as a paragraph before its tracked changes.
func Read(content io.ReaderAt, size int64, extension string, pdf PDFReader) Result {
	r := &reading{pdf: pdf, allowance: &allowance{bytes: maxUnpacked, parts: maxParts}, text: text{limit: MaxText}}
	r.file(io.NewSectionReader(content, 0, size), strings.ToLower(strings.TrimPrefix(extension, ".")))
	return r.result()
}
