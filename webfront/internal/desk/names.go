package desk

import (
	"context"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/spans"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Names remembers the present and former names of all people, so that a search reads only new events. The zero value
// is ready, and any goroutine may use it.
type Names struct {
	mu       panics.Mutex
	offset   event.Offset // of the last event that it knows
	byPerson map[event.UserID][]string
	all      compliancequery.Names
}

var namingEvents = auditindex.All{auditindex.Kinds(
	event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindFormerAddressImported)}

// Compile returns the matcher of the compliance search for the Text and Match of a query. It refuses invalid ones.
func (d *Desk) Compile(ctx context.Context, q event.Query) (*compliancequery.Query, error) {
	var all *compliancequery.Names
	if names := d.Names; names != nil && q.Text != "" {
		names.mu.Lock()
		defer names.mu.Unlock()
		if err := names.catchUp(ctx, d); err != nil {
			return nil, err
		}
		all = &names.all
	}
	compile := compliancequery.CompileAsWords // as release 0.6 understands the record of the search
	if d.State.Uses(event.Format07) {
		compile = compliancequery.Compile
	}
	compiled, err := compile(q, all)
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	return compiled, nil
}

func (n *Names) catchUp(ctx context.Context, d *Desk) error {
	err := d.each(ctx, n.offset+1, d.State.Offset(), func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.UserCreated:
			n.add(d.State, v.User, e.At, v.Info.DisplayName)
		case *event.UserChanged:
			n.add(d.State, v.User, e.At, v.Info.DisplayName)
		case *event.UserRenamed:
			n.add(d.State, v.To, e.At, v.Info.DisplayName)
		case *event.FormerAddressImported:
			n.add(d.State, v.User, v.Until, v.DisplayName)
		}
		n.offset = e.Offset
		return nil
	}, namingEvents)
	if err == nil {
		n.offset = max(n.offset, d.State.Offset())
	}
	return err
}

// add gives a name to the person who had an address at a time. Each of their addresses stands for each of their names.
func (n *Names) add(st *chat.State, address event.Principal, at event.Time, name string) {
	n.all.Add(address.Unparked(), name)
	person, known := st.People().At(address, at)
	if !known {
		return
	}
	if n.byPerson == nil {
		n.byPerson = map[event.UserID][]string{}
	}
	if !slices.Contains(n.byPerson[person.ID], name) {
		n.byPerson[person.ID] = append(n.byPerson[person.ID], name)
	}
	for _, owner := range st.People().Addresses(person.ID) {
		for _, name := range n.byPerson[person.ID] {
			n.all.Add(owner.Address.Unparked(), name)
		}
	}
}

// earlierAccounts is a state that also knows the accounts that were removed or renamed before it was loaded.
type earlierAccounts struct {
	*chat.State
	spans func(text string, by event.Principal, at event.Offset) ([]spans.Span, bool)
}

func (p earlierAccounts) Spans(text string, by event.Principal, at event.Offset) []spans.Span {
	if p.spans != nil {
		if all, ok := p.spans(text, by, at); ok {
			return all
		}
	}
	return p.State.Spans(text, by, at)
}

// AsRead returns the text of a message with the names of the mentioned people.
func (d *Desk) AsRead(text string, by event.Principal, offset event.Offset, at event.Time) string {
	return asread.Text(earlierAccounts{d.State, d.Spans}, text, by, offset, at)
}
