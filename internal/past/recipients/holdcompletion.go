package recipients

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"parley/internal/past/memberships"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// HoldCompleter finds what a legal hold should keep and does not, because only the log knows of it:
//
//   - direct conversations whose parties the state lacks. That happens to a hold that an earlier release has set, when
//     somebody joins one of its groups, and after an import into a pool that does not write format 0.5 yet;
//   - from format 0.8 on, the former members of its groups, if an earlier release has set the hold.
type HoldCompleter struct {
	Finder
	complete map[string]holdBasis // by the name of the hold
}

// holdBasis changes whenever a hold may need more conversations or members.
type holdBasis struct {
	revision   event.Offset
	custodians string
	imports    uint64
	format     string
}

// Missing returns the commands that complete the holds of a state. It reads the log only for holds that were incomplete
// at the last call, or that may have become so.
func (c *HoldCompleter) Missing(ctx context.Context, s *chat.State) ([]*chat.SetHold, error) {
	var commands []*chat.SetHold
	complete := map[string]holdBasis{}
	imports := sync.OnceValue(func() uint64 { return importsMark(s) })
	groups := c.Memberships(ctx, s)
	for hold := range s.Holds().All() {
		if hold.Released || len(hold.Info.Authors) == 0 {
			continue
		}
		basis := holdBasis{hold.Revision, string(holds.Fingerprint(hold.People(s.People()))), imports(), s.Format()}
		if c.complete[hold.Name] == basis {
			complete[hold.Name] = basis
			continue
		}
		command, err := c.completion(ctx, s, &hold, groups)
		switch {
		case err != nil:
			return nil, fmt.Errorf("legal hold %q: %w", hold.Name, err)
		case command == nil:
			complete[hold.Name] = basis
		default:
			commands = append(commands, command)
		}
	}
	c.complete = complete
	return commands, nil
}

// completion returns the command that completes a hold, or nil if the hold is complete.
func (c *HoldCompleter) completion(ctx context.Context, s *chat.State, hold *holds.Hold, groups Memberships,
) (_ *chat.SetHold, err error) {
	command := &chat.SetHold{Hold: hold.Name, Info: hold.Info, Revision: hold.Revision}
	next := *hold
	if s.Uses(event.Format08) {
		if command.FormerMembers, err = groups.MissingIn(hold); err != nil {
			return nil, err
		}
	}
	if len(command.FormerMembers) > 0 {
		next.Members = s.HoldAfter(hold.Name, hold.Info, command.FormerMembers...).Members
	}
	rooms, err := c.UnrecordedConversations(ctx, s, &next)
	if err != nil {
		return nil, err
	}
	command.Info.Conversations = slices.Compact(slices.Sorted(slices.Values(append(rooms, hold.Info.Conversations...))))
	if len(command.FormerMembers) == 0 && len(command.Info.Conversations) == len(hold.Info.Conversations) {
		return nil, nil
	}
	return command, nil
}

// Memberships returns who was in which group up to a state.
type Memberships func() (*memberships.History, error)

// Memberships returns a function that reads the log once, and only if it is called.
func (f Finder) Memberships(ctx context.Context, s *chat.State) Memberships {
	return sync.OnceValues(func() (*memberships.History, error) { return memberships.Read(ctx, f.Log, f.Index, s) })
}

// MissingIn returns the people who were in a group of a hold during the hold's period, and are not its members.
func (read Memberships) MissingIn(hold *holds.Hold) (missing []event.FormerMember, err error) {
	for group := range hold.Groups() {
		history, err := read()
		if err != nil {
			return nil, err
		}
		for _, id := range history.During(group, event.Period{Since: hold.Info.From, Until: hold.Info.To}) {
			if !hold.HasMember(group, id) {
				missing = append(missing, event.FormerMember{Group: group, ID: id})
			}
		}
	}
	return missing, nil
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
