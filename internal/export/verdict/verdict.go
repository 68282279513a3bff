// Package verdict has the answer to "can I rely on this proof?", which is the same for every kind of proof. The
// verifier, the covers, the commands and the console all print it. The method Verdict of proof.Report makes it.
//
// The pool signs new covers, so any sentence can be improved, except for those in oldwords.go.
package verdict

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
)

// Result says how far a proof can be relied on.
type Result string

// The results.
const (
	Proven       Result = "proven"
	ProvenInPart Result = "proven in part"
	NotProven    Result = "not proven"
)

// Title returns the result with a capital letter.
func (r Result) Title() string {
	switch r {
	case Proven:
		return "Proven"
	case ProvenInPart:
		return "Proven in part"
	default:
		return "Not proven"
	}
}

// ProofKind says what a proof is of.
type ProofKind string

// The kinds of proof.
const (
	Archive        ProofKind = "archive"
	Bucket         ProofKind = "bucket" // a copy of a folder in WORM storage, with a proof for each batch
	Export         ProofKind = "export" // with all events of its period
	SelectedExport ProofKind = "selected_export"
	Barrier        ProofKind = "barrier"
	Supervision    ProofKind = "supervision"
)

// ProofKinds lists all kinds of proof.
func ProofKinds() []ProofKind {
	return []ProofKind{Archive, Bucket, Export, SelectedExport, Barrier, Supervision}
}

// Verdict is what a check has found. Its strings are plain text, and all but Summary can quote the proof.
type Verdict struct {
	Result  Result    `json:"result" doc:"proven, proven in part or not proven"`
	Proof   ProofKind `json:"proof,omitempty" doc:"the kind of proof"`
	Summary string    `json:"summary" doc:"at most 60 words, which begin with the result"`

	Key string `json:"key,omitempty" doc:"the name and id of the key that signed"`
	// Fingerprint is set by whoever has the text of the key.
	Fingerprint string `json:"fingerprint,omitempty" doc:"of the key that the proof was checked with"`

	Findings  []string `json:"findings,omitempty" doc:"why it is not proven"`
	Selection []string `json:"selection,omitempty" doc:"what the proof covers"`
	Gaps      []Gap    `json:"gaps,omitempty" doc:"what is or may be missing"`
	Vouched   []string `json:"rests_on_signature,omitempty" doc:"what only the pool's signature says"`
	Details   []string `json:"details,omitempty"`
}

// The headings of the lists of a verdict.
const (
	FindingsTitle  = "What is wrong"
	SelectionTitle = "What it covers"
	GapsTitle      = "Gaps"
	VouchedTitle   = "What rests on the server's word alone"
	DetailsTitle   = "Details"
)

// Has reports whether the verdict has a gap of a kind.
func (v *Verdict) Has(kind GapKind) bool {
	return slices.ContainsFunc(v.Gaps, func(g Gap) bool { return g.Kind == kind })
}

// GapTexts returns the sentences of each gap.
func (v *Verdict) GapTexts() (texts []string) {
	for _, gap := range v.Gaps {
		texts = append(texts, gap.Text)
	}
	return texts
}

// PartialLines says why the result is only ProvenInPart, in the words that programs read from parley-verify.
func (v *Verdict) PartialLines() (lines []string) {
	for _, gap := range v.Gaps {
		if gap.Partial {
			lines = append(lines, gap.Line)
		}
	}
	return lines
}

// Text returns the verdict for a terminal.
func (v *Verdict) Text(withDetails bool) string {
	var out strings.Builder
	out.WriteString(wrap("", "", v.Summary))
	if v.Fingerprint != "" {
		out.WriteString(wrap("", "", "Key fingerprint: "+v.Fingerprint))
	}
	list := func(title string, items []string) {
		if len(items) > 0 {
			out.WriteString("\n" + title + ":\n")
		}
		for _, item := range items {
			out.WriteString(wrap("  - ", "    ", item))
		}
	}
	list(FindingsTitle, v.Findings)
	list(GapsTitle, v.GapTexts())
	list(SelectionTitle, v.Selection)
	if withDetails {
		list(VouchedTitle, v.Vouched)
		list(DetailsTitle, v.Details)
	}
	return out.String()
}

func wrap(firstIndent, indent, text string) string {
	const width = 80
	var lines []string
	for word := range strings.FieldsSeq(plain.Line(text)) {
		switch last := len(lines) - 1; {
		case last < 0:
			lines = append(lines, firstIndent+word)
		case len(lines[last])+len(word) >= width:
			lines = append(lines, indent+word)
		default:
			lines[last] += " " + word
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// Fingerprint returns 128 bits of the hash of a public key, in four groups, or "" if the text is no such key. The
// first group is the key's id, which alone is too short: a forger can make another key with the same id.
func Fingerprint(publicKey string) string {
	name, rest, _ := strings.Cut(strings.TrimSpace(publicKey), "+")
	_, encoded, _ := strings.Cut(rest, "+")
	key, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(key) == 0 || name == "PRIVATE" {
		return ""
	}
	sum := sha256.Sum256(append([]byte(name+"\n"), key...))
	return fmt.Sprintf("%x %x %x %x", sum[:4], sum[4:8], sum[8:12], sum[12:16])
}

// Moment returns a time as verdicts write it.
func Moment(t event.Time) string { return t.UTC().Format("2 Jan 2006, 15:04:05 UTC") }
