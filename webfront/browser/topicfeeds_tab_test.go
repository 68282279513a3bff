package browser

import (
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/search"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

// indexedPool has the real search index.
type indexedPool struct {
	*pool
	index    *search.Search
	searches atomic.Int64
	behind   atomic.Bool
	timeOver atomic.Bool
}

func (p *indexedPool) FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool,
) ([]search.Hit, error) {
	defer p.searches.Add(1)
	if p.behind.Load() {
		return nil, &gate.Incomplete{Behind: true}
	}
	ctx = context.WithoutCancel(ctx) // the machine may be slow
	if err := p.index.WaitFor(ctx, p.State().Offset()); err != nil {
		return nil, err
	}
	q.By, q.During = p.State().People().Find(q.By...).Split()
	found, err := p.index.Find(ctx, q, visible)
	if p.timeOver.Load() {
		return found.Hits, &gate.Incomplete{}
	}
	return found.Hits, err
}

func newIndexedHouse(t *testing.T) (*house, *indexedPool) {
	indexed := &indexedPool{}
	h := newHouse(t, func(c *Config) { indexed.pool, c.Pool = c.Pool.(*pool), indexed })
	options := search.Options{Linger: time.Millisecond, Within: time.Hour} // the machine may be slow
	indexed.index = sure(search.New(t.Context(), t.TempDir(), h.Log, options))
	t.Cleanup(func() {
		if err := indexed.index.Close(); err != nil {
			t.Error(err)
		}
	})
	return h, indexed
}

// hitsByMessage has hits by the first versions of their messages.
type hitsByMessage map[view.SavedMessage]view.Hit

func (all hitsByMessage) add(hits ...view.Hit) {
	for _, hit := range hits {
		all[view.SavedMessage{Room: hit.Room, Message: hit.Message.ID}] = hit
	}
}

// allHits returns all pages of a search.
func (b *tab) allHits(query string) hitsByMessage {
	b.t.Helper()
	all := hitsByMessage{}
	for before := event.Offset(0); ; {
		var page Found
		b.ask("GET", fmt.Sprintf("/messages?%s&before=%d", query, before), nil, &page, 200)
		all.add(page.Hits...)
		if before = page.Before; before == 0 {
			return all
		}
	}
}

func (b *tab) saveTopicFeed(id, query string) {
	b.t.Helper()
	b.ask("PUT", "/me/topic-feeds/"+id, body{"name": id, "query": query}, nil, 200)
}

// feedTab keeps topic feeds as the web client does.
type feedTab struct {
	*tab
	open    map[string]hitsByMessage
	counts  map[string]int
	arrived int // matches

	fresh      map[string]pagestream.NewMatches
	hasCounted bool
}

func (b *tab) withTopicFeeds(open ...string) *feedTab {
	f := &feedTab{tab: b, open: map[string]hitsByMessage{}, fresh: map[string]pagestream.NewMatches{}}
	b.listenAt("/events?topic_feeds=1")
	for _, id := range open {
		f.load(id)
	}
	return f
}

func (f *feedTab) load(id string) { f.open[id] = f.allHits("topic_feed=" + id) }

// until applies events until a condition holds.
func (f *feedTab) until(what string, holds func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); {
		select {
		case told, isOpen := <-f.events:
			if !isOpen {
				f.t.Fatalf("%s: the stream has ended", what)
			}
			f.apply(&told)
		case now := <-time.After(2 * time.Millisecond):
			if now.After(deadline) {
				f.t.Fatalf("%s: the counts are %v, and the tab shows %v", what, f.counts, f.open)
			}
			f.h.front.hub.Tick()
		}
	}
}

func (f *feedTab) wantCounts(want map[string]int) {
	f.t.Helper()
	f.until(fmt.Sprint("want ", want), func() bool { return f.hasCounted && maps.Equal(f.counts, want) })
}

// newIn returns the ids of a room's messages that the stream has named as new matches of a topic feed.
func (f *feedTab) newIn(id string, room event.RoomID) (ids []uint64) {
	for _, match := range f.fresh[id].Rooms[room] {
		ids = append(ids, match[0])
	}
	return ids
}

func (f *feedTab) apply(told *pagestream.Told) {
	if told.Type == "topic_counts" {
		f.counts, f.hasCounted = told.Counts, !told.Counting
		maps.Copy(f.fresh, told.New)
	}
	for id, shown := range f.open {
		if told.Type == "topic_stale" || told.Type == "revised" && told.Messages == nil {
			f.load(id)
		} else if told.Type == "revised" {
			for _, message := range told.Messages {
				delete(shown, view.SavedMessage{Room: told.Room, Message: message})
			}
		}
	}
	for _, match := range told.Matches {
		f.arrived++
		var read Found
		if match.Hit != nil {
			read.Hits = []view.Hit{*match.Hit}
		} else if len(f.open) > 0 {
			wanted := []view.SavedMessage{{Room: match.Room, Message: match.Message}}
			f.ask("POST", "/me/topic-matches", body{"matches": wanted}, &read, 200)
		}
		for _, id := range match.TopicFeeds {
			if shown := f.open[id]; shown != nil {
				shown.add(read.Hits...)
			}
		}
	}
}
