package age

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	"parley/app/internal/apiclient"
	"parley/app/internal/bench/company"
	"parley/app/internal/bench/consolepages"
	"parley/app/internal/datadir"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/base/wait"
	"parley/internal/text/sampletext"
	"parley/log/event"
)

const workingDaysPerYear = 250

// tasksWithOwnPool do not use the copy of the pool that the other tasks share.
var tasksWithOwnPool = []string{"restore", "restore-growth", "clients"}

// tasks run in this order on one copy of the pool, so those that change it much come last.
var tasks = []struct {
	name        string
	run         func(*trial, context.Context) error
	presentOnly bool // an earlier release is not its baseline
}{
	{"disk", (*trial).reportDisk, false},
	{"renewals", (*trial).reportRenewals, true},
	{"selected", (*trial).exportSelected, false},
	{"rebuild", (*trial).rebuild, false},
	{"export", (*trial).exportAll, false},
	{"memory", (*trial).reportMemory, false},
	{"search", (*trial).searchWithRooms, true},
	{"barrier", (*trial).proveBarrier, false},
	{"console", (*trial).openConsole, true},
	{"growth", (*trial).exportFromLargerPools, true},
	{"restore", (*trial).compareRestores, true}, // it runs the earlier release itself, on the same backup
	{"restore-growth", (*trial).comparePreparedByAge, true},
	{"newnode", (*trial).addNode, false},
	{"nocopies", (*trial).addNodeWithoutCopies, true},
	{"clients", (*trial).rebuildAfterClients, false},
	{"import", (*trial).restartAfterImport, false},
}

func (t *trial) reportDisk(ctx context.Context) error {
	if err := t.settle(ctx); err != nil { // the program may have other projections than the one that made the pool
		return err
	}
	if err := t.stopFirstNode(); err != nil {
		return err
	}
	t.add(Figure{Name: "events of " + t.Size.String(), Value: float64(t.Events), Unit: "events"})
	for _, part := range []string{datadir.Log, datadir.Views, datadir.Search} {
		if err := t.reportYearlyDisk(part, filepath.Join(t.pool, firstNode, "data", part)); err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) reportYearlyDisk(name, dir string) error {
	bytes, err := diskBytes(dir)
	if err != nil {
		return err
	}
	t.add(t.Size.yearlyDisk(name, bytes))
	return nil
}

// yearlyDisk scales the bytes of a pool of this size to one person and year.
func (s Size) yearlyDisk(name string, bytes float64) Figure {
	yearly := bytes / float64(s.People*s.Days) * workingDaysPerYear
	return Figure{Name: "disk for a person and year: " + name, Value: yearly / megabyte, Unit: "MB"}
}

func (t *trial) rebuild(ctx context.Context) error {
	if err := t.startWithoutProjections(ctx, "a start without projections"); err != nil {
		return err
	}
	c, err := t.measureSettled(ctx, func() error { return t.parley(ctx, "projection", "rebuild", "--all") })
	if err == nil {
		t.add(c.figures("rebuilding all projections"))
	}
	return err
}

func (t *trial) startWithoutProjections(ctx context.Context, task string) error {
	data := filepath.Join(t.pool, firstNode, "data")
	err := errors.Join(t.stopFirstNode(),
		os.RemoveAll(filepath.Join(data, datadir.Views)), os.RemoveAll(filepath.Join(data, datadir.Search)))
	if err != nil {
		return err
	}
	ready, err := t.measure(ctx, func() error { return t.startFirstNode(ctx) })
	if err != nil {
		return err
	}
	rest, err := t.measure(ctx, func() error { return t.node.awaitProjections(ctx) })
	if err != nil {
		return err
	}
	t.add(ready.figures(task + " until it is ready"))
	wall, cpu, peak := ready.plus(rest).figures(task + " until all are complete")
	cpu.RatioAtMost = 1.0 / 2
	t.add(wall, cpu, peak)
	return nil
}

func (t *trial) reportMemory(ctx context.Context) error {
	if err := errors.Join(t.settle(ctx), wait.Sleep(ctx, t.options.Rest)); err != nil {
		return err
	}
	_, resident := t.node.usage()
	if resident == 0 {
		return errors.Join(errors.New("the node has ended"), t.node.wait())
	}
	const name = "memory of the node when the work is done"
	t.add(Figure{Name: name, Value: float64(resident) / mebibyte, Unit: "MiB", AtMost: 300})
	return nil
}

func (t *trial) searchWithRooms(ctx context.Context) error {
	c, err := t.measureSettled(ctx, func() error {
		person := company.User(0).Address()
		return t.parley(ctx, "message", "search", consolepages.RareWord, "--user", person, "--with-rooms")
	})
	if err == nil {
		t.add(c.figures("search in all that a person received"))
	}
	return err
}

func (t *trial) openConsole(ctx context.Context) error {
	if err := t.settle(ctx); err != nil {
		return err
	}
	room := company.RoomID(exportedRoom)
	messages := min(roomSize, t.People/2) * t.Days * visitsPerDay * postsPerVisit / roomsPerPerson
	pool := consolepages.Pool{Accounts: t.People, LargeGroup: everybodyGroup, LargeRoom: room, BusyRoom: room,
		Message: max(messages/2, 1), Author: company.User(0)}
	var all cost
	for _, page := range consolepages.All(pool) {
		c, err := t.measure(ctx, func() error {
			_, err := consolepages.Time(ctx, t.node.api, page.Requests...)
			return err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", page.Name, err)
		}
		t.add(Figure{Name: "console, " + page.Name + ": time", Value: 1000 * c.wall.Seconds(), Unit: "ms", AtMost: 1000,
			Baseline: 1000 * c.cpu.Seconds(), Against: "ms of processor time, in steps of 10"})
		all = all.plus(c)
	}
	t.add(all.figures("console, all pages"))
	return nil
}

func (t *trial) startAndChat(ctx context.Context, pool, name string) (*node, error) {
	n, err := startNode(ctx, &t.processes, t.program, pool, name)
	if err != nil {
		return nil, err
	}
	return n, n.chat()
}

// reportCatchUp reports a task again, with the work that a node has put off until it serves clients.
func (t *trial) reportCatchUp(ctx context.Context, n *node, task string, first cost) error {
	rest, err := t.measure(ctx, func() error { return n.awaitProjections(ctx) })
	if err == nil {
		t.add(first.plus(rest).figures(task + " until all projections are complete"))
	}
	return err
}

func (t *trial) restartAfterImport(ctx context.Context) error {
	dump, file := t.path("dump"), t.path("history.jsonl")
	size := mgctest.Size{Seed: 1, Users: 300, Rooms: 30, Messages: t.options.Imported}
	size.Text = sampletext.NewText(2).Message
	if err := mgctest.Write(dump, size); err != nil {
		return err
	}
	err := t.run(ctx, t.program, "data", "convert", dump, "--from", "persistent-chat", "--domain", company.Domain,
		"--out", file)
	if err := errors.Join(err, t.settle(ctx)); err != nil {
		return err
	}
	// The barrier would refuse the rooms of the file that have people of both sides.
	if err := t.parley(ctx, "wall", "rm", barrierName, "--force"); err != nil {
		return err
	}
	if err := t.parley(ctx, "data", "import", file, "--force"); err != nil {
		return err
	}
	c, err := t.measure(ctx, func() error {
		if err := t.stopFirstNode(); err != nil {
			return err
		}
		return t.startFirstNode(ctx)
	})
	if err != nil {
		return err
	}
	if err := t.checkImported(ctx, size.Messages); err != nil { // only now, so that the node gets no rest before
		return err
	}
	wall, cpu, peak := c.figures(fmt.Sprintf("restart after importing %d messages", size.Messages))
	wall.AtMost = 3
	t.add(wall, cpu, peak)
	return t.node.chat()
}

// checkImported fails unless the audit log has a number of imported messages.
func (t *trial) checkImported(ctx context.Context, want int) error {
	imported := 0
	count := func(e struct{ Kind string }) error {
		if e.Kind == event.KindMessageImported.String() {
			imported++
		}
		return nil
	}
	events := apiclient.Get(url.Values{"from": {fmt.Sprint(t.Events + 1)}}, "log", "events")
	if err := t.node.api.Stream(ctx, events, apiclient.Each(count)); err != nil {
		return err
	}
	if imported != want {
		return fmt.Errorf("the pool has imported %d of %d messages", imported, want)
	}
	return nil
}
