package whole

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A finding says that answers disagree.
type finding struct {
	oracle     string
	kind       string // a fixed sentence, by which shrinking recognises a fault
	detail     string
	afterSteps int
}

// A result is what a run has found and done.
type result struct {
	findings  []finding          // the first one of each kind
	steps     []step             // that have begun
	trace     []string           // for each step, its requests and their answers
	counts    map[string]int     // of what was done, refused, compared and skipped
	successes map[*operation]int // how many steps have succeeded

	serverLogs string
}

func (r *result) finding(kind string) (finding, bool) {
	i := slices.IndexFunc(r.findings, func(f finding) bool { return f.kind == kind })
	if i < 0 {
		return finding{}, false
	}
	return r.findings[i], true
}

func (r *result) add(f finding) {
	if _, seen := r.finding(f.kind); !seen {
		f.afterSteps = len(r.trace)
		r.findings = append(r.findings, f)
	}
}

func (r *result) summary() string {
	var parts []string
	for _, what := range slices.Sorted(maps.Keys(r.counts)) {
		parts = append(parts, fmt.Sprint(what, ": ", r.counts[what]))
	}
	if never := r.withoutSuccess(); len(never) > 0 {
		parts = append(parts, fmt.Sprint("without a success: ", never))
	}
	return fmt.Sprintf("%d steps; %s", len(r.trace), strings.Join(parts, "; "))
}

// withoutSuccess returns the operations that were tried, and have never succeeded.
func (r *result) withoutSuccess() (never []*operation) {
	for _, s := range r.steps {
		if r.successes[s.operation] == 0 && !slices.Contains(never, s.operation) {
			never = append(never, s.operation)
		}
	}
	return never
}

// traceOf returns the trace of the steps of one operation.
func (r *result) traceOf(o *operation) (trace []string) {
	for i, s := range r.steps {
		if s.operation == o {
			trace = append(trace, r.trace[i])
		}
	}
	return trace
}

// run runs a plan on a new pool. It stops after the first step with a finding.
func run(t *testing.T, p plan) *result {
	r := &result{counts: map[string]int{}, successes: map[*operation]int{}}
	if p.previous != "" && os.Getenv(releasedPrograms) == "" {
		t.Skipf("these steps need the program of the previous release in $%s", releasedPrograms)
	}
	mailbox := newMailbox(t)
	inScope(t, r, func(t testing.TB) {
		w := newWorld(t, p, r, mailbox)
		defer w.keepServerLogs()
		for _, s := range p.steps {
			w.performUntilSuccess(s)
			if len(r.findings) > 0 {
				return
			}
		}
		w.check()
	})
	return r
}

// performUntilSuccess runs a step, and repeats it with other choices as often as the plan allows.
func (w *world) performUntilSuccess(s step) {
	for range 1 + w.plan.retries {
		if succeeded := w.perform(s); succeeded || len(w.result.findings) > 0 {
			return
		}
		s.number += uint64(len(w.plan.steps))
	}
}

// keepServerLogs adds the server logs of the present pool to the result.
func (w *world) keepServerLogs() {
	for _, node := range w.pool.Nodes {
		w.result.serverLogs += node.ServerLog()
	}
}

// A scope is a test whose failures become findings, and whose processes and files end with it. So one real test can
// run many plans that fail.
type scope struct {
	testing.TB
	result   *result
	cleanups []func()
}

// abort is the panic with which a scope's Fatal ends the run.
type abort struct{}

// inScope runs the outermost scope of a run.
func inScope(t testing.TB, r *result, body func(testing.TB)) {
	defer func() {
		if cause := recover(); cause != nil && cause != (abort{}) {
			panic(cause)
		}
	}()
	s := &scope{TB: t, result: r}
	defer s.end()
	body(s)
}

func (s *scope) end() {
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
}

func (s *scope) Cleanup(f func()) { s.cleanups = append(s.cleanups, f) }

func (s *scope) TempDir() string {
	dir, err := os.MkdirTemp("", "whole")
	if err != nil {
		s.Fatal(err)
	}
	s.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// fixedBeginning finds the part of a message before the first number, id or query.
var fixedBeginning = regexp.MustCompile(`^[A-Za-z ]*(/[a-z]+)?`)

func (s *scope) Errorf(format string, args ...any) {
	detail := fmt.Sprintf(format, args...)
	kind := "the run cannot go on: " + fixedBeginning.FindString(detail)
	s.result.add(finding{oracle: "health", kind: kind, detail: detail})
}

func (s *scope) Fatalf(format string, args ...any) {
	s.Errorf(format, args...)
	panic(abort{})
}

func (s *scope) Fatal(args ...any) { s.Fatalf("%s", fmt.Sprint(args...)) }
