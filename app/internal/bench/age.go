package bench

import (
	"context"
	"flag"
	"strings"

	"parley/app/internal/bench/age"
)

func (o *options) addAgeFlags(fs *flag.FlagSet) {
	fs.IntVar(&o.age.People, "people", 300, "age: people in the firm")
	fs.IntVar(&o.age.Days, "days", 20, "age: working days of its history")
	fs.IntVar(&o.age.Imported, "imported", 200_000, "age: messages that are imported before a restart")
	fs.StringVar(&o.age.Program, "parley", "", "age: the `PROGRAM` to measure; default: parley beside this one")
	fs.StringVar(&o.age.Earlier, "earlier", "", "age: the `PROGRAM` parley of the previous release, as the baseline")
	fs.Func("tasks", "age: only these `TASKS`, of "+strings.Join(age.TaskNames(), ","), func(list string) error {
		o.age.Tasks = append(o.age.Tasks, strings.Split(list, ",")...)
		return nil
	})
}

func ageBench(ctx context.Context, o *options, r *report) (err error) {
	a := o.age
	a.Work, a.Rounds, a.Progress, a.Report = o.dir, o.rounds, o.progress, r.addAgeFigure
	if a.BasePort, err = freeBasePort(3); err != nil {
		return err
	}
	return age.Run(ctx, a)
}

func (r *report) addAgeFigure(f age.Figure) error {
	var t *target
	switch {
	case f.AtMost != 0:
		t = atMost("value", f.AtMost)
	case f.AtLeast != 0:
		t = atLeast("value", f.AtLeast)
	case f.RatioAtMost != 0:
		t = atMost("ratio", f.RatioAtMost)
	}
	rounds := series{value: f.Values, baseline: f.Baselines}
	if len(f.Values) == 0 {
		rounds.add(f.Value, f.Baseline)
	}
	if f.Against == "" {
		return r.state(f.Name, median(rounds.value), f.Unit, t)
	}
	return r.add(f.Name, f.Unit, f.Against, rounds, t, "")
}
