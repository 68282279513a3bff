package core

// This file has the legal holds that keep the texts of review items.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// holdsLeftForCases is how many of the pool's legal holds a review cannot take, so that litigation never has to wait.
const holdsLeftForCases = 100

// HoldsLeftForReviews returns how many more legal holds reviews may set.
func HoldsLeftForReviews(state *chat.State) int {
	left := chat.MaxHolds - holdsLeftForCases
	for hold := range state.Holds().All() {
		if !hold.Released {
			left--
		}
	}
	return max(left, 0)
}

// ItemHoldCommand names a hold after its author and day. If that hold exists, the command changes nothing. A hold that
// has this name and keeps something else stays as it is.
func ItemHoldCommand(state *chat.State, info event.HoldInfo) *chat.SetHold {
	base := fmt.Sprintf("%.200s %s", info.Authors[0].Address(), info.From.UTC().Format(time.DateOnly))
	name := base
	for number := 2; ; number++ {
		hold, exists := state.Holds().Hold(name)
		if !exists || hold.Released {
			return &chat.SetHold{Hold: name, Info: info, Create: true}
		}
		has := &hold.Info
		isNarrowed := len(has.Rooms)+len(has.Categories) > 0 || has.FromOffset != 0 || has.AsOf != 0 || !has.WithRooms
		if !isNarrowed && sameAuthorAndDays(has, &info) {
			return &chat.SetHold{Hold: name, Info: hold.Info, Revision: hold.Revision}
		}
		name = fmt.Sprintf("%s (%d)", base, number)
	}
}

func sameAuthorAndDays(a, b *event.HoldInfo) bool {
	return a.From == b.From && a.To == b.To && slices.Equal(a.Authors, b.Authors)
}

// KeepViolations sets those holds of some review items that do not exist yet. The pool sets them, because a reviewer
// may neither set holds nor see them. For the same reason, no error names a hold. With whatIf it only checks the limit.
func (a *Server) KeepViolations(ctx context.Context, wanted []event.HoldInfo, whatIf bool) error {
	state := a.Pool.State()
	var missing []event.HoldInfo
	for _, info := range wanted {
		isListed := slices.ContainsFunc(missing, func(m event.HoldInfo) bool { return sameAuthorAndDays(&m, &info) })
		if !isListed && ItemHoldCommand(state, info).Create {
			missing = append(missing, info)
		}
	}
	if len(missing) > HoldsLeftForReviews(state) {
		return errTooManyViolations()
	}
	if whatIf {
		return nil
	}
	for _, info := range missing {
		_, err := a.submitAsPool(ctx, ItemHoldCommand(a.Pool.State(), info))
		switch {
		case errors.Is(err, chat.ErrConflict): // somebody else has just set it
			return chat.Refuse(chat.CodeUnavailable, "the verdict was not recorded; try again")
		case err != nil && chat.AsRefusal(err).Code == chat.CodeTooLarge:
			return errTooManyViolations()
		case err != nil:
			return err
		}
	}
	return nil
}

func errTooManyViolations() error {
	return chat.Refuse(chat.CodeConflict, "the verdict was not recorded, because the pool cannot keep the texts of "+
		"more violations; a compliance officer must first release legal holds that are no longer needed")
}
