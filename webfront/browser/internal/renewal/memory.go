package renewal

import (
	"time"

	"parley/internal/base/panics"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// record is what a node remembers of a sign-in besides the log. A node that has lost it only asks once more.
type record struct {
	used     event.Time // when this node last served it; 0: not since the last answer
	answered event.Time // when the provider last confirmed it
	failed   event.Time // when the provider last gave no answer; 0: it has answered since
	failure  string
	flight   *flight // the renewal that this node is making
}

// confirmed returns when the provider has last vouched for a sign-in, as far as this node knows.
func (m record) confirmed(in *chat.SignedIn, now event.Time) event.Time {
	logged := max(in.Since, in.Renewal.Confirmed)
	if time.Duration(m.answered-now) > time.Minute { // the clock was corrected
		return logged
	}
	return max(logged, m.answered)
}

func (m record) failedWithin(period time.Duration, now event.Time) bool {
	return m.failed != 0 && time.Duration(now-m.failed).Abs() < period
}

func (m *record) learn(v verdict, now event.Time) {
	if v.Outage != "" {
		m.failed, m.failure = now, v.Outage
		return
	}
	m.used, m.answered, m.failed, m.failure = 0, v.Confirmed, 0, ""
}

// memory has the records of a node. The zero value is ready.
type memory struct {
	mu      panics.Mutex
	records map[chatcmd.SignInKey]*record
}

func keyOf(in *chat.SignedIn) chatcmd.SignInKey {
	return chatcmd.SignInKey{User: in.User, ID: string(in.SignIn)}
}

func (m *memory) get(key chatcmd.SignInKey) record {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.records[key]; known != nil {
		return *known
	}
	return record{}
}

// update changes a record under the lock, and returns a copy of the result.
func (m *memory) update(key chatcmd.SignInKey, change func(*record)) record {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.records == nil {
		m.records = map[chatcmd.SignInKey]*record{}
	}
	if m.records[key] == nil {
		m.records[key] = new(record)
	}
	change(m.records[key])
	return *m.records[key]
}

func (m *memory) keys(which func(*record) bool) (keys []chatcmd.SignInKey) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, known := range m.records {
		if which(known) {
			keys = append(keys, key)
		}
	}
	return keys
}

// forgetBefore drops the records of the sign-ins with which nothing has happened since a time.
func (m *memory) forgetBefore(t event.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, known := range m.records {
		if known.flight == nil && max(known.used, known.answered, known.failed) < t {
			delete(m.records, key)
		}
	}
}
