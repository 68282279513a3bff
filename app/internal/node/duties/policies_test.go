package duties

import (
	"errors"
	"testing"

	"parley/app/internal/node/rates"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/internal/views/policycache"
	"parley/log/event"
	"parley/projections/chat"
)

func setBlockingPolicy(terms ...string) (chat.Origin, chat.Command) {
	info := event.ContentPolicyInfo{Action: event.ActionBlock, Terms: terms}
	return chat.Origin{By: "admin:boss"}.AsPool(), &chatcmd.SetContentPolicy{Name: "Watch", Info: info}
}

func TestOnlyTextsAndChangesWaitForAPolicy(t *testing.T) {
	d, submit := deciderWithPolicies(t, rates.Limits{Posts: 1})
	d.takeLexiconsFrom(func([]string, lexicon.Options) *policycache.Entry { return new(policycache.Entry) })
	author, text := chat.Origin{By: ann, Node: "n1"}, &chatcmd.SetProfile{Status: "block"}
	officer, change := setBlockingPolicy("oak")
	before := d.state.Offset()
	for origin, command := range map[chat.Origin]chat.Command{author: text, officer: change} {
		if _, err := submit(origin, command); !errors.As(err, new(compilingError)) || d.state.Offset() != before {
			t.Errorf("%T is not postponed: %v", command, err)
		}
	}
	if _, err := submit(officer, &chatcmd.RemoveContentPolicy{Name: "flag"}); err != nil {
		t.Errorf("a command without a text: %v", err)
	}

	var cache policycache.Cache
	if err := cache.Update(t.Context(), d.state); err != nil {
		t.Fatal(err)
	}
	d.takeLexiconsFrom(cache.Get)
	if _, err := submit(author, text); err == nil || chat.AsRefusal(err).Cause != chat.CauseContentBlocked {
		t.Errorf("the text must be blocked, and waiting must not have used the author's one post: %v", err)
	}
}
