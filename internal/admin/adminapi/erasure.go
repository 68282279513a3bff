package adminapi

import (
	"fmt"

	"parley/log/event"
)

// UserErased is the answer to the erasure of a person's texts, and its preview.
type UserErased struct {
	WhatIf bool            `json:"what_if" doc:"nothing was erased; the other fields say what would be"`
	User   event.Principal `json:"user"`
	Erased []ErasedTexts   `json:"erased" doc:"includes what a review still needs, which goes later"`
	Stays  []KeptTexts     `json:"stays"`

	NeedsApproval []string     `json:"needs_approval,omitempty" doc:"what would need a second administrator, in words"`
	Offset        event.Offset `json:"offset" doc:"of the last event that records the request; 0 with what_if"`
}

// ErasedTexts counts the texts of a kind that an erasure takes.
type ErasedTexts struct {
	Kind  string `json:"kind"`
	Count *int   `json:"count,omitempty" doc:"missing if it could reveal a report or a flag"`
}

// KeptTexts says what an erasure leaves, and why.
type KeptTexts struct {
	Kind  string `json:"kind"`
	Cause string `json:"cause" doc:"a fixed word, such as hold, minimum_retention, feed or review"`
	Why   string `json:"why" doc:"for people"`
	Count int    `json:"count,omitempty" doc:"missing if they are not counted; there may then be none"`
}

func (t ErasedTexts) String() string {
	if t.Count == nil {
		return t.Kind + ": not counted"
	}
	return fmt.Sprintf("%s: %d", t.Kind, *t.Count)
}

func (t KeptTexts) String() string {
	if t.Count == 0 {
		return t.Kind + ": " + t.Why
	}
	return fmt.Sprintf("%s (%d): %s", t.Kind, t.Count, t.Why)
}
