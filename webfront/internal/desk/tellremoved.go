package desk

import (
	"cmp"
	"context"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// ofCategoryRemoval returns the sentence for a removed category, whose name only earlier events have.
func (t *teller) ofCategoryRemoval(ctx context.Context, removed *event.CategoryRemoved) (_ string, err error) {
	if t.categories == nil {
		t.categories = map[event.CategoryID]string{}
		err = t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
			switch v := e.Event.(type) {
			case *event.CategoryCreated:
				t.categories[v.Category] = v.Info.Name
			case *event.CategoryChanged:
				t.categories[v.Category] = v.Info.Name
			}
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindCategoryCreated, event.KindCategoryChanged)})
	}
	return "Removed the category " + quoted(cmp.Or(t.categories[removed.Category], string(removed.Category))), err
}

// ofRevocation returns the sentence for a revoked token, whose owner only an earlier event has.
func (t *teller) ofRevocation(ctx context.Context, revoked *event.TokenRevoked) (what string, err error) {
	if t.tokenOwners == nil {
		t.tokenOwners = map[event.TokenID]string{}
		err = t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
			if v, ok := e.Event.(*event.TokenIssued); ok {
				t.tokenOwners[v.Token] = t.actor(v.Admin, e.At).Name
			}
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindTokenIssued)})
	}
	what = "Revoked the token " + string(revoked.Token)
	if owner := t.tokenOwners[revoked.Token]; owner != "" {
		what += " of " + owner
	}
	return what, err
}
