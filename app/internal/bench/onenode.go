package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
)

// Targets of a node that has its full share of the company.
const (
	allSignedInWithin = 600 // seconds
	mostSignInGrowth  = 1.3 // of its cost, from a tenth of the size
	mostMakingGrowth  = 11  // of the cost of making ten times the accounts and rooms
)

// oneNodeBench plays the company on one real node. First it signs a tenth of the people in to a pool of their own, to
// show how the costs of a sign-in and of making the company grow.
func oneNodeBench(ctx context.Context, o *options, r *report) error {
	smaller := *o
	smaller.percent = max(1, o.percent/10)
	small := newFirm(&smaller, 0)
	small.label = fmt.Sprintf("at --scale %d, ", smaller.percent)
	if smaller.percent < o.percent {
		err := small.open(ctx, r, nil)
		small.end()
		if err := errors.Join(err, os.RemoveAll(small.pool)); err != nil {
			return err
		}
	}
	f := newFirm(o, 0)
	defer f.end()
	if err := f.open(ctx, r, atMost("value", allSignedInWithin)); err != nil {
		return err
	}
	const name = "processor time of n1 for a sign-in"
	var err error
	if smaller.percent < o.percent {
		var cost, making series
		cost.add(f.signInMillis(), small.signInMillis())
		making.add(f.times.making.Seconds(), small.times.making.Seconds())
		mostMaking := atMost("ratio", float64(mostMakingGrowth*o.percent)/float64(10*smaller.percent))
		against := fmt.Sprintf("--scale %d", smaller.percent)
		err = errors.Join(r.add(name, "ms", against, cost, atMost("ratio", mostSignInGrowth), ""),
			r.add("processor time of n1 for making accounts and rooms", "s", against, making, mostMaking, ""))
	} else {
		err = r.state(name, f.signInMillis(), "ms", nil)
	}
	if err != nil {
		return err
	}
	return f.playDays(ctx, r)
}

// signInMillis returns the processor time that the real nodes have spent on the sign-in of a person of any node.
func (f *firm) signInMillis() float64 {
	return f.times.signIn.Seconds() * 1000 / float64(f.model.Connected)
}
