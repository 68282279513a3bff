package mrkdwn

import (
	"slices"
	"strings"
	"unicode"
)

// kind says how a run is written.
type kind uint8

const (
	plain     kind = iota // text that is shown as it is
	verbatim              // text in parley's markup
	slackText             // text in which Slack's *bold*, _italics_ and ~struck~ count
	code                  // code in a line
	link                  // the address of a web page
	labelled              // [label](address)
	mention               // of a user
	opener                // the mark that begins a style
	closer                // the mark that ends it
	codeBlock             // code in lines of its own
	finished              // lines that were written before
)

// style is a set of styles.
type style uint8

const (
	struck style = 1 << iota
	bold
	italic
)

// run is a part of a message with one kind and style.
type run struct {
	text       string
	kind       kind
	style      style
	slackLabel bool // of a labelled link: Slack's marks count in its label
	useJoiners bool // of a mark: it needs word joiners to be found
	markdown   bool // of slackText: parley's markup counts too
}

var lineBreak = run{text: "\n"}

// styled adds a style to runs.
func styled(runs []run, s style) []run {
	for i := range runs {
		runs[i].style |= s
	}
	return runs
}

func textOf(runs []run) string {
	if len(runs) == 1 {
		return runs[0].text
	}
	var out strings.Builder
	for _, r := range runs {
		out.WriteString(r.text)
	}
	return out.String()
}

func blank(runs []run) bool {
	return !slices.ContainsFunc(runs, func(r run) bool { return strings.TrimSpace(r.text) != "" })
}

// joinRuns puts a separator between the parts that are not blank.
func joinRuns(separator string, parts ...[]run) (runs []run) {
	for _, part := range parts {
		if blank(part) {
			continue
		}
		if len(runs) > 0 {
			runs = append(runs, run{text: separator})
		}
		runs = append(runs, part...)
	}
	return runs
}

// asRun returns written lines as a run.
func asRun(lines []string) []run {
	if len(lines) == 0 {
		return nil
	}
	return []run{{kind: finished, text: strings.Join(lines, "\n")}}
}

// write returns the lines for runs. A block of code is one item of the result, with all its lines.
func write(runs []run) (lines []string) {
	var line []run
	afterBlock := false           // the line has begun at the end of a block
	inList := dashListLines(runs) // from the current line on
	for _, r := range runs {
		if r.kind == codeBlock || r.kind == finished {
			quote := r.kind == codeBlock && strings.TrimSpace(textOf(line)) == ">"
			if !blank(line) && !quote {
				lines = append(lines, strings.TrimRight(writeLine(line, inList[0]), " "))
			}
			lines = append(lines, writeBlock(r, quote))
			line, afterBlock, inList = nil, true, inList[2:]
			continue
		}
		for more := true; more; {
			part := r
			part.text, r.text, more = strings.Cut(r.text, "\n")
			if afterBlock && len(line) == 0 && part.kind != code {
				part.text = strings.TrimLeft(part.text, " ")
			}
			if part.text != "" {
				line = append(line, part)
			}
			if more && (!afterBlock || !blank(line)) {
				lines = append(lines, writeLine(line, inList[0]))
			}
			if more {
				line, afterBlock, inList = nil, false, inList[1:]
			}
		}
	}
	if len(line) > 0 || len(lines) > 0 && !afterBlock {
		lines = append(lines, writeLine(line, inList[0]))
	}
	return lines
}

// writeTrimmed is write without empty lines at both ends.
func writeTrimmed(runs []run) []string {
	lines := write(runs)
	empty := func(line string) bool { return strings.TrimFunc(line, unicode.IsSpace) == "" }
	for len(lines) > 0 && empty(lines[0]) {
		lines = lines[1:]
	}
	for len(lines) > 0 && empty(lines[len(lines)-1]) {
		lines = lines[:len(lines)-1]
	}
	return lines
}

// writeBlock returns a block. The fences get lines of their own, or the first word would be taken for a language.
func writeBlock(r run, quote bool) string {
	if r.kind == finished {
		return r.text
	}
	content := strings.TrimSuffix(r.text, "\n")
	if quote && strings.Count(content, "\n") == strings.Count(content, "\n> ") {
		content = strings.ReplaceAll(content, "\n> ", "\n")
	}
	fence := strings.Repeat("`", max(3, longestBackticks(content)+1))
	text := fence + "\n" + content + "\n" + fence
	if quote {
		return indented(text, "> ", "> ")
	}
	return text
}

// CodeBlock returns a block of code.
func CodeBlock(content string) string { return writeBlock(run{kind: codeBlock, text: content}, false) }

// indented puts one prefix before the first line of a text, and another before the others.
func indented(text, first, others string) string {
	return first + strings.ReplaceAll(text, "\n", "\n"+others)
}

// maxMargins bounds the bytes that the quotations and lists of a message put before lines, since every level repeats
// its margin in every line.
const maxMargins = 32 << 10

// indentedWithinLimit is indented, but leaves the text as it is if the margins would exceed maxMargins.
func (r *reader) indentedWithinLimit(text, first, others string) string {
	size := len(first) + strings.Count(text, "\n")*len(others)
	if r.margins+size > maxMargins {
		return text
	}
	r.margins += size
	return indented(text, first, others)
}

// quoted returns lines as a quotation, which cannot begin with an empty line.
func (r *reader) quoted(runs []run) []run {
	lines := writeTrimmed(runs)
	if len(lines) == 0 {
		return nil
	}
	return asRun([]string{r.indentedWithinLimit(strings.Join(lines, "\n"), "> ", "> ")})
}

// inlineCode returns code between backticks. Blanks keep a backtick at its edge apart, and are not shown.
func inlineCode(content string) string {
	ticks := strings.Repeat("`", longestBackticks(content)+1)
	if inner := strings.Trim(content, " "); strings.HasPrefix(inner, "`") || strings.HasSuffix(inner, "`") {
		content = " " + content + " "
	}
	return ticks + content + ticks
}

func longestBackticks(text string) (longest int) {
	n := 0
	for i := range len(text) {
		n++
		if text[i] != '`' {
			n = 0
		}
		longest = max(longest, n)
	}
	return longest
}
