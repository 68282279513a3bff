package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/doctor"
	"parley/internal/admin/adminapi"
	"parley/internal/base/osuser"
	"parley/internal/version"
	"parley/log/event"
)

// Run runs each drill several times. If a drill cannot begin, Run stops: the report then has that run as failed, after the earlier
// ones. The error is that of ctx.
func (p *Pool) Run(ctx context.Context, drills []Drill, times int) (*Report, error) {
	rep := &Report{Pool: p.domain, Sandbox: p.sandbox != nil, Copy: p.sandbox != nil && p.sandbox.restored, Nodes: len(p.nodes), Clients: p.o.Clients, Version: version.Number,
		Machine: fmt.Sprintf("%s/%s, %d processors", runtime.GOOS, runtime.GOARCH, runtime.NumCPU()), Began: time.Now().UTC(), Passed: true,
		Browsers: p.o.Clients / browserEvery, Objective: p.objective(), Operator: p.operator(ctx),
		Hosts: p.hosts, DoctorBefore: p.examine(ctx)}
	for _, why := range p.o.LeftOut {
		rep.LeftOut = append(rep.LeftOut, why.Error())
	}
	for _, d := range drills {
		sum := Summary{Drill: d.Name, Does: d.Does}
		var gaps []time.Duration
		began := true
		for i := 0; i < times && began; i++ {
			res := &Result{Drill: d.Name, Began: time.Now().UTC(), Lost: []string{}, Doubled: []string{}, Verified: []event.NodeID{}, Problems: []string{}}
			if err := p.one(ctx, d, res); err != nil {
				res.fail(fmt.Errorf("this drill could not begin, and later ones were not tried: %w", err))
				began = false
			}
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			rep.Runs = append(rep.Runs, *res)
			sum.Runs++
			sum.Posts += res.Posts
			sum.Lost += len(res.Lost)
			sum.Doubled += len(res.Doubled)
			if res.Counted {
				gaps = append(gaps, time.Duration(res.Gap*float64(time.Millisecond)))
			} else {
				sum.Uncounted++
			}
			if len(res.Problems) > 0 {
				sum.Failed++
				rep.Passed = false
			}
		}
		slices.Sort(gaps)
		sum.GapP50, sum.GapP99, sum.GapMax = ms(percentile(gaps, 50)), ms(percentile(gaps, 99)), ms(percentile(gaps, 100))
		rep.Drills = append(rep.Drills, sum)
		if !began {
			break
		}
	}
	rep.DoctorAfter, rep.Ended = p.examine(ctx), time.Now().UTC()
	return rep, ctx.Err()
}

// objective says what one and judge demand.
func (p *Pool) objective() Objective {
	o := &p.o
	gap := "Every message is accepted in the end. No limit was set for how long that takes."
	if o.MaxGap > 0 {
		gap = fmt.Sprintf("Every message is accepted within %v.", o.MaxGap)
	}
	return Objective{MaxGap: ms(o.MaxGap), Conditions: []string{gap,
		"No accepted message is doubled, and none is lost unless only a lost site had it.",
		"Before and after, " + p.visited() + ", a new SIP client and a new browser sign in, post and get their " +
			"message. An idle node need only answer the SIP client.",
		"Afterwards the log verifies on every node, and all nodes have the same state.",
		fmt.Sprintf("Afterwards all nodes are ready, and the pool can lose one again. No step takes longer than %v.", o.Within)}}
}

// operator returns what is known of who runs the drills.
func (p *Pool) operator(ctx context.Context) Operator {
	who := Operator{Account: fmt.Sprint("user ", os.Getuid())}
	if u, err := osuser.Current(); err == nil {
		who.Account = u.Username
	}
	who.Name = cmp.Or(p.o.Operator, who.Account)
	who.Host, _ = os.Hostname() // the report does without
	var self adminapi.Self
	if p.api.Do(ctx, apiclient.Get(nil, "self"), &self) == nil {
		who.Admin = self.Admin
	}
	return who
}

// examine returns what `parley doctor` finds.
func (p *Pool) examine(ctx context.Context) []doctor.Finding {
	f, err := doctor.Ask(ctx, p.api)
	if err != nil {
		return doctor.Unreached(err)
	}
	f.Written = p.nodes
	found := doctor.Examine(f)
	if p.sandbox != nil && p.sandbox.restored {
		excusePasswords(found)
	}
	return found
}

// excusePasswords takes back the finding that a copy of a pool cannot open the passwords: it is made without the keys.
func excusePasswords(found []doctor.Finding) {
	for i, x := range found {
		if x.Check == "health" && strings.HasPrefix(x.Text, "passwords: ") {
			found[i].Skipped, found[i].Text = true, "passwords: not checked: the copy is made without the keys of the pool"
		}
	}
}

// fail adds a problem to the result, unless err is nil.
func (res *Result) fail(err error) {
	if err != nil {
		res.Problems = append(res.Problems, strings.ReplaceAll(strings.TrimSpace(err.Error()), "\n", "; "))
	}
}

// one runs a drill. The error says why it could not begin; what the drill finds is in the result.
func (p *Pool) one(ctx context.Context, d Drill, res *Result) (err error) {
	if err := p.survives(ctx); err != nil {
		return err
	}
	r := &run{ctx: ctx, pool: p, result: res}
	if d.prepare != nil {
		if err := d.prepare(r); err != nil {
			return err
		}
	}
	if res.Before, err = p.mark(ctx); err != nil {
		return err
	}
	if r.crowd, err = p.crowd(fmt.Sprintf("%s %d", d.Name, res.Began.UnixNano())); err != nil {
		return err
	}
	if res.VisitsBefore, err = r.visitAll("before"); err != nil {
		return err
	}
	r.crowd.start()
	err = r.flows(time.Now())
	struck := time.Now()
	if err == nil {
		err = d.do(r)
	}
	res.fail(err)
	if err = p.whole(ctx); err == nil { // a node that was empty is ready before it has its vote back
		err = p.until(ctx, "the pool can lose a node again", func() bool { return p.survives(ctx) == nil })
	}
	if res.fail(err); err == nil {
		res.Restored = ms(time.Since(struck))
	}
	r.crowd.end(ctx)
	res.VisitsAfter, err = r.visitAll("after")
	res.fail(err)
	p.judge(ctx, res, r.crowd)
	return nil
}

// judge compares what the clients were told with what the nodes have.
func (p *Pool) judge(ctx context.Context, res *Result, c *crowd) {
	if c.abandoned > 0 {
		res.fail(errors.Join(fmt.Errorf("%d messages were never accepted", c.abandoned), c.lastRefusal()))
	}
	waits, silence := felt(c.posts)
	res.Posts, res.Repeated = len(c.posts), c.failed
	res.Wait, res.Gap, res.Silence = ms(percentile(waits, 50)), ms(percentile(waits, 100)), ms(silence)
	if gap := percentile(waits, 100); p.o.MaxGap > 0 && gap > p.o.MaxGap {
		res.fail(fmt.Errorf("the longest gap was %v, and the objective is %v (--max-gap)", gap.Round(time.Microsecond), p.o.MaxGap))
	}
	logged, err := p.logged(ctx, p.room, res.Before.Offset+1)
	if res.fail(err); err == nil {
		res.Counted = true
		lost, doubled := count(c.posts, logged)
		res.Lost, res.Doubled = append(res.Lost, lost...), append(res.Doubled, doubled...)
	}
	if n := len(without(res.Lost, res.Unreached)); n > 0 {
		res.fail(fmt.Errorf("%d accepted messages are not in the log", n))
	}
	if len(res.Doubled) > 0 {
		res.fail(fmt.Errorf("%d messages are more than once in the log", len(res.Doubled)))
	}
	res.After, err = p.mark(ctx)
	if res.fail(err); err != nil {
		return
	}
	for _, id := range p.nodes {
		err := p.verify(ctx, id, res.Before.Offset, res.After.Offset)
		if res.fail(err); err == nil {
			res.Verified = append(res.Verified, id)
		}
	}
}
