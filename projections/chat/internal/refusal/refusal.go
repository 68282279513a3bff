package refusal

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
)

// Code is the class of a refusal. The names follow the conditions of Microsoft's SDK (docs/spec/protocol.md,
// Results). sipfront/xccos has the table from Code to SIP and XCCOS results, internal/front/answer the one to HTTP.
type Code string

// The codes.
const (
	CodeInvalid     Code = "invalid"      // bad argument
	CodeForbidden   Code = "forbidden"    // missing right
	CodeNotFound    Code = "not_found"    // no such room, category, principal
	CodeDisabled    Code = "disabled"     // the room is disabled
	CodeConflict    Code = "conflict"     // name taken, or changed meanwhile
	CodeNotJoined   Code = "not_joined"   // must join first
	CodeTooLarge    Code = "too_large"    // over a limit
	CodeUnsupported Code = "unsupported"  // unknown command
	CodeStaleEpoch  Code = "stale_epoch"  // the node no longer owns the feed
	CodeNotArchived Code = "not_archived" // posts are blocked because an archive is behind
	CodeNeedsForce  Code = "needs_force"  // an administrator must confirm the Effects
	CodeTooFast     Code = "too_fast"     // the user is over a rate: try again after RetryAfter
	CodeUnavailable Code = "unavailable"  // no leader, or outcome unknown: try again
	CodeInternal    Code = "internal"     // a bug of the server; trying again does not help
)

// Cause tells refusals with the same Code apart, where a program has to. Texts are for people, and may change.
type Cause string

// The causes.
const (
	CauseUnknownRoute     Cause = "unknown_route"
	CauseUnknownParameter Cause = "unknown_parameter" // the subject is its name
	CauseUnknownField     Cause = "unknown_field"     // the subject is its name
	CauseOtherAddress     Cause = "other_address"     // the admin API is at listen.admin
	CauseKeyReused        Cause = "key_reused"        // the key of the request was used for another one
	CauseEmptyGroup       Cause = "empty_group"       // a group selects nobody
	CauseSearchOperator   Cause = "search_operator"   // the subject is the operator whose value is wrong
	CauseNeedsReason      Cause = "needs_reason"      // the subject says what needs an approval
	CausePasswordLink     Cause = "password_link"     // the subject is a link that works after the approval
	CauseClosed           Cause = "closed"            // the pool admits only administrators
	CauseSharedProcess    Cause = "shared_process"    // the node cannot restart by itself, as in a sandbox
	CauseContentWarning   Cause = "content_warning"   // the subject is the notice of the content policy
	CauseContentBlocked   Cause = "content_blocked"   // the same
)

// The error classes, for errors.Is.
var (
	ErrInvalid     = errors.New("invalid argument")
	ErrForbidden   = errors.New("not allowed")
	ErrNotFound    = errors.New("not found")
	ErrDisabled    = errors.New("room is disabled")
	ErrConflict    = errors.New("conflict")
	ErrNotJoined   = errors.New("not joined")
	ErrTooLarge    = errors.New("too large")
	ErrUnsupported = errors.New("not supported")
	ErrStaleEpoch  = errors.New("stale epoch")
	ErrNotArchived = errors.New("the archive is behind")
	ErrTooFast     = errors.New("too many requests")
	ErrUnavailable = errors.New("not available, try again")
	ErrInternal    = errors.New("internal error")
)

var Classes = map[Code]error{
	CodeInvalid: ErrInvalid, CodeForbidden: ErrForbidden, CodeNotFound: ErrNotFound, CodeDisabled: ErrDisabled,
	CodeConflict: ErrConflict, CodeNotJoined: ErrNotJoined, CodeTooLarge: ErrTooLarge, CodeUnsupported: ErrUnsupported,
	CodeStaleEpoch: ErrStaleEpoch, CodeNotArchived: ErrNotArchived, CodeUnavailable: ErrUnavailable, CodeInternal: ErrInternal,
	CodeTooFast: ErrTooFast, CodeNeedsForce: ErrConflict,
}

// Refusal says why a command, or one room of a batch, was refused. It travels between nodes.
//
//wiregen:method Wire
type Refusal struct {
	Code Code         `wire:"1"`
	Text string       `wire:"2"` // one line for people: what was refused and why; never message text
	Room event.RoomID `wire:"3"`

	Rule      string          `wire:"4"` // the rule that is broken (docs/reference/rules.md)
	Principal event.Principal `wire:"5"` // the principal that the refusal is about, if any
	Rows      []RowFault      `wire:"6"` // all invalid rows of an import, a change of roles or a grant

	RetryAfter uint32 `wire:"7"` // seconds; with CodeTooFast, and with CodeUnavailable if a busy node has done nothing

	Cause   Cause  `wire:"8"` // empty for most refusals
	Subject string `wire:"9"` // depends on the cause

	Field string `wire:"10"` // the wrong parameter or field, as the APIs call it; it may be empty

	Effects []string `wire:"11"` // with CodeNeedsForce: what would be lost, in words that follow "it would"
}

// InField names the parameter or field that is wrong.
func (r *Refusal) InField(name string) *Refusal {
	r.Field = plain.Truncate(name, maxRefusalBytes)
	return r
}

// RowFault says what is wrong with a row.
//
//wiregen:method code
type RowFault struct {
	Line uint32 `wire:"1"` // line of the file, or place in the list; from 1
	Text string `wire:"2"`
	Rule string `wire:"3"` // the rule that is broken, if there is one
}

// Error returns the text.
func (r *Refusal) Error() string { return r.Text }

// Unwrap returns the class of the refusal, so that errors.Is(err, ErrForbidden) works on any node.
func (r *Refusal) Unwrap() error {
	if c, ok := Classes[r.Code]; ok {
		return c
	}
	return ErrInvalid
}

// maxRefusalBytes bounds the text: parts of it may come from a client.
const maxRefusalBytes = 512

// Refuse makes a refusal. Control characters and invalid UTF-8 in the arguments are replaced.
func Refuse(code Code, format string, args ...any) *Refusal {
	text := fmt.Sprintf(format, args...)
	text = strings.Map(func(r rune) rune {
		if r < 0x20 || r == 0x7f {
			return ' '
		}
		return r
	}, text[:min(len(text), maxRefusalBytes)])
	return &Refusal{Code: code, Text: strings.ToValidUTF8(text, "")}
}

// InRoom is Refuse for a refusal about a room.
func InRoom(id event.RoomID, code Code, format string, args ...any) *Refusal {
	r := Refuse(code, format, args...)
	r.Room = event.RoomID(strings.ToValidUTF8(string(id), "?"))
	return r
}

// Breaks adds the rule that is broken and the principal that the refusal is about.
func (r *Refusal) Breaks(rule string, p event.Principal) *Refusal {
	r.Text += " (rule " + rule + ")"
	r.Rule = rule
	return r.About(p)
}

// About adds the principal that the refusal is about.
func (r *Refusal) About(p event.Principal) *Refusal {
	r.Principal = event.Principal(strings.ToValidUTF8(string(p), "?"))
	return r
}

// Because adds the cause and its subject, which may be empty.
func (r *Refusal) Because(cause Cause, subject string) *Refusal {
	r.Cause = cause
	r.Subject = plain.Truncate(subject, maxRefusalBytes)
	return r
}

// generalRules are the rules for refusals that name none.
//
// Rule V1: The values in a request must be valid (`invalid`).
//
// Rule V2: Nothing may exceed its limit (`too_large`).
//
// Rule V3: The objects that a request names must exist, and the caller must be allowed to know of them (`not_found`).
//
// Rule V4: A request must fit the present state: the object is unchanged since the caller read it, a new id is unused,
// and an object to be removed is not in use (`conflict`, `stale_epoch`).
//
// Rule V5: Posting in a room and leaving a room need a session in that room (`not_joined`).
//
// Rule V6: The settings of the room and its category must allow the action, such as sharing a file (`forbidden`,
// `disabled`).
var generalRules = map[Code]string{
	CodeInvalid: "V1", CodeTooLarge: "V2", CodeNotFound: "V3", CodeConflict: "V4", CodeStaleEpoch: "V4",
	CodeNotJoined: "V5", CodeForbidden: "V6", CodeDisabled: "V6",
}

// Complete adds the general rule, and the caller as principal, where they are missing. Refusals that break no rule, such as
// CodeUnavailable, stay as they are.
//
// Rule "Errors without a rule": `unavailable`: try again. `too_fast`: the user has exceeded a [rate
// limit](limits.md#rates). `unsupported`: the command is unknown. `not_archived`: an [archive is too far
// behind](../compliance/archiving.md#block-posts-while-the-archive-is-behind). `internal`: the server has a defect.
func Complete(r *Refusal, by event.Principal) {
	rule, broken := generalRules[r.Code]
	if !broken {
		return
	}
	if r.Rule == "" {
		r.Rule = rule
	}
	if r.Principal == "" {
		r.About(by)
	}
}

// AsRefusal returns err as a refusal. Any other error becomes CodeUnavailable, because its outcome is unknown.
func AsRefusal(err error) *Refusal {
	var r *Refusal
	if errors.As(err, &r) {
		return r
	}
	return &Refusal{Code: CodeUnavailable, Text: err.Error()}
}

// Faults collects the invalid rows of a command that takes effect as a whole or not at all.
type Faults struct {
	first *Refusal
	rows  []RowFault
}

// Add notes the refusal of a row, counted from 0.
func (f *Faults) Add(row int, r *Refusal) {
	if f.first == nil {
		f.first = r
	}
	f.rows = append(f.rows, RowFault{Line: uint32(row + 1), Text: r.Text, Rule: r.Rule})
}

// Refusal returns the first refusal with all rows, nil if there was none.
func (f *Faults) Refusal(what string) error {
	switch {
	case f.first == nil:
		return nil
	case len(f.rows) == 1:
		f.first.Text = fmt.Sprintf("cannot %s: %s", what, f.first.Text)
	default:
		f.first.Text = fmt.Sprintf("cannot %s: %d entries are wrong; the first: %s", what, len(f.rows), f.first.Text)
	}
	f.first.Rows = f.rows
	return f.first
}

// Changed compares the revision that the caller has seen with the present one. show is the command that shows the
// object.
//
// Rule R13: Each object has a revision number. A change that names an outdated revision is refused, because somebody
// else has changed the object meanwhile. Revision 0 matches any revision.
// Source: SDK PersistentChatErrorCode, DataCollision.
func Changed(what, show string, seen, now event.Offset) error {
	if seen != 0 && seen != now {
		return Refuse(CodeConflict, "cannot change %s: %s", what, Outdated(show, seen)).Breaks("R13", "")
	}
	return nil
}

// Outdated says that the caller has read an old revision, and what to do.
func Outdated(show string, seen event.Offset) string {
	return fmt.Sprintf("it has changed since revision %d, which you have read; read it again with `parley %s --json`, then repeat your change", seen, show)
}

// ToSecond writes a time for people.
func ToSecond(t event.Time) string { return t.UTC().Format(time.RFC3339) }
