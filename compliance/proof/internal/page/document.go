package page

import "parley/internal/export/verdict"

// Document is a report on one page, in the style of the page of a case. All its strings are plain text.
type Document struct {
	Format, Kind, Title string
	Summary             []string
	Figures             []Figure
	Sections            []Section

	Text string // a report that keeps its lines

	// Only in Format4.
	Verdict *verdict.Verdict
	Needs07 bool // its events need the verifier of version 0.7
}

// Figure is a number at the top of a Document.
type Figure struct {
	Name  string
	Value int
}

// Section is a list under a heading.
type Section struct {
	Title string
	Lines []string
	// IsProse says that the lines explain the report, and list nothing that follows from its events.
	IsProse bool
}

// HTML returns the page of a report of an old format.
func (d *Document) HTML() []byte {
	s := newSheet(d.Format, d.Title)
	s.line(`<header><p class="over">%s</p><h1>%s</h1>`, d.Kind, d.Title)
	for _, sentence := range d.Summary {
		s.line(`<p>%s</p>`, sentence)
	}
	s.WriteString(`</header><main>`)
	if d.Verdict != nil {
		writeVerdict(s, d.Verdict)
		writeList(s, oldSelectionTitle, d.Verdict.Selection)
	}
	s.line(`<ul class="figures">`)
	for _, figure := range d.Figures {
		s.line(`<li><b>%s</b> %s</li>`, number(figure.Value), figure.Name)
	}
	s.line(`</ul>`)
	for _, section := range d.Sections {
		writeList(s, section.Title, section.Lines)
	}
	if d.Text != "" {
		s.line(`<h2>The report</h2><pre><code>%s</code></pre>`, escape(d.Text, true))
	}
	if d.Verdict != nil {
		writeCheck(s, d.Needs07, d.Verdict)
	}
	s.line(`</main>`)
	return s.end()
}
