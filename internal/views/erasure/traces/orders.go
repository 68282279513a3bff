package traces

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Order is an order to erase the texts of a person, with the offset of its event.
type Order struct {
	*event.ErasureOrdered
	Offset event.Offset
}

// Orders is a list of orders, oldest first.
type Orders []Order

// Cover reports whether one of the orders means a text.
func (all Orders) Cover(offset event.Offset, by event.Principal, at event.Time) bool {
	return slices.ContainsFunc(all, func(o Order) bool { return o.Covers(offset, by, at) })
}

// Distinct leaves out each order that a later one repeats.
func (all Orders) Distinct() (out Orders) {
	for i, o := range all {
		repeats := func(later Order) bool { return later.UpTo >= o.UpTo && slices.Equal(later.Addresses, o.Addresses) }
		if !slices.ContainsFunc(all[i+1:], repeats) {
			out = append(out, o)
		}
	}
	return out
}

// Orders returns the orders of a state. No event says that one is finished: a late end would reveal a review.
func (f *Finder) Orders(ctx context.Context, s *chat.State) (all Orders, err error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, err
	}
	from, end := span(rowOrder, "", 0, s.Offset())
	err = each(rows, from, end, func(_ []byte, t *trace) error {
		e, err := f.event(t.offset)
		if err == nil {
			all = append(all, Order{e.Event.(*event.ErasureOrdered), e.Offset})
		}
		return err
	})
	return all, err
}

// Executor carries out orders. Each run finds what is left by itself, so any node can continue an interrupted one.
// It is not safe for concurrent use.
type Executor struct {
	Finder *Finder
	State  func() *chat.State
	// Submit gives a command in the name of the pool. While automatic deletion is paused, it must fail if the
	// command Deletes.
	Submit func(context.Context, chat.Command) error

	executed map[event.Offset]pending // by the offset of the order
}

// Execute hides the messages that an order covers. Then it erases what the order covers and nothing protects. Profiles
// and the matches of messages become Leftovers.
func (x *Executor) Execute(ctx context.Context, order Order) (*PersonPlan, error) {
	hidAny, err := x.hideMessages(ctx, order)
	if err != nil {
		return nil, err
	}
	plan, err := x.Finder.planPerson(ctx, x.State(), order, x)
	if err == nil && hidAny {
		plan.pending.nextRun = true // the author may have just edited a message
	}
	return plan, err
}

// Continue executes the orders and the deferred removals of which something may have become erasable. It goes on after
// one that fails.
func (x *Executor) Continue(ctx context.Context) error {
	orders, err := x.Finder.Orders(ctx, x.State())
	if err != nil {
		return err
	}
	removals, err := x.Finder.DeferredRemovals(ctx, x.State(), 0)
	if err != nil {
		return err
	}
	if x.executed == nil {
		x.executed = map[event.Offset]pending{}
	}
	var failures []error
	run := func(ordered event.Offset, execute func() (pending, error)) {
		if err := x.executeIfDue(ctx, ordered, execute); err != nil {
			failures = append(failures, fmt.Errorf("the erasure that event %d has ordered: %w", ordered, err))
		}
	}
	for _, removal := range removals {
		run(removal.Offset, func() (pending, error) { return x.finishRemoval(ctx, removal) })
	}
	for _, order := range orders.Distinct() {
		run(order.Offset, func() (pending, error) {
			plan, err := x.Execute(ctx, order)
			if err != nil {
				return pending{}, err
			}
			return plan.pending, nil
		})
	}
	return cmp.Or(ctx.Err(), errors.Join(failures...))
}

func (x *Executor) executeIfDue(ctx context.Context, ordered event.Offset, execute func() (pending, error)) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if left, known := x.executed[ordered]; known {
		if due, err := left.isDue(ctx, x.Finder, x.State()); !due || err != nil {
			return err
		}
	}
	left, err := execute()
	if err == nil {
		x.executed[ordered] = left
	}
	return err
}

// EraseLeftovers erases the Leftovers of all rooms.
func (x *Executor) EraseLeftovers(ctx context.Context) error {
	commands, err := x.Finder.Leftovers(ctx, x.State(), "")
	for i := 0; i < len(commands) && err == nil; i++ {
		err = x.Submit(ctx, commands[i])
	}
	return err
}
