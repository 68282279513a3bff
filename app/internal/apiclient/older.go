package apiclient

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/projections/chat"
)

// olderTexts are refusals of the releases before 0.4. A group in a pattern is the quoted subject.
var olderTexts = []struct {
	status int
	detail *regexp.Regexp
	cause  chat.Cause
}{
	{http.StatusNotFound, regexp.MustCompile(`^no such resource: `), chat.CauseUnknownRoute},
	{http.StatusNotFound, regexp.MustCompile(`^the admin API is not at this address: `), chat.CauseOtherAddress},
	{http.StatusBadRequest, regexp.MustCompile(`^\S+ \S+ has no parameter (".*")$`), chat.CauseUnknownParameter},
	{
		http.StatusBadRequest,
		regexp.MustCompile(`^(?:the JSON of the request is not valid|read the body): json: unknown field (".*")$`),
		chat.CauseUnknownField,
	},
	{http.StatusConflict, regexp.MustCompile(`^the key of this request was used for another `), chat.CauseKeyReused},
}

// olderRule is how the text of a bad row ends.
var olderRule = regexp.MustCompile(`\(rule ([A-Z][0-9]+)\)$`)

// olderRepeated is how nodes before version 0.5 refuse several values of what is now a list.
var olderRepeated = regexp.MustCompile(`^parameter \w+ is given \d+ times$`)

// completeOlderProblem adds the fields that nodes before version 0.4 do not send. It has to read their texts, which
// are released and so cannot change.
func completeOlderProblem(p *adminapi.Problem) {
	for i, row := range p.Rows {
		if row.Rule != "" {
			continue
		}
		if found := olderRule.FindStringSubmatch(row.Error); found != nil {
			p.Rows[i].Rule = found[1]
		}
	}
	if olderRepeated.MatchString(p.Detail) {
		p.Detail += "; a node before release 0.5 takes only one, so run the command once for each value"
	}
	if p.Cause != "" {
		return
	}
	for _, known := range olderTexts {
		found := known.detail.FindStringSubmatch(p.Detail)
		if found == nil || p.Status != known.status {
			continue
		}
		p.Cause = known.cause
		if subject, err := strconv.Unquote(strings.Join(found[1:], "")); err == nil {
			p.Subject = subject
		}
	}
}

// IsUnknownParameter reports whether a node has refused a request because it does not know a parameter. It has then
// done nothing, and can be asked again without that parameter.
func IsUnknownParameter(err error, name string) bool {
	p, ok := errors.AsType[*adminapi.Problem](err)
	return ok && p.Cause == chat.CauseUnknownParameter && p.Subject == name
}

// explainOlderNode returns an error with advice if a node has refused a request because it does not know its route, one
// of its parameters or one of its fields. Otherwise it returns nil.
func explainOlderNode(host string, p *adminapi.Problem) error {
	var unknown string
	switch p.Cause {
	case chat.CauseUnknownRoute:
		unknown = "this request (" + p.Detail + ")"
	case chat.CauseUnknownField:
		unknown = fmt.Sprintf("the field %q of this request", p.Subject)
	case chat.CauseUnknownParameter:
		unknown = fmt.Sprintf("the parameter %q of this request", p.Subject)
	default:
		return nil
	}
	return class.Errorf(p, "the node at %s does not know %s; it probably runs an older version than this program: "+
		"see 'parley manual operate/upgrade'", host, unknown)
}
