package im

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	gapSetting = "sipGap"
	// maxGaps keeps devices that never come back from using up the settings of their user.
	maxGaps = 200
)

// Gaps remembers which devices the server has taken out of a room, until they are told. A gap is
// a setting of the user, so that every node knows it. The zero value is ready, and safe for concurrent use.
type Gaps struct {
	unstored Recent[gap] // the pool has refused them, as it does without a leader
}

type gap struct {
	user     event.Principal
	instance uint64
}

func gapOf(device chat.Origin, room event.RoomID) gap {
	sum := sha256.Sum256([]byte(string(room) + " " + string(device.Endpoint)))
	return gap{device.By, binary.BigEndian.Uint64(sum[:])}
}

// Add notes a gap, and forgets two older ones of the user if there are too many.
func (g *Gaps) Add(pool gate.Pool, device chat.Origin, room event.RoomID) {
	stored := slices.Collect(pool.State().Settings(device.By))
	stored = slices.DeleteFunc(stored, func(s chat.PublishedSetting) bool { return s.Category != gapSetting })
	slices.SortFunc(stored, func(a, b chat.PublishedSetting) int { return cmp.Compare(b.PublishedAt, a.PublishedAt) })
	if len(stored) >= maxGaps { // at random, because the gaps of one device come together and see the same state
		older := stored[maxGaps/2:]
		for _, i := range rand.Perm(len(older))[:2] {
			removeGap(pool, device, older[i].Instance)
		}
	}
	added := gapOf(device, room)
	publish := &chat.PublishSetting{Setting: event.Setting{Category: gapSetting, Instance: added.instance}}
	pool.Submit(chat.Request{Origin: device, Command: publish}, func(_ chat.Outcome, err error) {
		if err != nil && !errors.Is(err, chat.ErrConflict) { // after a conflict, the pool has the gap already
			g.unstored.Add(added)
		}
	})
}

// Take forgets a gap, and reports whether there was one.
func (g *Gaps) Take(pool gate.Pool, st *chat.State, device chat.Origin, room event.RoomID) bool {
	taken := gapOf(device, room)
	_, stored := st.Setting(device.By, gapSetting, taken.instance)
	if stored {
		removeGap(pool, device, taken.instance)
	}
	return g.unstored.Take(taken) || stored
}

// removeGap ignores a failure, after which the device is only told once more.
func removeGap(pool gate.Pool, device chat.Origin, instance uint64) {
	remove := &chat.RemoveSetting{Category: gapSetting, Instance: instance}
	pool.Submit(chat.Request{Origin: device, Command: remove}, func(chat.Outcome, error) {})
}

// IsOwnRefusal reports whether the client itself has declined a probe, as a busy phone does (RFC 3261 section 11.2).
// 480 can also come from a proxy that has lost the client.
func IsOwnRefusal(status int) bool {
	return slices.Contains([]int{405, 486, 491, 501, 600, 603}, status)
}
