package exportfile

import (
	"bytes"
	"cmp"
	"fmt"
	"html/template"
	"os"
	"slices"
	"strings"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/export/wordcheck"
	"parley/internal/text/plain"
)

// Sentence returns a note for people.
func Sentence(n exportformat.Note) string {
	how := "note"
	if n.LeftOut {
		how = "left out"
	}
	if n.Missing {
		how = "MISSING"
	}
	text := fmt.Sprintf("%s: %s (%d in all): %s", how, n.What, n.Count, n.Reason)
	shown := n.Examples[:min(len(n.Examples), 3)]
	if !n.LeftOut && n.What != exportformat.RowMessage { // the operator may have to do something about each
		shown = n.Examples[:min(len(n.Examples), 10)]
	}
	if len(shown) > 0 {
		text += " (such as " + strings.Join(shown, "; ") + ")"
	}
	return text
}

// Sum returns a total for people. A preview has imported nothing yet.
func Sum(t exportformat.Total, isPreview bool) string {
	imported := "imported"
	if isPreview {
		imported = "to be imported"
	}
	return fmt.Sprintf("total: %s %d in the source = %d %s + %d left out",
		t.What, t.Source, t.Imported, imported, t.Skipped)
}

// ContentSums says what has become of the words, code and files of the source, or that they were not compared.
// otherSize is the number of files whose size is not the one that their messages give.
func ContentSums(c *wordcheck.Contents, otherSize int) []string {
	if c == nil {
		return []string{"words and files were NOT compared with the source: the file has no word counts"}
	}
	sum := func(what string, p wordcheck.Presence) string {
		text := fmt.Sprintf("%s: %d in the source = %d present + %d left out",
			what, p.Source, p.Present, p.Skipped)
		if p.Missing > 0 {
			text += fmt.Sprintf(" + %d MISSING", p.Missing)
		}
		return text
	}
	files := sum("file contents", c.Files)
	if otherSize > 0 {
		files += fmt.Sprintf("; %d with ANOTHER SIZE than the message gives, perhaps from a failed download", otherSize)
	}
	return []string{sum("words", c.Words), sum("pieces of code", c.Code), files}
}

// FilesOfOtherSize returns how many files the notes count as having another size than their messages say.
func FilesOfOtherSize(notes []exportformat.Note) (files int) {
	for _, n := range notes {
		if n.Reason == exportformat.WhyOtherSize {
			files += n.Count
		}
	}
	return files
}

// lacksContent reports whether words, code or files of a room are missing for no known reason.
func lacksContent(r exportformat.Comparison) bool {
	return r.Contents != nil && r.Contents.Missing() > 0
}

// missingContent counts them for people.
func missingContent(c *wordcheck.Contents) string {
	return fmt.Sprintf("MISSING: words %d, pieces of code %d, files %d",
		c.Words.Missing, c.Code.Missing, c.Files.Missing)
}

// Brief returns the time of a message in seconds, and its id.
func Brief(m exportformat.Posted) string {
	at, err := time.Parse(time.RFC3339Nano, m.PostedAt)
	if err != nil { // there is none
		return ""
	}
	return fmt.Sprintf("%s #%d", at.Format(time.RFC3339), m.MessageID)
}

// Verdict says how the two sides of a room compare. In a preview, the messages that the pool lacks are no fault.
func Verdict(r exportformat.Comparison, isPreview bool) (text string) {
	switch {
	case isPreview && r.Doubled > 0:
		text = fmt.Sprintf("%d DOUBLED, %d to be imported", r.Doubled, r.Missing)
	case isPreview && r.Missing > 0:
		text = fmt.Sprintf("%d to be imported", r.Missing)
	case r.Doubled > 0:
		text = fmt.Sprintf("%d DOUBLED, %d missing", r.Doubled, r.Missing)
	case r.Missing > 0:
		text = fmt.Sprintf("%d MISSING", r.Missing)
	case lacksContent(r):
		text = missingContent(r.Contents)
	case !r.Equal:
		text = "differs, for known reasons"
	default:
		text = "equal"
	}
	byConverter := r.Found - r.Source.Messages
	if byImport := leftOut(r.Notes) - byConverter; isPreview && r.Missing+r.Doubled > 0 && byImport > 0 {
		text += fmt.Sprintf("; %d left out", byImport)
	}
	if r.Missing+r.Doubled > 0 && lacksContent(r) {
		text += "; in the file " + missingContent(r.Contents)
	}
	if byConverter > 0 {
		text += fmt.Sprintf("; the converter left %d of %d out", byConverter, r.Found)
	}
	return text
}

// differs reports whether the two sides of a room differ by more than the messages that a preview would import.
func differs(r exportformat.Comparison, isPreview bool) bool {
	if isPreview && r.Missing > 0 {
		return r.Doubled > 0 || lacksContent(r) || r.Pool.Messages+r.Missing < r.Source.Messages
	}
	return !r.Equal
}

// WorstFirst returns the rooms that differ before the others.
func WorstFirst(res exportformat.Result) []exportformat.Comparison {
	rank := func(r exportformat.Comparison) int {
		fails := r.Doubled > 0 || r.Missing > 0 && !res.DryRun
		worstFirst := []bool{
			lacksContent(r), fails, differs(r, res.DryRun), r.Missing > 0 && r.Found > r.Source.Messages,
			r.Missing > 0, r.Found > r.Source.Messages, r.Found > 0, true,
		}
		return slices.Index(worstFirst, true)
	}
	byRank := func(a, b exportformat.Comparison) int { return cmp.Compare(rank(a), rank(b)) }
	return slices.SortedStableFunc(slices.Values(res.Rooms), byRank)
}

// Total sums the comparison of all rooms up. The source also has the messages that were left out with their rooms.
func Total(res exportformat.Result) string {
	equal, found, source, pool := 0, leftOut(res.Notes), 0, 0
	newMessages, roomsWithNew := 0, 0
	for _, r := range res.Rooms {
		if r.Equal {
			equal++
		}
		if r.Missing > 0 {
			newMessages += r.Missing
			roomsWithNew++
		}
		found, source, pool = found+r.Found-leftOut(r.Notes), source+r.Source.Messages, pool+r.Pool.Messages
	}
	if res.DryRun && newMessages > 0 {
		return fmt.Sprintf("%s to be imported, into %d of %s; the source has %d messages, the file %d, and %d of "+
			"these are in the pool already", plain.Count(newMessages, "message"), roomsWithNew,
			plain.Count(len(res.Rooms), "room"), found, source, pool)
	}
	return fmt.Sprintf("%d of %d rooms are equal; the source has %d messages, the file %d, and %d of these were read back from the pool", equal, len(res.Rooms), found, source, pool)
}

func leftOut(notes []exportformat.Note) (messages int) {
	for _, n := range notes {
		if n.LeftOut && n.What == exportformat.RowMessage {
			messages += n.Count
		}
	}
	return messages
}

// page is the template of Report.
var page = template.Must(template.New("report").Funcs(template.FuncMap{
	"verdict": Verdict, "total": Total, "sentence": Sentence, "contents": ContentSums, "otherSize": FilesOfOtherSize,
	"differs": differs,
}).Parse(`<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>{{.What}} of {{.File}}</title>
<style>body{font-family:sans-serif}table{border-collapse:collapse}th,td{border:1px solid #999;padding:.2em .5em;text-align:left;vertical-align:top}
code{display:block;width:32ch;overflow-wrap:anywhere}.differs{background:#fdd}</style></head>
<body><h1>{{.What}} of {{.File}}</h1><p>{{.At}}</p>
{{if .Error}}<p>Failed: {{.Error}}</p>{{else if .DryRun}}<p>Only checked and compared; nothing was changed.</p>{{else}}<p>Done.</p>{{end}}
{{if .Rooms}}<p>{{total .Result}}.</p>{{end}}
{{if and .Rooms .ConvertedFrom}}<p>{{range contents .Contents (otherSize .Notes)}}{{.}}<br>{{end}}</p>{{end}}
<table><tr><th>Kind</th><th>Rows</th></tr>
{{range $kind := .Kinds}}{{with index $.Counts $kind}}<tr><td>{{$kind}}</td><td>{{.}}</td></tr>
{{end}}{{end}}</table>
{{with .Totals}}<h2>Totals</h2>
<table><tr><th>What</th><th>In the source</th>
{{- "" -}}<th>{{if $.DryRun}}To be imported{{else}}Imported{{end}}</th><th>Left out</th></tr>
{{range .}}<tr><td>{{.What}}</td><td>{{.Source}}</td><td>{{.Imported}}</td><td>{{.Skipped}}</td></tr>
{{end}}</table>{{end}}
{{with .Notes}}<h2>Left out or changed</h2>
<table><tr><th>What</th><th>Count</th><th>Left out</th><th>Reason</th><th>Examples</th></tr>
{{range .}}<tr><td>{{.What}}</td><td>{{.Count}}</td>
{{- "" -}}<td>{{if .Missing}}MISSING{{else if .LeftOut}}yes{{else}}no{{end}}</td><td>{{.Reason}}</td>{{"" -}}
<td>{{range .Examples}}{{.}}<br>{{end}}</td></tr>
{{end}}</table>{{end}}
{{with .Rooms}}<h2>Rooms</h2>
<table><tr><th rowspan="2">Room</th><th rowspan="2">Result</th><th colspan="4">Source</th><th colspan="4">Pool</th></tr>
<tr>{{range 2}}<th>Messages</th><th>First</th><th>Last</th><th>SHA-256</th>{{end}}</tr>
{{range .}}<tr{{if differs . $.DryRun}} class="differs"{{end}}><td>{{.Name}}<br><small>{{.Room}}</small></td>
{{- "" -}}<td>{{verdict . $.DryRun}}{{with .Contents}}{{range contents . 0}}<br>{{.}}{{end}}{{end}}
{{- range .Notes}}<br>{{sentence .}}{{end}}</td>{{"" -}}
{{template "side" .Source}}{{template "side" .Pool}}</tr>
{{end}}</table>{{end}}</body></html>
{{define "side"}}<td>{{.Messages}}</td>{{template "posted" .First}}{{template "posted" .Last}}<td><code>{{.SHA256}}</code></td>{{end -}}
{{define "posted"}}<td>{{if .PostedAt}}{{.PostedAt}}<br>#{{.MessageID}} by {{.Author}}{{end}}</td>{{end -}}
`))

// CheckReport fails unless Report will be able to write a file. It creates the file if there is none.
func CheckReport(name string) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return f.Close()
}

// Report writes a page that says what an export or import did, or why it failed.
func Report(name, what, of string, now time.Time, res exportformat.Result, failed error) error {
	res.Rooms = WorstFirst(res)
	data := struct {
		exportformat.Result
		What, File, At, Error string
		Kinds                 []string
	}{Result: res, What: what, File: of, At: now.UTC().Format(time.RFC3339), Kinds: exportformat.Kinds()}
	if failed != nil {
		data.Error = failed.Error()
	}
	var b bytes.Buffer
	if err := page.Execute(&b, data); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	if err := os.WriteFile(name, b.Bytes(), 0o644); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}
