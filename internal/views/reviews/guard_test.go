package reviews

import (
	"context"
	"errors"
	"math"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func TestGuardHidesTheRefusalOnANodeThatLags(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	guard := Guard{State: chat.NewState,
		ReviewedUpTo: func(context.Context, event.RoomID) (event.Offset, error) { return math.MaxInt64, nil }}
	attempts := 0
	isNeeded, err := guard.Submit(ctx, "room", 1, func(event.Offset) error {
		attempts++
		if attempts == 2 {
			cancel()
		}
		return chat.Refuse(chat.CodeConflict, "outdated").Because(chatcmd.CauseOutdatedReviews, "")
	})
	if isNeeded || attempts < 2 || !errors.Is(err, context.Canceled) {
		t.Errorf("got %t, %v after %d attempts", isNeeded, err, attempts)
	}
}
