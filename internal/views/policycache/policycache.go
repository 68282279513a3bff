// Package policycache has the compiled content policies of one node. The sequencer, previews and trials share them.
//
// The key is a hash of the terms and options. A revision would not do: the leader needs the terms before they have one,
// and after a lost entry the same revision can have other terms.
package policycache

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat"
)

// A draft is a list that was compiled for a preview, a trial or a change, and has not come into force.
const (
	maxDrafts     = 4
	draftLifetime = time.Minute // after its last use
)

// Job is the name of the job that calls Update.
const Job = "content-policies"

// Cache is safe for concurrent use. The zero value is empty.
type Cache struct {
	Panics *panics.Recorder // a node needs it, because a list that panics would end every node

	mu      panics.Mutex
	entries map[key]*Entry

	compiling panics.PlainMutex // one list at a time, which leaves processors for chat

	inForce map[event.Offset]*Entry // by revision; only Update uses it
}

type key [sha256.Size]byte

// Entry is a list of terms that is compiled, or will be.
type Entry struct {
	key     key
	terms   []string
	options lexicon.Options
	used    time.Time // guarded by Cache.mu

	ready   chan struct{}
	lexicon *lexicon.Lexicon
	err     error
}

// Ready is closed when the list is compiled.
func (e *Entry) Ready() <-chan struct{} { return e.ready }

// IsReady reports whether Wait returns at once.
func (e *Entry) IsReady() bool {
	select {
	case <-e.ready:
		return true
	default:
		return false
	}
}

// Wait returns the result of lexicon.Compile.
func (e *Entry) Wait() (*lexicon.Lexicon, error) {
	<-e.ready
	return e.lexicon, e.err
}

func keyOf(terms []string, options lexicon.Options) key {
	hash := sha256.New()
	buffer := fmt.Append(nil, options)
	hash.Write(buffer)
	for _, term := range terms {
		buffer = append(binary.AppendUvarint(buffer[:0], uint64(len(term))), term...)
		hash.Write(buffer)
	}
	return key(hash.Sum(nil))
}

// Get returns the entry of some terms without waiting. It compiles new ones in the background.
func (c *Cache) Get(terms []string, options lexicon.Options) *Entry {
	if entry := c.unfinished(terms, options); entry != nil {
		return entry
	}
	wanted := keyOf(terms, options)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = map[key]*Entry{}
	}
	entry := c.entries[wanted]
	if entry == nil {
		entry = &Entry{key: wanted, terms: terms, options: options, ready: make(chan struct{})}
		c.entries[wanted] = entry
		go c.compile(entry)
	}
	entry.used = time.Now()
	return entry
}

// unfinished finds a list that is being compiled. It is far quicker than hashing, and every waiting post asks for it.
func (c *Cache) unfinished(terms []string, options lexicon.Options) *Entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entry := range c.entries {
		if !entry.IsReady() && entry.options == options && slices.Equal(entry.terms, terms) {
			return entry
		}
	}
	return nil
}

func (c *Cache) compile(entry *Entry) {
	c.compiling.Lock()
	defer c.compiling.Unlock()
	defer close(entry.ready)
	entry.err = c.Panics.Contain(panics.Place{Kind: panics.Job, Name: Job}, func() (err error) {
		entry.lexicon, err = lexicon.Compile(entry.terms, entry.options)
		return err
	})
	if errors.As(entry.err, new(*panics.Panic)) {
		entry.err = chat.Refuse(chat.CodeInternal, "%v", entry.err)
	}
}

// BlockingLexicons returns lexicons for decisions outside the sequencer, which can wait. If c is nil, they compile for
// themselves.
func (c *Cache) BlockingLexicons() *chat.Lexicons {
	if c == nil {
		return new(chat.Lexicons)
	}
	return &chat.Lexicons{Source: func(terms []string, options lexicon.Options) (*lexicon.Lexicon, error) {
		return c.Get(terms, options).Wait()
	}}
}

// Update compiles the policies of a committed state, and frees ended revisions and old drafts. Only one goroutine may
// call it.
func (c *Cache) Update(ctx context.Context, s *chat.State) error {
	inForce := map[event.Offset]*Entry{}
	var invalid []error
	for policy := range s.ContentPolicies() {
		entry := c.inForce[policy.Revision]
		if entry == nil {
			entry = c.Get(policy.Info.Terms, lexicon.OptionsOf(&policy.Info))
		}
		inForce[policy.Revision] = entry
		select {
		case <-entry.ready:
		case <-ctx.Done():
			return ctx.Err()
		}
		if entry.err != nil { // it may quote a term
			invalid = append(invalid, fmt.Errorf("this version cannot apply the content policy of event %d; "+
				"a compliance officer must set it again", policy.Revision))
		}
	}
	c.retain(inForce)
	return errors.Join(invalid...)
}

// retain keeps the given entries, those that are being compiled, and the newest drafts.
func (c *Cache) retain(inForce map[event.Offset]*Entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entry := range c.inForce {
		delete(c.entries, entry.key)
	}
	var drafts []*Entry
	for _, entry := range c.entries {
		if entry.IsReady() {
			drafts = append(drafts, entry)
		}
	}
	slices.SortFunc(drafts, func(a, b *Entry) int { return b.used.Compare(a.used) })
	for i, draft := range drafts {
		if i >= maxDrafts || time.Since(draft.used) > draftLifetime {
			delete(c.entries, draft.key)
		}
	}
	for _, entry := range inForce {
		c.entries[entry.key] = entry
	}
	c.inForce = inForce
}
