// Package filetext reads the words of a file, for search and supervision.
package filetext

import (
	"io"

	"parley/internal/text/userinput"
)

// Version is recorded with each text. Raise it when a file of a release would now give another text.
const Version = 1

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

// Read returns the text of a file. Without a PDFReader, PDF is another type.
func Read(content io.ReaderAt, size int64, extension string, pdf PDFReader) Result {
	data, err := io.ReadAll(io.NewSectionReader(content, 0, min(size, MaxText)))
	if err != nil {
		return Result{Outcome: Failed}
	}
	text, err := userinput.Text(data, "")
	if err != nil || size > MaxText || len(text) > MaxText {
		return Result{Outcome: OtherType}
	}
	return Result{Outcome: Complete, Text: text}
}
