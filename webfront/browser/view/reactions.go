package view

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

// Reactions are those to one message.
type Reactions struct {
	Offset event.Offset `json:"offset"` // of their last change: the higher one is newer
	List   []Reaction   `json:"list"`
	Mine   *[]string    `json:"mine,omitempty"` // the user's emoji; nil: they are as before
}

// Reaction is an emoji below a message.
type Reaction struct {
	Emoji  string   `json:"emoji"`
	Count  uint64   `json:"count"`
	People []Person `json:"people,omitempty"` // all of them, or some
}

// namedAtMost is how many reactions to a message are shown with a name.
const namedAtMost = 50

// Timeline returns the timeline of the pool, or errors.ErrUnsupported if it has none.
func (v *Reader) Timeline(ctx context.Context) (history.Timeline, error) {
	from, ok := v.Pool.(history.Timelines)
	if !ok {
		return history.Timeline{}, errors.ErrUnsupported
	}
	return from.Timeline(ctx)
}

// ReactionsTo returns the reactions to those of some messages that have ever had any. With a user they have Mine.
func (v *Reader) ReactionsTo(
	ctx context.Context, room event.RoomID, ids []uint64, user event.Principal,
) (map[uint64]*Reactions, error) {
	t, err := v.Timeline(ctx)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	sums, err := t.ReactionsTo(room, ids)
	if err != nil {
		return nil, err
	}
	st, out := v.Pool.State(), map[uint64]*Reactions{}
	for id, sum := range sums {
		r := &Reactions{Offset: sum.Offset, List: []Reaction{}}
		for _, n := range sum.Counts {
			r.List = append(r.List, Reaction{Emoji: n.Emoji, Count: n.People})
		}
		some, err := t.Reactors(room, id, "", namedAtMost)
		if err != nil {
			return nil, err
		}
		slices.SortStableFunc(some, func(a, b history.Reactor) int { return cmp.Compare(a.At, b.At) })
		for _, x := range some {
			if i := sum.Find(x.Emoji); i >= 0 {
				r.List[i].People = append(r.List[i].People, ActorOf(st, x.By, x.At, x.Bot))
			}
		}
		if out[id] = r; user == "" {
			continue
		}
		own, err := t.ReactorsAs(st, room, id, user)
		if err != nil {
			return nil, err
		}
		mine := []string{}
		for _, x := range own {
			if i := sum.Find(x.Emoji); i >= 0 {
				mine = append(mine, sum.Counts[i].Emoji)
			}
		}
		r.Mine = &mine
	}
	return out, nil
}
