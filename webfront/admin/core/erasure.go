package core

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/internal/text/textkinds"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
)

// PreviewErasure says what an order would erase and keep.
func (a *Server) PreviewErasure(ctx context.Context, s *chat.State, order *event.ErasureOrdered,
) (out adminapi.UserErased, plan *traces.PersonPlan, err error) {
	if a.Traces == nil {
		return out, nil, chat.Refuse(chat.CodeUnsupported, "this server cannot erase the texts of a person")
	}
	plan, err = a.Traces.PreviewPerson(ctx, s, order)
	if err != nil {
		return out, nil, err
	}
	out.User = order.User
	out.Stays = slices.Concat(countedStays(plan), delaysOf(s, plan), accountsOf(s, order))
	for _, kind := range textkinds.All() {
		switch {
		case !kind.Erased.Has(textkinds.WithPerson):
			out.Stays = append(out.Stays, adminapi.KeptTexts{Kind: kind.Name, Cause: "declared", Why: kind.Stays})
		case traces.IsCounted(kind):
			out.Erased = append(out.Erased, adminapi.ErasedTexts{Kind: kind.Name, Count: new(plan.Erased[kind])})
		default:
			out.Erased = append(out.Erased, adminapi.ErasedTexts{Kind: kind.Name})
		}
	}
	out.Stays = append(out.Stays, alwaysListed()...)
	return out, plan, nil
}

// alwaysListed returns what every answer names, whether or not the person has any of it.
func alwaysListed() []adminapi.KeptTexts {
	var uncounted []string
	for _, kind := range textkinds.All() {
		if kind.Erased.Has(textkinds.WithPerson) && !traces.IsCounted(kind) {
			uncounted = append(uncounted, kind.Name)
		}
	}
	return []adminapi.KeptTexts{
		{Kind: "texts that an open review needs, and messages and reactions in their rooms", Cause: "review",
			Why: "if there are any, they go when the review ends, or a violation is released. " +
				"Users no longer see any message of the person. Every answer has this line"},
		{Kind: strings.Join(uncounted, ", "), Cause: "uncounted",
			Why: "if there are any, they stay while a legal hold or a minimum retention covers them"},
		{Kind: "verdicts, and notes on other people's texts", Cause: "declared",
			Why: "they are records of the organisation"},
		{Kind: "uploads that were never posted", Cause: "uncounted",
			Why: "if there are any, they expire as usual, unless a legal hold or a minimum retention covers them"},
		{Kind: "who reported which message, and for which reason", Cause: "declared",
			Why: "reports, if there are any, are records of the organisation"},
		{Kind: "who did what and when, with network addresses", Cause: "identity",
			Why: "the audit log keeps its events, so that proofs stay valid"},
		{Kind: "messages of other people", Cause: "others",
			Why: "they can quote the person, or link to the person's files"},
		{Kind: "archives, backups, exports and devices", Cause: "outside", Why: "these copies are outside the pool"},
	}
}

func countedStays(plan *traces.PersonPlan) (out []adminapi.KeptTexts) {
	for stay, count := range plan.Stays {
		kept := adminapi.KeptTexts{Kind: stay.Kind.Name, Cause: string(stay.Cause), Count: count}
		switch stay.Cause {
		case traces.CauseHold:
			kept.Why = fmt.Sprintf("they stay at least while legal hold %q covers them", stay.Name)
		case traces.CauseRetention:
			kept.Why = "they go after a minimum retention of " + plain.Count(stay.Days, "day")
		case traces.CauseInUse:
			kept.Why = fmt.Sprintf("room %q shows them now; they go after somebody changes them", stay.Name)
		case traces.CauseEarlierRelease:
			kept.Why = "an earlier release stored them in a part of the audit log that cannot be erased"
		case traces.CauseImport:
			kept.Why = "they are a part of other people's imported messages"
		}
		out = append(out, kept)
	}
	slices.SortFunc(out, func(a, b adminapi.KeptTexts) int {
		return cmp.Or(cmp.Compare(a.Why, b.Why), cmp.Compare(a.Kind, b.Kind))
	})
	return out
}

func delaysOf(s *chat.State, plan *traces.PersonPlan) (out []adminapi.KeptTexts) {
	for feed := range s.Feeds() {
		if feed.Removed || !feed.IsArchive() {
			continue
		}
		why := fmt.Sprintf("they go when archive feed %q has delivered them and their removal", feed.Name)
		if feed.Paused {
			why += "; it is paused"
		}
		out = append(out, adminapi.KeptTexts{Kind: "erased texts on the nodes' disks", Cause: "feed", Why: why})
	}
	if n := len(plan.Earlier); n > 0 {
		const why = "they are not counted again, and stay while a legal hold or a minimum retention covers them"
		kind := fmt.Sprintf("texts that the erasure in event %d has covered", plan.Earlier[n-1].Offset)
		out = append(out, adminapi.KeptTexts{Kind: kind, Cause: "earlier_order", Why: why})
	}
	return out
}

// accountsOf names the person's account, and the other people who have had its address.
func accountsOf(s *chat.State, order *event.ErasureOrdered) (out []adminapi.KeptTexts) {
	if _, exists := s.User(order.User); exists {
		out = append(out, adminapi.KeptTexts{Kind: "the account, and what it writes from now on", Cause: "identity",
			Why: "disable or remove it separately"})
	}
	for _, owner := range s.People().Owners(order.User.Unparked()) {
		if owner.ID != order.Person {
			out = append(out, adminapi.KeptTexts{Kind: "texts of another owner of this address", Cause: "others",
				Why: fmt.Sprintf("if that is the same person, also erase the id %s", owner.ID)})
		}
	}
	return out
}

// orderIn returns the order to erase a person among some events, or nil.
func orderIn(events []event.Draft) *event.ErasureOrdered {
	for _, e := range events {
		if order, ok := e.Event.(*event.ErasureOrdered); ok {
			return order
		}
	}
	return nil
}

// effectOfOrder gives an approver the preview that the applicant has had.
func (x *effectCounter) effectOfOrder(ctx context.Context, order *event.ErasureOrdered) (*adminapi.Effect, error) {
	preview, plan, err := x.api.PreviewErasure(ctx, x.before, order)
	if err != nil {
		return nil, err
	}
	out := &adminapi.Effect{Rooms: []adminapi.RoomEffect{}, People: []adminapi.PersonEffect{}}
	for id, messages := range plan.Rooms {
		room, _ := x.before.Room(id)
		out.Rooms = append(out.Rooms, adminapi.RoomEffect{ID: id, Room: room.Info.Name, Erased: messages})
		out.Erased += messages
	}
	fillEffect(out, x.before, nil)
	summarizeEffect(out, out.Erased > 0)
	for _, texts := range preview.Erased {
		out.Summary = append(out.Summary, "erases "+texts.String())
	}
	for _, texts := range preview.Stays {
		out.Summary = append(out.Summary, "keeps "+texts.String())
	}
	return out, nil
}
