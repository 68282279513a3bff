package cli

import (
	"context"
	"encoding/json"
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
		var answer removalPreview
		if err := r.a.Pool().Do(ctx, preview, &answer); err != nil {
			return shell.Failed(r.v.Words, err)
		}
		count = answer.count()
	}
	question = strings.NewReplacer("%s", strings.Join(arg, " "), verbs.Count, count).Replace(question)
	return shell.Failed(r.v.Words, r.a.Confirm(&r.changes, question))
}

// removalPreview is the part of an answer to what_if that tells how many messages a removal takes.
type removalPreview struct {
	Messages *int
	Events   []struct {
		Kind     string
		Messages json.RawMessage
	}
}

// count returns the number of messages in words. Nodes before release 0.5 do not count, but may list the messages.
func (p *removalPreview) count() string {
	if p.Messages != nil {
		return plain.Count(*p.Messages, "message")
	}
	total := 0
	for _, e := range p.Events {
		switch e.Kind {
		case "messages_removed", "messages_hidden", "messages_purged", "room_removed":
			var listed []json.RawMessage
			if json.Unmarshal(e.Messages, &listed) != nil || len(listed) == 0 {
				return "all messages (this node is too old to count them)"
			}
			total += len(listed)
		}
	}
	return plain.Count(total, "message")
}
