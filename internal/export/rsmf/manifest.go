package rsmf

import (
	"time"

	"parley/compliance"
	"parley/log/event"
)

// The types of rsmf_manifest.json. Their unexported fields are not written.

const version = "2.0.0"

// Types of conversations and events.
const (
	typeChannel = "channel"
	typeJoin    = "join"
	typeLeave   = "leave"
)

type manifest struct {
	Version       string         `json:"version"`
	Collection    string         `json:"eventcollectionid"`
	Participants  []*participant `json:"participants"`
	Conversations []conversation `json:"conversations"`
	Events        []*entry       `json:"events"`
}

type participant struct {
	ID      string     `json:"id"`
	Display string     `json:"display"`
	Email   string     `json:"email,omitempty"`
	Account string     `json:"account_id"`
	Custom  []property `json:"custom,omitempty"`

	custodian bool
}

type conversation struct {
	ID           string   `json:"id"`
	Display      string   `json:"display"`
	Platform     string   `json:"platform"`
	Type         string   `json:"type"`
	Participants []string `json:"participants"`
	Custodian    string   `json:"custodian,omitempty"`
}

// entry is what the format calls an event: a message with all its versions, or a line of the conversation's history.
type entry struct {
	ID           string       `json:"id,omitempty"`
	Type         string       `json:"type"`
	Parent       string       `json:"parent,omitempty"`
	Conversation string       `json:"conversation"`
	Participant  string       `json:"participant,omitempty"`
	Timestamp    string       `json:"timestamp"`
	Body         string       `json:"body,omitempty"`
	Deleted      bool         `json:"deleted,omitempty"`
	Importance   string       `json:"importance,omitempty"`
	Edits        []edit       `json:"edits,omitempty"`
	Reactions    []reaction   `json:"reactions,omitempty"`
	Attachments  []attachment `json:"attachments,omitempty"`
	Custom       []property   `json:"custom,omitempty"`

	time      event.Time
	thread    uint64         // the id of Parent
	people    []*participant // whom it names, its Participant first
	withdrawn bool           // or hidden
	context   bool           // it is there only as the parent of a reply

	shift      time.Duration // of Timestamp; see timeline
	presence   presence
	followedBy []presence // at the next acts of the day, as long as they only amend messages
}

func (e *entry) isMove() bool { return e.Type == typeJoin || e.Type == typeLeave }

type edit struct {
	Participant string `json:"participant"`
	Timestamp   string `json:"timestamp"`
	Previous    string `json:"previous"`
	New         string `json:"new"`

	time event.Time
}

type reaction struct {
	Value        string   `json:"value"`
	Count        int      `json:"count"`
	Participants []string `json:"participants"` // even if empty: Relativity's validator crashes without it
}

type attachment struct {
	ID      string `json:"id"` // its name in the zip file
	Display string `json:"display"`
	Size    uint64 `json:"size"`

	file compliance.Attachment
}

type property struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// stamp returns a time with milliseconds, which readers of ISO 8601 commonly accept.
func stamp(t event.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }
