package adminapi

import (
	"parley/internal/admin/objects"
	"parley/log/event"
)

// ContentPolicy is a content policy that is in force.
type ContentPolicy struct {
	Name       string        `json:"name"`
	Action     string        `json:"action" doc:"flag, warn or block"`
	Users      []objects.Who `json:"users" doc:"whose texts it checks; none: everybody's"`
	Categories []string      `json:"categories" doc:"where it applies; none: everywhere"`
	Notice     string        `json:"notice" doc:"for the author of a text that is warned of or blocked"`
	Operators  bool          `json:"operators" doc:"a line may have AND, OR, NOT and NEAR/5"`
	ExactCase  bool          `json:"exact_case" doc:"words and phrases match only in their own case"`
	Files      bool          `json:"files" doc:"it also checks the contents of uploaded files"`
	Unreadable string        `json:"unreadable" doc:"allow, flag-documents, flag or block: for an unreadable file"`
	TermCount  int           `json:"term_count"`
	Terms      []string      `json:"terms,omitempty" doc:"not in a list of policies"`
	Revision   event.Offset  `json:"revision"`

	Notes []string `json:"notes,omitempty" doc:"for people: what it names, but no longer covers"`
}

// ContentPolicyChange creates or changes a content policy. A field that is left out keeps its value.
type ContentPolicyChange struct {
	Action    *string       `json:"action,omitempty" doc:"flag, warn or block"`
	Terms     *[]string     `json:"terms,omitempty" doc:"each a word, prefix*, phrase, /pattern/ or !exception"`
	TermsFile *string       `json:"terms_file,omitempty" doc:"instead of terms: a text or CSV file, in base64"`
	Encoding  string        `json:"encoding,omitempty" doc:"code page of that file, if it is not UTF-8 or UTF-16"`
	Operators *bool         `json:"operators,omitempty" default:"true" doc:"a line may have AND, OR, NOT and NEAR/5"`
	ExactCase *bool         `json:"exact_case,omitempty" doc:"words and phrases match only in their own case"`
	Files     *bool         `json:"files,omitempty" default:"true" doc:"also check the contents of uploaded files"`
	User      *[]string     `json:"user,omitempty" doc:"accounts, groups, units or domains; none: everybody"`
	Category  *[]string     `json:"category,omitempty" doc:"names or GUIDs; none: everywhere"`
	Notice    *string       `json:"notice,omitempty" doc:"for the author of a text that is warned of or blocked"`
	Revision  *event.Offset `json:"revision,omitempty" doc:"fail if the policy has another revision"`
	Create    bool          `json:"create,omitempty" doc:"fail if the policy exists"`

	Unreadable *string `json:"unreadable,omitempty" default:"flag-documents" doc:"allow, flag-documents, flag or block"`
}

// ContentPolicyTrial says what a content policy would have matched.
type ContentPolicyTrial struct {
	WhatIf           bool       `json:"what_if"`
	Since            string     `json:"since"`
	Messages         int        `json:"messages" doc:"versions of messages that were checked"`
	Matched          int        `json:"matched" doc:"of these, those that match"`
	ImportedChecked  int        `json:"imported_checked" doc:"of the checked messages, those that were imported"`
	Erased           int        `json:"erased" doc:"skipped, because the author's text was erased or replaced"`
	Terms            []TermHits `json:"terms" doc:"those that occur, with the most hits first"`
	TermsWithoutHits int        `json:"terms_without_hits" doc:"the others, without exceptions"`
	NeedsApproval    []string   `json:"needs_approval,omitempty" doc:"what in the change needs four-eyes approval"`

	Files *TrialOnFiles `json:"files,omitempty" doc:"only for a policy that checks files"`
}

// TrialOnFiles counts the uploads of a trial's period that still exist.
type TrialOnFiles struct {
	Checked    int `json:"checked"`
	Matched    int `json:"matched" doc:"of these, those that contain a term"`
	Unreadable int `json:"unreadable" doc:"of the checked files, those that were not read completely"`
	Objected   int `json:"objected" doc:"of the unreadable files, those that the policy would flag or block"`
}

// TermHits counts the messages that contain a term.
type TermHits struct {
	Term     string        `json:"term"`
	Hits     int           `json:"hits" doc:"messages that match it"`
	Excepted int           `json:"excepted" doc:"further messages, in which an exception cancels it"`
	Files    int           `json:"files,omitempty" doc:"files that match it"`
	Examples []TermExample `json:"examples" doc:"up to three, for the first hundred terms"`
}

// TermExample is a match with the words around it.
type TermExample struct {
	Room      string          `json:"room"`
	RoomID    event.RoomID    `json:"room_id"`
	MessageID uint64          `json:"message_id"`
	At        string          `json:"at"`
	Author    event.Principal `json:"author"`
	Before    string          `json:"before"`
	Match     string          `json:"match"`
	After     string          `json:"after"`
}
