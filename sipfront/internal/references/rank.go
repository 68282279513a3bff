package references

import (
	"context"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/sipfront/internal/display"
)

// neighbours is how many messages before and after a message are looked at for its rank.
const neighbours = 32

// rank returns display.Reference.Rank for one of some known messages, which the history may no longer have. A wrong
// rank would name another message, so the result is 0 if one of the earlier messages of that second may be missing.
func rank(ctx context.Context, pool gate.Pool, room event.RoomID, id uint64, known display.References) (int, error) {
	list, err := gate.Headers(ctx, pool, room, id-min(id-1, neighbours), id+neighbours)
	if err != nil {
		return 0, err
	}
	message := known[id]
	sameSecond := func(r display.Reference) bool { return r.At.UTC().Unix() == message.At.UTC().Unix() }
	around, followed := display.References{}, false
	for _, m := range list {
		around[m.ID] = display.Reference{By: m.By, At: m.At}
		followed = followed || m.ID > id && m.By == message.By && sameSecond(around[m.ID]) && !m.Replaces.Any()
	}
	earlier := 0
	for other := id - 1; other > 0; other-- {
		r, kept := around[other]
		if !kept {
			r = known[other]
		}
		if r.By == "" {
			return 0, nil
		}
		if !sameSecond(r) {
			break
		}
		if r.By == message.By {
			earlier++
		}
	}
	if earlier == 0 && !followed {
		return 0, nil
	}
	return earlier + 1, nil
}
