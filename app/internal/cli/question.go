package cli

import (
	"context"
	"maps"
	"net/url"
	"strings"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/internal/text/plain"
)

// confirm asks the question of a verb, if it has one. A question with a count needs a preview of the request first.
func (r *verbRun) confirm(ctx context.Context, req apiclient.Request, arg []string) error {
	if r.v.Question == "" || !r.a.Asks(&r.changes) {
		return nil
	}
	count := ""
	question, afterWarnings := strings.CutPrefix(r.v.Question, verbs.AfterWarnings)
	if afterWarnings || strings.Contains(question, verbs.Count) {
		preview := req
		preview.Query = url.Values{"what_if": {"true"}}
		maps.Copy(preview.Query, req.Query)
		r.a.WarnOnce() // the change has the warnings of its preview
		var answer struct{ Messages int }
		if err := r.a.Pool().Do(ctx, preview, &answer); err != nil {
			return shell.Failed(r.v.Words, err)
		}
		count = plain.Count(answer.Messages, "message")
	}
	question = strings.NewReplacer("%s", strings.Join(arg, " "), verbs.Count, count).Replace(question)
	return shell.Failed(r.v.Words, r.a.Confirm(&r.changes, question))
}
