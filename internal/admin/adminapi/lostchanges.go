package adminapi

import "encoding/json"

// LostChanges is what a restored pool lacks, as far as the set-aside data and the archives on one machine show it.
type LostChanges struct {
	Compared   []ComparedCopy `json:"compared" doc:"the set-aside data and the jsonl archives that were found"`
	KnownUntil string         `json:"known_until" doc:"later changes are unknown; empty: all after the backup are"`
	Changes    []LostChange   `json:"changes" doc:"lost protections and erasures, in the order in which to apply them"`
	Others     int            `json:"others" doc:"further lost changes, such as new accounts and rooms"`
	Messages   int            `json:"messages" doc:"lost messages"`
}

// ComparedCopy is a directory that may have events which a restored pool lacks.
type ComparedCopy struct {
	Path    string `json:"path"`
	Until   string `json:"until" doc:"time of its last event before any gap; empty: it could not be compared"`
	Problem string `json:"problem,omitempty"`
}

// LostChange is a change that was made after the backup, and is not in force in the restored pool.
type LostChange struct {
	At      string       `json:"at"`
	Topic   string       `json:"topic" doc:"such as legal hold, leaver or erasure"`
	What    string       `json:"what" doc:"what is to be done, in words"`
	Request *LostRequest `json:"request,omitempty" doc:"the request of this API that applies it again"`
	WhyNot  string       `json:"why_not,omitempty" doc:"why there is no request"`
}

// TopicErasure is the topic of the lost changes that cannot be undone once they are applied.
const TopicErasure = "erasure"

// LostRequest applies a lost change again.
type LostRequest struct {
	Method string          `json:"method"`
	Path   []string        `json:"path" doc:"its segments, not escaped"`
	Query  string          `json:"query,omitempty"`
	Body   json.RawMessage `json:"body,omitempty"`

	RandomPassword bool `json:"random_password,omitempty" doc:"the body is a password that the caller makes up"`
}
