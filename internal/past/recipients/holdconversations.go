package recipients

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// HoldCompleter finds the direct conversations that a legal hold should keep and does not, because they are not in its
// list and the state lacks their parties. That happens to a hold that an earlier release has set, when somebody joins
// one of its groups, and after an import into a pool that does not write format 0.5 yet.
type HoldCompleter struct {
	Finder
	complete map[string]holdBasis // by the name of the hold
}

// holdBasis changes whenever a hold may need more conversations in its list.
type holdBasis struct {
	revision   event.Offset
	custodians string
	imports    uint64
}

// Missing returns the commands that add the missing conversations to the holds of a state. It reads the log only for
// holds that were incomplete at the last call, or that may have become so.
func (c *HoldCompleter) Missing(ctx context.Context, s *chat.State) ([]*chat.SetHold, error) {
	var commands []*chat.SetHold
	complete := map[string]holdBasis{}
	imports := sync.OnceValue(func() uint64 { return importsMark(s) })
	for hold := range s.Holds().All() {
		if hold.Released || !hold.Info.KeepsConversations() {
			continue
		}
		basis := holdBasis{hold.Revision, string(holds.Fingerprint(hold.People(s.People()))), imports()}
		if c.complete[hold.Name] == basis {
			complete[hold.Name] = basis
			continue
		}
		rooms, err := c.UnrecordedConversations(ctx, s, &hold)
		if err != nil {
			return nil, fmt.Errorf("legal hold %q: %w", hold.Name, err)
		}
		info := hold.Info
		info.Conversations = slices.Compact(slices.Sorted(slices.Values(append(rooms, info.Conversations...))))
		if len(info.Conversations) == len(hold.Info.Conversations) {
			complete[hold.Name] = basis
			continue
		}
		commands = append(commands, &chat.SetHold{Hold: hold.Name, Info: info, Revision: hold.Revision})
	}
	c.complete = complete
	return commands, nil
}

// importsMark returns a number that changes when somebody may have become a party to an imported direct message.
func importsMark(s *chat.State) (mark uint64) {
	for room := range s.Rooms() {
		if room.Info.Direct == 0 && mayBeImportedConversation(s, &room) {
			mark += uint64(room.Revision) + room.LastImported
		}
	}
	return mark
}
