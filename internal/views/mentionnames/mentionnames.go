// Package mentionnames reads from the log which names a mention can stand for in the compliance search.
package mentionnames

import (
	"context"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/text/compliancequery"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Cache remembers the present and former names of all people, so that a search reads only new events. The zero value
// is ready, and any goroutine may use it.
type Cache struct {
	mu       panics.Mutex
	offset   event.Offset // of the last event that it knows
	byPerson map[event.UserID][]string
	all      compliancequery.Names
}

var namingEvents = auditindex.All{auditindex.Kinds(
	event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindFormerAddressImported)}

// UpTo returns at least the names that people have had up to a state. index may be nil.
func (c *Cache) UpTo(ctx context.Context, st *chat.State, log auditindex.Source, index *auditindex.Index,
) (*compliancequery.Names, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := index.Find(c.offset+1, st.Offset(), namingEvents).Skim(ctx, log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.UserCreated:
			c.add(st, v.User, e.At, v.Info.DisplayName)
		case *event.UserChanged:
			c.add(st, v.User, e.At, v.Info.DisplayName)
		case *event.UserRenamed:
			c.add(st, v.To, e.At, v.Info.DisplayName)
		case *event.FormerAddressImported:
			c.add(st, v.User, v.Until, v.DisplayName)
		}
		c.offset = e.Offset
		return nil
	})
	if err != nil {
		return nil, err
	}
	c.offset = max(c.offset, st.Offset())
	return c.all.Snapshot(), nil
}

// add gives a name to the person who had an address at a time. Each of their addresses stands for each of their names.
func (c *Cache) add(st *chat.State, address event.Principal, at event.Time, name string) {
	c.all.Add(address.Unparked(), name)
	person, known := st.People().At(address, at)
	if !known {
		return
	}
	if c.byPerson == nil {
		c.byPerson = map[event.UserID][]string{}
	}
	if !slices.Contains(c.byPerson[person.ID], name) {
		c.byPerson[person.ID] = append(c.byPerson[person.ID], name)
	}
	for _, owner := range st.People().Addresses(person.ID) {
		for _, name := range c.byPerson[person.ID] {
			c.all.Add(owner.Address.Unparked(), name)
		}
	}
}
