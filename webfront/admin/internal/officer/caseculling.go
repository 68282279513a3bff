package officer

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

var cullingParams = []core.Param{
	{Name: "filter", Doc: "terms, as in the compliance search; a list has one on each line. The export produces " +
		"the hits, their threads and the messages around them, and lists the other messages without their texts"},
	{Name: "around", Kind: "integer", Doc: "with filter: how many messages on either side of a hit; default 10"},
	{Name: "withhold_message", Many: true, Doc: "ROOM/ID=REASON: a message to leave out with its versions, files " +
		"and quotations; privilege-log.csv has the reason"},
}

// readCulling adds the terms and the withheld messages of a request to a query.
func (a *API) readCulling(r *http.Request, q *adminapi.CaseQuery, termsOfHold string) (err error) {
	v := core.QueryOf(r)
	if v.Has("filter") {
		q.Filter = strings.TrimSpace(v.Get("filter"))
	}
	switch {
	case v.Has("filter") && q.Filter == "":
		return chat.Refuse(chat.CodeInvalid, "the filter is empty: give terms, or leave it out to export all messages")
	case !utf8.ValidString(q.Filter):
		return chat.Refuse(chat.CodeInvalid, "the filter is not UTF-8")
	case v.Has("around") && q.Filter == "":
		return chat.Refuse(chat.CodeInvalid, "around counts the messages beside a hit, so it needs a filter")
	case v.Has("around"):
		q.Around, err = strconv.Atoi(v.Get("around"))
		if err != nil || q.Around < 0 {
			return chat.Refuse(chat.CodeInvalid, "around=%q is not a number of messages, such as 10", v.Get("around"))
		}
	case q.Filter != "":
		q.Around = adminapi.CaseAround
	}
	for _, typed := range v.Values["withhold_message"] {
		message, err := parseWithheldMessage(typed)
		if err != nil {
			return err
		}
		q.WithholdMessages = append(q.WithholdMessages, message)
	}
	if !q.Culls() {
		return nil
	}
	q.WithoutMatches = true // a match has words of its message
	if q.Filter == "" {
		return nil
	}
	filter := v.Get("filter") // not trimmed, so that its lines keep their numbers
	terms, err := a.compileCaseTerms(r, filter, filter == termsOfHold)
	if err != nil {
		return err
	}
	q.Terms, q.Filter = terms, strings.Join(terms.list.Terms, " OR ")
	return nil
}

// withheldMessage ends the room at the first /ID=, because both a room's name and a reason can contain / and =.
var withheldMessage = regexp.MustCompile(`(?s)^(.+?)/\s*(\d+)\s*(?:=(.*))?$`)

const maxReasonCharacters = 1000

func parseWithheldMessage(typed string) (m adminapi.CaseMessage, err error) {
	parts := withheldMessage.FindStringSubmatch(typed)
	if parts != nil {
		m.Room, m.Reason = strings.TrimSpace(parts[1]), strings.TrimSpace(parts[3])
		m.ID, err = strconv.ParseUint(parts[2], 10, 64)
	}
	switch {
	case m.Room == "" || m.ID == 0 || err != nil:
		return m, chat.Refuse(chat.CodeInvalid, "cannot withhold %.200q: write ROOM/ID=REASON, such as "+
			`"Deal room/42=Legal advice"`, typed)
	case m.Reason == "":
		return m, chat.Refuse(chat.CodeInvalid, "cannot withhold %.200q: the privilege log needs a reason after "+
			"the id, such as =Legal advice", typed)
	case !utf8.ValidString(m.Reason) || strings.ContainsFunc(m.Reason, unicode.IsControl) ||
		utf8.RuneCountInString(m.Reason) > maxReasonCharacters:
		return m, chat.Refuse(chat.CodeInvalid, "cannot withhold %.200q: a reason is one line of UTF-8, with at "+
			"most %d characters", typed, maxReasonCharacters)
	}
	return m, nil
}
