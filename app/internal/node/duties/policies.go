package duties

import (
	"context"

	"parley/internal/text/lexicon"
	"parley/internal/views/policycache"
	"parley/projections/chat"
)

// CompilePolicies keeps the content policies in force compiled, so that no post waits when this node becomes leader.
func (a *Agent) CompilePolicies(ctx context.Context) error { return a.Policies.Update(ctx, a.State()) }

// Sender returns whose later commands must wait while a command waits for a content policy.
func Sender(r chat.Request) string { return string(r.By) }

// compilingError makes the sequencer postpone a command until a list of terms is ready.
type compilingError struct{ *policycache.Entry }

func (compilingError) Error() string { return "a content policy is being compiled" }

// takeLexiconsFrom keeps the decider from compiling and from waiting. It notes a missing lexicon in d.awaited, because
// the rules may turn the refusal into another result, such as a lapsed request for approval.
func (d *decider) takeLexiconsFrom(get func([]string, lexicon.Options) *policycache.Entry) {
	d.lexicons.Source = func(terms []string, options lexicon.Options) (*lexicon.Lexicon, error) {
		entry := get(terms, options)
		if entry.IsReady() {
			return entry.Wait()
		}
		d.awaited = entry
		return nil, chat.Refuse(chat.CodeUnavailable, "%v", compilingError{entry})
	}
}
