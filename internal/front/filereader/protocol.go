package filereader

import (
	"strings"
	"unicode/utf8"

	"parley/internal/text/filetext"
)

// A child gets a task as its one argument, in JSON, and the file as its standard input. On its standard output it
// writes readyLine, then a line with the outcome, and then the text.
type task struct {
	Extension string
	Niceness  int
	WithPDF   bool
	CacheDir  string
	Limits    limits
}

// readyLine says that the child is confined. From here on, a failure is the fault of the file.
const readyLine = "ready\n"

// needsPDF is the answer of a child without the PDF library that has met a PDF file, such as an attachment. It cannot
// load the library any more, so another child has to start again.
const needsPDF filetext.Outcome = "needs_pdf"

// maxOutput leaves room for the two lines before the text.
const maxOutput = filetext.MaxText + 64

// parseAnswer checks what follows readyLine. A file may have taken control of the child, so nothing is trusted.
func parseAnswer(answer string, job task) (result filetext.Result, valid bool) {
	outcome, text, found := strings.Cut(answer, "\n")
	result = filetext.Result{Outcome: filetext.Outcome(outcome), Text: text}
	switch result.Outcome {
	case filetext.Complete, filetext.Partial:
		valid = len(text) <= filetext.MaxText && utf8.ValidString(text)
	case filetext.Scan, filetext.Password, filetext.OtherType, filetext.Failed:
		valid = text == ""
	case needsPDF:
		valid = text == "" && !job.WithPDF
	}
	return result, found && valid
}
