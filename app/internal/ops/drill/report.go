package drill

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the page
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/doctor"
	"parley/app/internal/pki"
	"parley/log/event"
)

// Report is the result of a run of drills.
type Report struct {
	Pool    string    `json:"pool"` // domain
	Sandbox bool      `json:"sandbox"`
	Copy    bool      `json:"copy,omitempty"` // the sandbox was restored from a backup
	Nodes   int       `json:"nodes"`
	Clients int       `json:"clients"`
	Version string    `json:"version"`
	Machine string    `json:"machine"` // on which the clients ran
	Began   time.Time `json:"began"`
	Ended   time.Time `json:"ended"`
	Passed  bool      `json:"passed"`
	Drills  []Summary `json:"drills"`
	Runs    []Result  `json:"runs"`

	Browsers  int       `json:"browsers"` // among the clients
	Objective Objective `json:"objective"`
	Operator  Operator  `json:"operator"`
	Hosts     []Host    `json:"hosts"`
	LeftOut   []string  `json:"left_out,omitempty"` // why drills that were asked for did not run
	// What `parley doctor` finds before the first drill and after the last one. It does not decide whether they pass.
	DoctorBefore []doctor.Finding `json:"doctor_before"`
	DoctorAfter  []doctor.Finding `json:"doctor_after"`
}

// Objective is what a run must achieve to pass.
type Objective struct {
	MaxGap     float64  `json:"max_gap_ms,omitempty"` // 0: no limit
	Conditions []string `json:"conditions"`           // all of it, for people
}

// Operator says who ran the drills.
type Operator struct {
	Name    string          `json:"name"`    // as given
	Account string          `json:"account"` // of the process
	Host    string          `json:"host"`    // on which it and the clients ran
	Admin   event.Principal `json:"admin"`   // as whom the pool knows it
}

// Summary has the figures of all runs of a drill.
type Summary struct {
	Drill  string `json:"drill"`
	Does   string `json:"does"`
	Runs   int    `json:"runs"`
	Failed int    `json:"failed"`
	Posts  int    `json:"posts"`
	// Gaps are the longest times of each run that somebody waited until a message was accepted, in milliseconds.
	GapP50    float64 `json:"longest_gap_p50_ms"`
	GapP99    float64 `json:"longest_gap_p99_ms"`
	GapMax    float64 `json:"longest_gap_max_ms"`
	Lost      int     `json:"lost"`
	Doubled   int     `json:"doubled"`
	Uncounted int     `json:"uncounted,omitempty"` // runs whose messages could not be compared with the log
}

// Result is one run of a drill.
type Result struct {
	Drill    string    `json:"drill"`
	Began    time.Time `json:"began"`
	Steps    []Step    `json:"steps"`
	Before   Mark      `json:"before"`
	After    Mark      `json:"after"` // the same on all nodes
	Posts    int       `json:"posts"` // accepted
	Repeated int       `json:"repeated"`
	Wait     float64   `json:"wait_p50_ms"`          // until a message was accepted
	Gap      float64   `json:"longest_gap_ms"`       // the longest such time
	Silence  float64   `json:"nobody_could_post_ms"` // the longest time in which a message waited and none was accepted
	Lost     []string  `json:"lost"`
	// Unreached are those of the lost messages that were only on the disks of a lost site.
	Unreached []string       `json:"unreached,omitempty"`
	Doubled   []string       `json:"doubled"`
	Verified  []event.NodeID `json:"verified"` // nodes whose log was verified
	Problems  []string       `json:"problems"`

	Counted bool `json:"counted"` // the messages were compared with the log; otherwise Lost and Doubled tell nothing
	// Restored is the time from the beginning of the failure until the pool was seen to be able to lose a node again; 0: it was not.
	Restored     float64 `json:"could_lose_a_node_again_ms,omitempty"`
	VisitsBefore []Visit `json:"visits_before"`
	VisitsAfter  []Visit `json:"visits_after"`
}

// Step is something that happened.
type Step struct {
	After time.Duration `json:"after_ns"` // the beginning of the run
	Node  event.NodeID  `json:"node,omitempty"`
	What  string        `json:"what"`
}

func (s Step) String() string {
	return fmt.Sprintf("%6.2f s  %s", s.After.Seconds(), strings.TrimSpace(string(s.Node)+" "+s.What))
}

// Mark is an event with the hashes after it.
type Mark struct {
	Offset event.Offset `json:"offset"`
	Chain  string       `json:"chain"`
	State  string       `json:"state"`
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// Gaps returns the median, the p99 and the worst of the longest gaps for people, with a dash for what too few runs cannot tell.
func (s Summary) Gaps() []string {
	out := []string{"-", "-", "-"}
	for i, g := range []struct {
		ms   float64
		runs int
	}{{s.GapP50, 3}, {s.GapP99, 100}, {s.GapMax, 1}} {
		if s.Runs-s.Uncounted >= g.runs {
			out[i] = fmt.Sprintf("%.0fms", g.ms)
		}
	}
	return out
}

// Count returns a number of lost or doubled messages for people. It is not known if a run was not counted.
func (s Summary) Count(n int) string {
	if s.Uncounted > 0 {
		return "?"
	}
	return fmt.Sprint(n)
}

//go:embed report.html
var page string

var pageTemplate = template.Must(template.New("report").Funcs(template.FuncMap{
	"ms":    func(v float64) string { return fmt.Sprintf("%.0f ms", v) },
	"when":  func(t time.Time) string { return t.Format("2006-01-02 15:04:05 MST") },
	"short": func(s string) string { return s[:min(16, len(s))] },
}).Parse(page))

// Statement is the first line of the signed note of a report. Checkpoints, which the same key signs, begin otherwise.
const Statement = "parley drill report"

// Write writes the report as BASE.html and BASE.json, and signs the hashes of both in BASE.sig (a C2SP signed note).
func (r *Report) Write(base string, by pki.SigningKey) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	var html bytes.Buffer
	if err := pageTemplate.Execute(&html, r); err != nil {
		return err
	}
	text := Statement + "\n" + r.Pool + "\n"
	for _, f := range []struct {
		name string
		data []byte
	}{{base + ".html", html.Bytes()}, {base + ".json", append(data, '\n')}} {
		if err := os.WriteFile(f.name, f.data, 0o644); err != nil { //nolint:gosec // a report is for others
			return err
		}
		text += fmt.Sprintf("%x  %s\n", sha256.Sum256(f.data), filepath.Base(f.name))
	}
	signed, err := note.Sign(&note.Note{Text: text}, by)
	if err != nil {
		return fmt.Errorf("sign the report: %w", err)
	}
	return os.WriteFile(base+".sig", signed, 0o644) //nolint:gosec // the same
}

// Verify checks the files of a report with the pool's public key, and returns the domain of the pool.
func Verify(sigFile, public string) (pool string, err error) {
	key, err := note.NewVerifier(strings.TrimSpace(public))
	if err != nil {
		return "", fmt.Errorf("this is not a public key of a pool, such as pool.vkey")
	}
	b, err := os.ReadFile(sigFile)
	if err != nil {
		return "", err
	}
	n, err := note.Open(b, note.VerifierList(key))
	if err != nil {
		return "", fmt.Errorf("%s is not the signature of a drill report by this key, or was changed", sigFile)
	}
	lines := strings.Split(strings.TrimSuffix(n.Text, "\n"), "\n")
	if len(lines) < 3 || lines[0] != Statement {
		return "", fmt.Errorf("%s is not the signature of a drill report", sigFile)
	}
	var wrong []error
	for _, line := range lines[2:] {
		sum, name, _ := strings.Cut(line, "  ")
		data, err := os.ReadFile(filepath.Join(filepath.Dir(sigFile), filepath.Base(name)))
		if err == nil && fmt.Sprintf("%x", sha256.Sum256(data)) != sum {
			err = fmt.Errorf("%s was changed after it was signed", name)
		}
		wrong = append(wrong, err)
	}
	return lines[1], errors.Join(wrong...)
}
