package adminapi

import (
	"parley/internal/admin/dump"
	"parley/internal/front/access/apart"
	"parley/log/event"
)

// ApprovalRule says whether some changes need a second administrator.
type ApprovalRule struct {
	On             bool              `json:"on"`
	By             event.Principal   `json:"by" doc:"who turned it on"`
	Since          string            `json:"since"`
	Administrators []event.Principal `json:"administrators" doc:"who can ask and approve; each counts as a person of their own"`
	Waiting        int               `json:"waiting" doc:"requests that the caller can see, without lapsed ones"`
}

// Approval is a request that waits for a second administrator.
type Approval struct {
	Approval  event.Offset      `json:"approval" doc:"its number: the offset of its event"`
	Applicant event.Principal   `json:"applicant"`
	AskedAt   string            `json:"asked_at"`
	Expires   string            `json:"expires"`
	What      string            `json:"what" doc:"what needs the approval, in words"`
	Reason    string            `json:"reason"`
	Approvers []event.Principal `json:"approvers" doc:"who can approve it now; nobody if it has lapsed"`
	Room      event.RoomID      `json:"room_id,omitempty" doc:"whose messages it erases"`
	Messages  []uint64          `json:"message_ids,omitempty" doc:"the first hundred, unless it clears or removes the room"`

	State  string  `json:"state" doc:"waiting, or lapsed"`
	Lapsed string  `json:"lapsed,omitempty" doc:"why it can no longer be approved: what it reaches has changed"`
	Reach  string  `json:"reach,omitempty" doc:"the rooms, people and revisions that it was asked for, in words"`
	Effect *Effect `json:"effect,omitempty" doc:"what it would do now"`

	MayDecline bool `json:"may_decline" doc:"the caller's roles can decline or withdraw it"`
}

// ApprovalEnded is the answer to an approval, and to its refusal or withdrawal.
type ApprovalEnded struct {
	Approval event.Offset `json:"approval"`
	Offset   event.Offset `json:"offset"`
	Note     string       `json:"note,omitempty" doc:"of a removal, for people: where copies stay"`
	Erasure  *UserErased  `json:"erasure,omitempty" doc:"of the erasure of a person: what goes, and what stays"`
	Deferred bool         `json:"deferred,omitempty" doc:"deletion is paused, so nothing is erased yet"`
}

// WhatIf is the answer to a request with what_if.
type WhatIf struct {
	WhatIf bool           `json:"what_if"`
	Events []dump.RawLine `json:"events" doc:"events that would be written; empty: nothing would change"`
	Losing *Losing        `json:"losing,omitempty" doc:"who would lose access, whether they are connected or not"`

	Opening *apart.Opening `json:"opening,omitempty" doc:"who would leave a side of a barrier, or get rooms across one"`

	NeedsApproval []string `json:"needs_approval,omitempty" doc:"what in it would need a reason and a second administrator, in words"`

	LowersCoverage []string `json:"lowers_coverage,omitempty" doc:"where approvals are off: what messages would lose"`
	Effect         *Effect  `json:"effect,omitempty" doc:"of a change that needs an approval, or of an approval"`

	ShortLocks []string `json:"short_locks,omitempty" doc:"feeds whose lock would be shorter than a retention"`

	Messages *int `json:"messages,omitempty" doc:"of a removal: how many messages it would remove, replace or hide"`
}

// Effect is the preview of a change that needs an approval. The applicant and the approver get the same one.
type Effect struct {
	Summary []string `json:"summary" doc:"for people: the other fields in sentences"`

	Erased   int            `json:"erased" doc:"messages that it erases or replaces, or that expire by it at once"`
	Released int            `json:"released" doc:"messages that leave a legal hold"`
	Rooms    []RoomEffect   `json:"rooms" doc:"that have such messages, those with the most first; at most 1000"`
	People   []PersonEffect `json:"people" doc:"who loses coverage, by address; at most 1000"`

	RoomCount      int    `json:"room_count" doc:"the number of all these rooms"`
	PeopleCount    int    `json:"people_count" doc:"the number of all these people"`
	UncountedRooms int    `json:"uncounted_rooms" doc:"rooms that it reaches, and that were too long to count"`
	Replacement    string `json:"replacement,omitempty" doc:"the text that is put in the place of the messages"`

	Unavailable string `json:"unavailable,omitempty" doc:"why nothing was counted; the numbers then mean nothing"`
}

// RoomEffect is what a change does to the messages of one room.
type RoomEffect struct {
	ID       event.RoomID `json:"room_id"`
	Room     string       `json:"room"`
	Erased   int          `json:"erased"`
	Released int          `json:"released"`
}

// PersonEffect is somebody whose messages a change leaves less protected.
type PersonEffect struct {
	User     event.Principal `json:"user"`
	Name     string          `json:"name"`
	Released int             `json:"released" doc:"their messages that leave a legal hold"`
}

// Losing says whom a change would shut out. Its events name only those who are in a room at that moment.
type Losing struct {
	Users []Loss `json:"users" doc:"by address"`
	More  int    `json:"more" doc:"further users who may lose access; their rooms were not compared"`

	Restricted     []Restriction `json:"restricted,omitempty" doc:"who could no longer post or manage"`
	MoreRestricted int           `json:"more_restricted,omitempty" doc:"further such users"`
}

// Restriction is a right that one user would lose in rooms that the change does not shut them out of.
type Restriction struct {
	User      event.Principal `json:"user"`
	Name      string          `json:"name"`
	Right     string          `json:"right" doc:"post or manage"`
	Rooms     []string        `json:"rooms" doc:"the first 5"`
	RoomCount int             `json:"room_count" doc:"the number of all these rooms"`
}

// Loss is what one user would lose.
type Loss struct {
	User       event.Principal `json:"user"`
	Name       string          `json:"name"`
	Chat       bool            `json:"chat" doc:"the user could no longer use persistent chat at all"`
	Categories []string        `json:"categories,omitempty" doc:"that would no longer admit the user"`
	Rooms      []string        `json:"rooms,omitempty" doc:"the first 5 that the user could no longer enter"`
	RoomCount  int             `json:"room_count" doc:"the number of all these rooms"`
	Uncounted  bool            `json:"uncounted,omitempty" doc:"the rooms were not compared, because that would take too long"`
}

// Gone is the answer to a change of an object that was removed meanwhile.
type Gone struct {
	ID      string       `json:"id"`
	Removed bool         `json:"removed"`
	Offset  event.Offset `json:"offset"`
}

// Removed is the answer to DELETE.
type Removed struct {
	Removed string       `json:"removed" doc:"name of the removed object"`
	Offset  event.Offset `json:"offset"`
	Note    string       `json:"note,omitempty" doc:"of a room, for people: where copies of its texts stay"`

	Deferred bool `json:"deferred,omitempty" doc:"deletion is paused, so nothing is erased yet"`
}
