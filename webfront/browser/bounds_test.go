package browser

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// A page is told of the newest unseen mentions of a room. The list of mentions looks behind the user's own messages.
func TestManyMentions(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	bob := h.inside(t, lobby)
	alice := h.tab(t).signIn("alice")
	const byBob, byAlice = view.MaxUnseen + 10, maxMentioned + 1
	for range byBob {
		h.Must(t, bob, &chat.Post{Room: lobby, Text: "@alice"})
	}
	if _, unseen := alice.listed(lobby); len(unseen) != view.MaxUnseen || unseen[view.MaxUnseen-1] != byBob {
		t.Errorf("the page is told of %d mentions: %v", len(unseen), unseen)
	}
	for range byAlice {
		alice.says(lobby, "a note to @alice")
	}
	var found Found
	alice.ask("GET", "/mentions", nil, &found, 200)
	if len(found.Hits) != maxUnseenMentions || found.Hits[0].Message.ID != byBob {
		t.Errorf("the list has %d mentions: %.500v", len(found.Hits), fmt.Sprint(found.Hits))
	}
}

// poolWithFailingReactions cannot read reactions while failing is set.
type poolWithFailingReactions struct {
	*pool
	failing atomic.Bool
}

func (p *poolWithFailingReactions) Timeline(ctx context.Context) (history.Timeline, error) {
	if p.failing.Load() {
		return history.Timeline{}, errors.New("the disk is broken")
	}
	return p.pool.Timeline(ctx)
}

func TestPagesReloadIfReactionsCannotBeRead(t *testing.T) {
	broken := new(poolWithFailingReactions)
	h := newHouse(t, func(c *Config) { broken.pool, c.Pool = c.Pool.(*pool), broken })
	lobby := h.rooms["Lobby"]
	bob, alice := h.inside(t, lobby), h.tab(t).signIn("alice")
	alice.listen()
	alice.ask("POST", "/rooms/"+string(lobby)+"/enter", nil, nil, 200)
	posted := h.Must(t, bob, &chat.Post{Room: lobby, Text: "lunch?"})
	subject := event.Subject{MessageID: 1, MessageOffset: posted.Offset, PostedAt: posted.At}
	broken.failing.Store(true)
	h.Must(t, bob, &chat.React{Room: lobby, To: chat.Target{Subject: subject, Seen: posted.Offset}, Emoji: "👍"})
	if told := alice.want("cleared"); told.Room != lobby {
		t.Errorf("told %+v", told)
	}
}
