package desk

import (
	"context"

	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// Compile returns the matcher of the compliance search for the Text and Match of a query. It refuses invalid ones.
func (d *Desk) Compile(ctx context.Context, q event.Query) (*compliancequery.Query, error) {
	var all *compliancequery.Names
	if q.Text != "" {
		var err error
		if all, err = d.mentionable(ctx); err != nil {
			return nil, err
		}
	}
	compiled, err := compliancequery.Compile(q, all)
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	return compiled, nil
}

// NewUsage begins to note which terms of a valid list its hits have.
func (d *Desk) NewUsage(ctx context.Context, list compliancequery.List) (*compliancequery.Usage, error) {
	all, err := d.mentionable(ctx)
	if err != nil {
		return nil, err
	}
	return compliancequery.NewUsage(list, all)
}

// mentionable returns nil if the desk looks for no names.
func (d *Desk) mentionable(ctx context.Context) (*compliancequery.Names, error) {
	if d.Names == nil {
		return nil, nil
	}
	return d.Names.UpTo(ctx, d.State, d.Log, d.Index)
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
	return asread.WithNames(earlierAccounts{d.State, d.Spans}, text, by, offset, at)
}
