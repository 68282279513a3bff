package admin

import (
	"context"
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// eraseNotesBefore erases the notes that quote some texts, if the rules accept the removal of these texts. Afterwards,
// an interrupted request could not find the notes again. The pool does it, because the caller may not know of reports.
func (a *API) eraseNotesBefore(ctx context.Context, removals []chat.Request, notes []*chat.EraseTexts) error {
	if len(notes) == 0 {
		return nil
	}
	s, env := a.Pool.Scratch(), a.core.TrialEnv()
	env.Trial = false // a trial needs neither an approval nor a fresh sign-in
	for _, request := range removals {
		if _, err := chat.Decide(s, request, env); err != nil {
			return err
		}
	}
	pool := chat.Origin{By: event.Principal(s.PoolURI()), Node: a.Node}.AsPool()
	for _, c := range notes {
		if _, err := a.core.Persist(ctx, chat.Request{Origin: pool, Command: c}); err != nil {
			return err
		}
	}
	return nil
}

// eraseNotesOnBlockedTexts prepares the approval of a removal that has selected only blocked texts.
func (a *API) eraseNotesOnBlockedTexts(r *http.Request, approval chat.Request, plan chat.Plan) error {
	erase, ok := plan.Commands[0].(*chat.EraseTexts)
	if !ok || erase.Room == "" || a.Traces == nil || core.AsksWhatIf(r) {
		return nil
	}
	x := removal{a: a, s: a.Pool.State()}
	quotes := x.a.Traces.QuotesBy(x.s, erase.Room, x.hits)
	if err := quotes.AddMatched(r.Context(), textsErasedBy(plan)); err != nil {
		return err
	}
	searches, _, err := quotes.Commands(r.Context(), false)
	if err != nil {
		return err
	}
	return a.eraseNotesBefore(r.Context(), []chat.Request{approval}, append(searches, quotes.Notes()...))
}
