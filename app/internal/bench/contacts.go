package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"
)

// nodeTimes is the processor time of all nodes in the phases of a company's run.
type nodeTimes struct{ making, signIn, day time.Duration }

// companyBench plays the company. With contacts it plays it twice, each time on a new pool, and compares the two.
func companyBench(ctx context.Context, o *options, r *report) error {
	if o.oneNode {
		return oneNodeBench(ctx, o, r)
	}
	without := newFirm(o, 0)
	if err := without.run(ctx, r); err != nil || o.contacts == 0 {
		return err
	}
	if err := os.RemoveAll(without.pool); err != nil {
		return err
	}
	with := newFirm(o, o.contacts)
	if err := with.run(ctx, r); err != nil {
		return err
	}
	if with.notified == 0 {
		return errors.New("no client was notified of a contact's presence")
	}
	var errs []error
	compare := func(phase string, with, without time.Duration, t *target) {
		name := fmt.Sprintf("processor time of all nodes, %s", phase)
		errs = append(errs, r.state(name+", without contacts", without.Seconds(), "s", nil),
			r.state(name+", with contacts", with.Seconds(), "s", nil),
			r.state(name+", with / without", with.Seconds()/without.Seconds(), "", t))
	}
	a, b := with.times, without.times
	compare("signing in", a.signIn, b.signIn, nil)
	compare("the day", a.day, b.day, nil)
	compare("from the start to the end of the day", a.making+a.signIn+a.day, b.making+b.signIn+b.day,
		atMost("value", 1.25))
	return errors.Join(errs...)
}
