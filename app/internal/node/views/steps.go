package views

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/base/progress"
	"parley/log/event"
)

// What a long step does.
const (
	receiving  = "receiving"
	catchingUp = "catching up"
	copying    = "copying"
	rebuilding = adminapi.StepRebuilding
	checking   = "checking the copy"
)

// The subjects of long steps are the names of projections, and these.
const (
	auditLog   = "the audit log"
	stateCheck = "the room state"
)

// noticeableLag is the number of events from which on catching up is a long step.
const noticeableLag = 10_000

// logStepsEvery is how often the server log says how far the long steps are.
const logStepsEvery = 10 * time.Second

// longSteps has the progress of the long steps that are under way.
type longSteps struct {
	mu       panics.Mutex
	running  map[string]*step // by subject
	poolHead event.Offset     // the end of the longest log that another node has told of
}

type step struct {
	adminapi.ProjectionProgress
	meter progress.Meter
	began time.Time
}

// set notes the progress of a step. Catching up gives way to other steps of the same subject.
func (s *longSteps) set(subject string, p adminapi.ProjectionProgress) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.running[subject]
	if st != nil && st.Step != p.Step && p.Step == catchingUp {
		return
	}
	if st == nil || st.Step != p.Step {
		if s.running == nil {
			s.running = map[string]*step{}
		}
		st = &step{began: time.Now()}
		s.running[subject] = st
	}
	p.SecondsLeft = int64(math.Ceil(st.meter.Left(time.Now(), p.Done, p.Total).Seconds()))
	st.ProjectionProgress = p
}

func (s *longSteps) setEvents(subject, does string, done, total event.Offset) {
	s.set(subject, adminapi.ProjectionProgress{Step: does, Done: int64(done), Total: int64(total), Unit: "events"})
}

func (s *longSteps) end(subject string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, subject)
}

// follow notes how far a subject is behind. It has a step for as long as that is far.
func (s *longSteps) follow(subject, does string, done, total event.Offset) {
	if total >= done+noticeableLag {
		s.setEvents(subject, does, done, total)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.running[subject]; st != nil && st.Step == does {
		delete(s.running, subject)
	}
}

// of returns the progress of a subject; zero: it has no long step.
func (s *longSteps) of(subject string) adminapi.ProjectionProgress {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.running[subject]; st != nil {
		return st.ProjectionProgress
	}
	return adminapi.ProjectionProgress{}
}

// expect notes where the log of another node ends.
func (s *longSteps) expect(head event.Offset) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.poolHead = max(s.poolHead, head)
}

func (s *longSteps) expected() event.Offset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.poolHead
}

// slowest returns, for each kind of step that has lasted a while, the subject that needs the longest.
func (s *longSteps) slowest(lasted time.Duration) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	subjects := map[string]string{}
	for _, subject := range slices.Sorted(maps.Keys(s.running)) {
		st := s.running[subject]
		other, found := subjects[st.Step]
		if time.Since(st.began) >= lasted && (!found || st.SecondsLeft > s.running[other].SecondsLeft) {
			subjects[st.Step] = subject
		}
	}
	return slices.Sorted(maps.Values(subjects))
}

// counting returns a reader that notes the progress of a copy. size is its rough size in bytes; 0: not known.
func (s *longSteps) counting(subject string, from io.Reader, size uint64) io.Reader {
	var done int64
	return readerFunc(func(b []byte) (int, error) {
		n, err := from.Read(b)
		if err != nil { // what is left is to wait for the log
			s.end(subject)
			return n, err
		}
		done += int64(n)
		p := adminapi.ProjectionProgress{Step: copying, Done: done >> 10, Unit: "KiB"}
		if total := int64(size >> 10); total > p.Done {
			p.Total = total
		}
		s.set(subject, p)
		return n, nil
	})
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// ReportProgress returns a job's function that measures how the log and the projections catch up, and logs the progress
// of all long steps.
func (v *Views) ReportProgress() jobs.Func {
	logged := time.Now()
	return jobs.Infallible(func() {
		v.measureLags()
		if time.Since(logged) < logStepsEvery {
			return
		}
		logged = time.Now()
		for _, subject := range v.steps.slowest(logStepsEvery / 2) {
			v.logger.Info("a long step is under way", "of", subject, "progress", v.steps.of(subject).String())
		}
	})
}

func (v *Views) measureLags() {
	head := v.log.Head().Offset
	goal := max(head, v.steps.expected())
	v.steps.follow(auditLog, receiving, head, goal)
	for _, r := range v.Runners() {
		done := r.Offset()
		if r.Yielding() { // that is normal, and nothing for the server log
			done = head
		}
		v.steps.follow(r.Name(), catchingUp, done, goal)
	}
}

// SearchLag returns how many events the slowest search index is behind, unless that is because it yields to users.
func (v *Views) SearchLag() (lag uint64) {
	for _, r := range v.Search.Runners() {
		if !r.Yielding() {
			lag = max(lag, r.Lag())
		}
	}
	return lag
}

// Progress returns the progress of the long step of a projection or an index; zero: there is none.
func (v *Views) Progress(name string) adminapi.ProjectionProgress {
	p := v.steps.of(name)
	if p.Step == "" && name == v.Rooms.Name() {
		return v.steps.of(stateCheck)
	}
	return p
}

// Behind says, for people, what keeps the projections that people need to chat from being current, or nothing.
func (v *Views) Behind() string {
	if p := v.steps.of(auditLog); p.Step != "" {
		return "it is receiving the audit log: " + p.Amount()
	}
	for _, r := range v.Runners() {
		if p := v.steps.of(r.Name()); p.Step == copying {
			return fmt.Sprintf("it is copying the projection %s: %s", r.Name(), p.Amount())
		}
	}
	for _, r := range v.with(awaited) {
		if lag := r.Lag(); lag > 0 {
			left := time.Duration(v.steps.of(r.Name()).SecondsLeft) * time.Second
			return fmt.Sprintf("projection %s is at event %d of %d%s", r.Name(), r.Offset(), uint64(r.Offset())+lag,
				progress.Suffix(left))
		}
	}
	return ""
}
