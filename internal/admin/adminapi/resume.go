package adminapi

import (
	"context"

	"parley/log/event"
	"parley/projections/chat"
)

// DeletionGuard is a node's guard for automatic deletion.
type DeletionGuard interface {
	// Describe says what has caused a pause, and what to check before it is ended.
	Describe(chat.DeletionPause) string
	// Objections returns what holds deletion back on the node, apart from the pauses in the log.
	Objections() []string
	// OldBackups returns the names of the files that the backup schedule does not keep.
	OldBackups(context.Context) ([]string, error)
}

// DeletionStatus is the answer to GET /deletion.
type DeletionStatus struct {
	Pauses     []DeletionPause `json:"pauses" doc:"they last until POST /resume"`
	Objections []string        `json:"objections" doc:"what else holds deletion back on this node; it ends by itself"`
	Closed     bool            `json:"closed" doc:"the pool admits only administrators"`
}

// DeletionPause is one cause for which automatic deletion is paused.
type DeletionPause struct {
	Cause  string       `json:"cause" doc:"restore, recovery, rollback or clock"`
	Since  string       `json:"since"`
	Offset event.Offset `json:"offset" doc:"of the event that began the pause"`
	Text   string       `json:"text" doc:"what has happened, and what to check"`
}

// ResumePool is the body of POST /resume.
type ResumePool struct {
	KeepPaused bool          `json:"keep_paused,omitempty" doc:"only open a closed pool"`
	Seen       *event.Offset `json:"seen,omitempty" doc:"offset of the last pause in a preview; a later one is refused"`

	ConfirmClock bool `json:"confirm_clock,omitempty" doc:"new events get the time of a clock that went back"`
}

// PoolResumed is the answer to POST /resume.
type PoolResumed struct {
	WhatIf        bool            `json:"what_if" doc:"nothing was changed; the other fields say what would be"`
	Ended         []DeletionPause `json:"ended"`
	Opened        bool            `json:"opened" doc:"the pool was closed"`
	StillPaused   []DeletionPause `json:"still_paused" doc:"with keep_paused"`
	Objections    []string        `json:"objections" doc:"what still holds deletion back; it ends by itself"`
	NeedsApproval bool            `json:"needs_approval,omitempty" doc:"with what_if"`
	Due           *DueDeletion    `json:"due,omitempty" doc:"with what_if, and without keep_paused"`
	Offset        event.Offset    `json:"offset" doc:"of the event; 0: none"`

	Clock *EarlyClock `json:"clock,omitempty" doc:"only if the pool's clock is before the last event"`

	Lost *LostChanges `json:"lost,omitempty" doc:"with what_if after a restore: what this node finds to be lost"`
}

// EarlyClock describes a clock that the pool does not believe, so that the time of new events stands still.
type EarlyClock struct {
	Now       string   `json:"now"`
	LastEvent string   `json:"last_event"`
	Confirmed bool     `json:"confirmed" doc:"with confirm_clock: new events get the time of the clock"`
	Holds     []string `json:"holds" doc:"active legal holds that begin after now, and would miss new messages"`
}

// DueDeletion is what the pool deletes by itself once nothing holds it back.
type DueDeletion struct {
	Messages  int       `json:"messages" doc:"expired messages of all rooms, including those that wait for a feed"`
	Rooms     []DueRoom `json:"rooms" doc:"rooms with expired messages or due files, by name"`
	Files     int       `json:"files" doc:"shared files that no message links to, or only expired messages"`
	FileBytes uint64    `json:"file_bytes"`
	Contents  int       `json:"contents" doc:"stored contents that belong to no file, on this node or in the bucket"`
	Backups   []string  `json:"backups" doc:"old files that the next scheduled backup removes"`
	Uncounted []string  `json:"uncounted" doc:"what is due or may be due, and could not be counted"`
}

// DueRoom is the part of DueDeletion in one room.
type DueRoom struct {
	Room     event.RoomID `json:"room"`
	Name     string       `json:"name"`
	Until    string       `json:"until,omitempty" doc:"messages up to this time have expired"`
	Messages int          `json:"messages" doc:"expired messages that nothing keeps"`
	Waiting  int          `json:"waiting" doc:"those of them that are purged only after a feed has delivered them"`
	Held     int          `json:"held" doc:"further expired messages that a legal hold or a minimum retention keeps"`
	Files    int          `json:"files"`
}
