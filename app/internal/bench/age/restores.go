package age

import (
	"context"
	"errors"
	"fmt"
)

// preparedTargetDays is the age from which a prepared restore has a target against an ordinary one.
const preparedTargetDays = 80

// costs has the cost of some work in each round.
type costs []cost

// restoreRounds has the results of the task restore.
type restoreRounds struct {
	earlierServed, earlierComplete costs // empty without an earlier release
	served, complete, preparing    costs
	prepared, afterFull            costs
	searched, exported             costs

	lastEarlier, last restoration // the ordinary restores of the last round, which end with a full backup
}

// compareRestores measures each kind of restore on the same history, in turns.
func (t *trial) compareRestores(ctx context.Context) error {
	r, err := t.newRestorer(ctx, t.options.Size)
	if err != nil {
		return err
	}
	var all restoreRounds
	for round := range t.options.Rounds {
		t.options.Progress("age: restore, round %d of %d", round+1, t.options.Rounds)
		if err := all.addRound(ctx, r, round == t.options.Rounds-1); err != nil {
			return err
		}
	}
	t.add(Figure{Name: "events in the backup of " + r.Size.String(), Value: float64(r.Events), Unit: "events"})
	t.reportFullBackup(&all)
	t.reportOrdinaryRestores(&all)
	t.reportPreparedRestores(&all)
	return r.close()
}

func (all *restoreRounds) addRound(ctx context.Context, r *restorer, isLast bool) error {
	if program := r.trial.options.Earlier; program != "" {
		earlier, err := r.restoreOrdinarily(ctx, program, isLast)
		if err != nil {
			return fmt.Errorf("the earlier release: %w", err)
		}
		all.earlierServed = append(all.earlierServed, earlier.served)
		all.earlierComplete = append(all.earlierComplete, earlier.complete)
		all.lastEarlier = earlier
	}
	ordinary, err := r.restoreOrdinarily(ctx, r.trial.program, isLast)
	if err != nil {
		return err
	}
	all.served, all.complete = append(all.served, ordinary.served), append(all.complete, ordinary.complete)
	all.last = ordinary

	preparing, err := r.prepareFromNothing(ctx)
	if err != nil {
		return err
	}
	all.preparing = append(all.preparing, preparing)

	prepared, err := r.restorePrepared(ctx, backupIncremental)
	if err == nil {
		err = prepared.checkSameAs(ordinary)
	}
	if err != nil {
		return fmt.Errorf("the prepared restore: %w", err)
	}
	all.prepared = append(all.prepared, prepared.served)
	all.searched, all.exported = append(all.searched, prepared.searched), append(all.exported, prepared.exported)

	afterFull, err := r.restorePrepared(ctx, backupNewFull)
	if err == nil {
		err = afterFull.checkSameAs(ordinary)
	}
	if err != nil {
		return fmt.Errorf("the prepared restore after a new full backup: %w", err)
	}
	all.afterFull = append(all.afterFull, afterFull.served)
	return nil
}

func (t *trial) reportFullBackup(all *restoreRounds) {
	figures := func(r restoration) []Figure {
		return append(r.backup.figureList("full backup"), t.options.Size.yearlyDisk("backup", r.backupBytes))
	}
	baselines := map[string]float64{}
	for _, f := range figures(all.lastEarlier) {
		baselines[f.Name] = f.Value
	}
	for _, f := range figures(all.last) {
		t.add(withBaseline(f, baselines))
	}
}

func (t *trial) reportOrdinaryRestores(all *restoreRounds) {
	const earlier = "the earlier release"
	t.add(all.served.figures("restoring until chat is served", all.earlierServed, earlier))
	t.add(all.complete.figures("restoring until all projections are complete", all.earlierComplete, earlier))
	t.add(all.preparing.figures("preparing from nothing", all.earlierComplete,
		earlier+"'s restore with all projections"))
}

func (t *trial) reportPreparedRestores(all *restoreRounds) {
	report := func(task string, measured costs, target float64) {
		wall, cpu, peak := measured.figures(task, all.served, "an ordinary restore")
		if t.options.Days >= preparedTargetDays {
			cpu.RatioAtMost = target
		}
		t.add(wall, cpu, peak)
	}
	report("prepared restore until chat is served", all.prepared, 0.2)
	report("the same after a new full backup", all.afterFull, 0.25)
	const complete = "an ordinary restore with all projections"
	t.add(all.searched.figures("prepared restore until the first search", all.complete, complete))
	t.add(all.exported.figures("prepared restore until the first export", all.complete, complete))
	checked := fmt.Sprintf("prepared restores with the ordinary state hash, all %d hits and a complete export",
		all.last.countHits())
	t.add(Figure{Name: checked, Value: float64(len(all.prepared) + len(all.afterFull)), Unit: "restores"})
}

// comparePreparedByAge measures the prepared restore against that of a pool with a quarter of the days, in turns.
func (t *trial) comparePreparedByAge(ctx context.Context) error {
	old, err := t.newRestorer(ctx, t.options.Size)
	if err != nil {
		return err
	}
	young, err := t.newRestorer(ctx, Size{old.People, max(old.Days/4, 1)})
	if err != nil {
		return err
	}
	measured := map[*restorer]costs{}
	for range t.options.Rounds {
		for _, r := range []*restorer{young, old} {
			result, err := r.restorePrepared(ctx, backupIncremental)
			if err != nil {
				return fmt.Errorf("%s: %w", r.Size, err)
			}
			measured[r] = append(measured[r], result.served)
		}
	}
	wall, cpu, peak := measured[old].figures("prepared restore at four times the age", measured[young],
		young.Size.String())
	cpu.RatioAtMost = 1.3
	t.add(wall, cpu, peak)
	return errors.Join(old.close(), young.close())
}

// figures returns the wall time, the processor time and the memory of a task in each round. The baseline may be empty.
func (c costs) figures(task string, baseline costs, against string) (wall, cpu, peak Figure) {
	var all [3]Figure
	for round := range c {
		for i, f := range c[round].figureList(task) {
			all[i].Name, all[i].Unit, all[i].Values = f.Name, f.Unit, append(all[i].Values, f.Value)
		}
	}
	for round := range baseline {
		for i, f := range baseline[round].figureList(task) {
			all[i].Against, all[i].Baselines = f.Unit+", "+against, append(all[i].Baselines, f.Value)
		}
	}
	return all[0], all[1], all[2]
}

func (c cost) figureList(task string) []Figure {
	wall, cpu, peak := c.figures(task)
	return []Figure{wall, cpu, peak}
}
