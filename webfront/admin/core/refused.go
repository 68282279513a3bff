package core

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// recordWithin is how long a refused request waits for its record.
const recordWithin = 5 * time.Second

// controlRules are the rules of the compliance controls. Their refusals are recorded whatever code they have.
var controlRules = []string{
	chat.RuleRole, chat.RuleSecond, chat.RuleAnother, chat.RuleTwo, chat.RuleLastAdministrator,
	chat.RuleHold, chat.RuleShortest, chat.RuleWall, chat.RuleFrozen, chat.RuleAcross,
}

// stopsAttempt reports whether a refusal stopped an attempt at something forbidden. A mistake, such as a wrong name or
// a missing reason, is no such attempt. A preview attempts only to use a role.
func stopsAttempt(f *chat.Refusal, preview bool) bool {
	switch {
	case preview:
		return f.Rule == chat.RuleRole
	case f.Code == answer.CodeWaits, f.Code == chat.CodeInvalid && f.Rule == chat.RuleSecond:
		return false
	}
	return f.Code == chat.CodeForbidden || f.Code == adminapi.CodeUnauthenticated ||
		slices.Contains(controlRules, f.Rule)
}

// RecordRefused records that a missing right or a compliance control has stopped an administrator. The answer does not
// depend on the record.
func (a *Server) RecordRefused(rt Route, r *http.Request, c Caller, err error) {
	var f *chat.Refusal
	if !errors.As(err, &f) || !stopsAttempt(f, AsksWhatIf(r)) {
		return
	}
	request := r.Method + " " + questionOf(r)
	room := f.Room
	if strings.HasPrefix(rt.Path, "/review/") { // the record could link a report to its message's room or file
		request, room = r.Method+" "+rt.Path, ""
	}
	o := a.OriginOf(c, "refused", request, f.Text, a.hour())
	o.Roles, o.Proven = 0, 0 // the pool records it, and the administrator needs no right for that
	cmd := &chat.RecordRefusal{
		What:    cmp.Or(string(rt.Right), "any"), // some routes need no particular right
		Room:    room,
		Rule:    cmp.Or(f.Rule, string(f.Code)),
		Reason:  oneLine(f.Text),
		Request: oneLine(request),
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), recordWithin)
	defer cancel()
	if _, err := a.Pool.Submit(ctx, chat.Request{Origin: o, Command: cmd}); err != nil {
		a.Logger.Warn("a request of an administrator was refused, and that could not be recorded in the event log", KeyAdmin, string(c.Who), KeyAction, string(rt.Right), KeyErr, err)
	}
}

// oneLine returns a text that the log accepts whatever bytes it had: control characters and invalid bytes are written
// as %XX, and the end of a long text is cut off.
func oneLine(text string) string {
	var line strings.Builder
	for len(text) > 0 && line.Len() < maxFilter {
		r, size := utf8.DecodeRuneInString(text)
		if unicode.IsControl(r) || r == utf8.RuneError && size == 1 {
			line.WriteString(url.PathEscape(text[:size]))
		} else {
			line.WriteRune(r)
		}
		text = text[size:]
	}
	return line.String()
}

// objectID finds the ids of rooms, groups and units in the text of a refusal.
var objectID = regexp.MustCompile(`(\b(?:group|ou):|\b(?:room|group|unit) )[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`)

// Readable replaces the ids of rooms, groups and units in the text of a refusal by their names.
func (a *Server) Readable(err error) error {
	var f *chat.Refusal
	if !errors.As(err, &f) || !objectID.MatchString(f.Text) && len(f.Rows) == 0 {
		return err
	}
	st := a.Pool.State()
	d := st.Directory()
	name := func(text string) string {
		id := text[strings.IndexAny(text, ": ")+1:]
		if r, ok := st.Room(event.RoomID(id)); ok {
			return fmt.Sprintf("room %q", r.Info.Name)
		}
		if g := d.Group(event.GroupID(id)); g != nil {
			return fmt.Sprintf("group %q", g.Info.Name)
		}
		if u := d.Unit(event.UnitID(id)); u != nil {
			return fmt.Sprintf("unit %q", u.Info.Name)
		}
		return text
	}
	named := *f // the refusal may be remembered for a retry
	named.Text = objectID.ReplaceAllStringFunc(f.Text, name)
	named.Subject = objectID.ReplaceAllStringFunc(f.Subject, name)
	named.Rows = slices.Clone(f.Rows)
	for i := range named.Rows {
		named.Rows[i].Text = objectID.ReplaceAllStringFunc(named.Rows[i].Text, name)
	}
	return &named
}
