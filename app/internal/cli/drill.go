package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/server"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ops/drill"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/text/userinput"
)

func (a *app) drillCmd() *cobra.Command {
	return shell.Group("drill", "Drills: cause failures in a pool while clients chat, and measure the effect", a.drillListCmd(), a.drillRunCmd(), a.drillVerifyCmd())
}

func (a *app) drillListCmd() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "Show all drills", Args: cobra.NoArgs}
	cmd.RunE = func(*cobra.Command, []string) error {
		why := drill.RefusesMachines()
		if a.JSON {
			for _, d := range drill.All() {
				line := map[string]any{"drill": d.Name, "does": d.Does, "in_use": d.InUse}
				if d.Machines && why != nil {
					line["refused"] = why.Error()
				}
				if err := a.Emit(line); err != nil {
					return err
				}
			}
			return nil
		}
		a.Table("DRILL RUNS-ON WHAT-HAPPENS", func(row func(...any)) {
			for _, d := range drill.All() {
				on := "sandbox"
				switch {
				case d.InUse:
					on = "any pool"
				case d.Machines && why != nil:
					on = "not here"
				}
				row(d.Name, on, d.Does)
			}
		})
		if why != nil {
			a.Say("\nDrills with \"not here\" cannot run on this machine: %v", why)
		}
		return nil
	}
	return cmd
}

// drillRun has the options of `drill run`.
type drillRun struct {
	sandbox, force, whatIf bool
	enclosed               bool // in a process that may make machines for the nodes
	report, backup         string
	key                    frombackup.KeyOptions
	nodes, clients, runs   int
	listeners              int
	within, maxGap         time.Duration
	operator               string
	leftOut                []error
}

// check refuses options with which the drills would run in vain.
func (o *drillRun) check() error {
	for _, n := range []struct {
		flag               string
		value, least, most int
	}{{"nodes", cmp.Or(o.nodes, 3), 3, pooldir.MaxNodes}, {"clients", o.clients, 1, 500}, {"runs", o.runs, 1, 1000}, {"listeners", o.listeners, 1, 80_000}} {
		if n.value < n.least || n.value > n.most {
			return fmt.Errorf("--%s is %d; use %d to %d", n.flag, n.value, n.least, n.most)
		}
	}
	switch {
	case o.within <= 0:
		return fmt.Errorf("--timeout is %v; use a time such as 5m", o.within)
	case o.maxGap < 0:
		return fmt.Errorf("--max-gap is %v; use a time such as 5s", o.maxGap)
	case o.backup != "" && !o.sandbox:
		return errors.New("--backup needs --sandbox")
	case o.backup == "" && o.key != (frombackup.KeyOptions{}):
		return errors.New("--passphrase-file and --identity need --backup DIR")
	}
	if info, err := os.Stat(filepath.Dir(o.report)); err != nil || !info.IsDir() {
		return fmt.Errorf("--report: there is no directory %s", filepath.Dir(o.report))
	}
	return nil
}

func (a *app) drillRunCmd() *cobra.Command {
	var o drillRun
	cmd := &cobra.Command{
		Use:     "run NAME…",
		Short:   "Run drills, and report their effect on users",
		Example: "  parley drill run kill-leader --sandbox --runs 5 --report kill-leader",
		Args:    cobra.MinimumNArgs(1),
	}
	f := cmd.Flags()
	f.BoolVar(&o.sandbox, "sandbox", false, "use a throw-away pool on this machine")
	f.StringVar(&o.report, "report", "", "write a report to `FILE`.html and FILE.json, and its signature, made with the pool's key, to FILE.sig")
	f.IntVar(&o.nodes, "nodes", 0, "number of nodes of the sandbox, `N` from 3 to 8; default: as many as the drills need, usually 3")
	f.IntVar(&o.clients, "clients", 12, "number of simulated clients that post messages, `N` from 1 to 500")
	f.IntVar(&o.listeners, "listeners", 1000, "number of additional clients in the drills reconnect-storm and large-room, `N` from 1 to 80000")
	f.DurationVar(&o.within, "timeout", drill.DefaultWithin, "fail a drill if one step, such as waiting for a node "+
		"to catch up, takes longer than this `DURATION` (also --within)")
	shell.AcceptAlso(f, "timeout", "within")
	f.DurationVar(&o.maxGap, "max-gap", 0, "the objective: fail a drill if a message waits longer than this `DURATION` until it is accepted; default: no limit")
	f.StringVar(&o.operator, "operator", "", "`NAME` of who runs the drills, for the report; default: the user of this machine")
	f.StringVar(&o.backup, "backup", "", "with --sandbox: restore the throw-away pool from the backup in `DIR`, to drill on a copy of your data")
	o.key.AddTo(cmd)
	f.IntVar(&o.runs, "runs", 1, "how many times each drill runs, `N` from 1 to 1000")
	f.BoolVar(&o.whatIf, "what-if", false, "say what would happen, and do nothing")
	f.BoolVar(&o.force, "force", false, "do not ask for confirmation before a drill on a pool in use; the command only asks on a terminal")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.check(); err != nil {
			return shell.Usagef("drill run: %w", err)
		}
		// A drill must undo its changes, also if its terminal or the reader of its output is gone.
		signal.Ignore(syscall.SIGPIPE)
		if !signal.Ignored(syscall.SIGHUP) { // under nohup it goes on
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGHUP)
			defer stop()
			cmd.SetContext(ctx)
		}
		o.enclosed = a.Env(enclosed) != ""
		place := drill.Place{Sandbox: o.sandbox, Nodes: o.nodes, Listeners: o.listeners, Refuses: sync.OnceValue(drill.RefusesMachines)}
		if o.enclosed {
			place.Refuses = func() error { return nil }
		}
		drills, nodes, out, err := drill.Find(args, place)
		if err != nil {
			return shell.Usagef("drill run: %w", err)
		}
		o.nodes, o.leftOut = nodes, out
		if !o.whatIf && !o.enclosed && slices.ContainsFunc(drills, func(d drill.Drill) bool { return d.Machines }) {
			return a.enclose(cmd.Context())
		}
		for _, d := range drills {
			a.Say("%s: %s", d.Name, d.Does)
		}
		for _, why := range out {
			a.Say("left out: %v", why)
		}
		if o.whatIf {
			return nil
		}
		if !o.sandbox {
			if err := a.Confirm(&shell.ChangeFlags{Force: o.force}, "Run this on a pool that people use?"); err != nil {
				return fmt.Errorf("drill run: %w", err)
			}
		}
		return shell.Failed("drill run", a.runDrills(cmd, drills, o))
	}
	return cmd
}

// enclosed is the environment variable that tells a process of parley that it may make machines for the nodes of a drill.
const enclosed = "PARLEY_DRILL_ENCLOSED"

// enclose runs this command line again, where it may make machines.
func (a *app) enclose(ctx context.Context) error {
	file, err := server.Program()
	if err != nil {
		return err
	}
	cmd := exec.Command(file, os.Args[1:]...)
	cmd.Env = append(slices.Clone(a.Environ), enclosed+"=1")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = a.Stdin, shell.Unguarded(a.Stdout), shell.Unguarded(a.Stderr)
	if err := drill.Enclose(ctx, cmd); err != nil {
		if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
			return shell.SaidError(exit.ExitCode())
		}
		return fmt.Errorf("drill run: %w", err)
	}
	return nil
}

// drillSandbox starts a throw-away pool, empty or from a backup.
func (a *app) drillSandbox(cmd *cobra.Command, o drillRun) (*drill.Sandbox, error) {
	file, err := server.Program()
	if err != nil {
		return nil, err
	}
	with := drill.SandboxOptions{Program: file, Environ: a.Environ, Nodes: o.nodes, Enclosed: o.enclosed}
	if o.backup == "" {
		return drill.OpenSandbox(with)
	}
	key, err := o.key.Key()
	if err != nil {
		return nil, err
	}
	set, err := backup.OpenAt(cmd.Context(), o.backup)
	if err != nil {
		return nil, err
	}
	with.Restore = func(dir string, pool pooldir.Options) (*pooldir.Pool, error) {
		p := a.Progress("drill run")
		defer p.Done()
		// Drills have accounts of their own, so the real pool's private keys stay out of the copy.
		r, err := set.Restore(cmd.Context(), backup.Restoring{Dir: dir, Pool: pool, Key: key, NoKeys: true, DropKeys: true}, time.Now(), p.Set)
		return r.Pool, err
	}
	return drill.OpenSandbox(with)
}

func (a *app) runDrills(cmd *cobra.Command, drills []drill.Drill, o drillRun) (err error) {
	ctx := cmd.Context()
	var box *drill.Sandbox
	var dir *pooldir.Pool
	passed := false
	if o.sandbox {
		if box, err = a.drillSandbox(cmd, o); err != nil {
			return fmt.Errorf("cannot make a throw-away pool: %w", err)
		}
		defer func() {
			keep := !passed && ctx.Err() == nil
			err = errors.Join(err, box.Close(keep))
			if keep {
				fmt.Fprintf(a.Stderr, "parley: the throw-away pool and its logs are kept in %s\n", box.Dir())
				if o.backup != "" {
					fmt.Fprintln(a.Stderr, "parley: it has all messages of the backup, unencrypted: remove it when you are done")
				}
			}
		}()
		dir = box.Pool
	} else if dir, err = a.poolInUse(); err != nil {
		return err
	}
	p, err := drill.Open(ctx, drill.Options{Dir: dir, Server: a.Server, Sandbox: box, Clients: o.clients,
		Listeners: o.listeners, Within: o.within, MaxGap: o.maxGap, Operator: o.operator, LeftOut: o.leftOut,
		Say: func(s drill.Step) { a.Say("%s", s) }})
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, p.Close(ctx))
		for _, text := range p.ToDo() {
			fmt.Fprintln(a.Stderr, "parley:", text)
		}
	}()
	rep, err := p.Run(ctx, drills, o.runs)
	if err != nil {
		return err
	}
	passed = rep.Passed
	if err := a.showReport(rep); err != nil {
		return err
	}
	if o.report != "" {
		if err := a.writeReport(ctx, rep, dir, o); err != nil {
			return err
		}
	}
	if !passed {
		return errors.New("at least one drill has failed; the lines above say why")
	}
	return nil
}

// poolInUse opens the directory of --dir.
func (a *app) poolInUse() (*pooldir.Pool, error) {
	if a.Dir == "" && a.Server != "" {
		return nil, shell.Usagef("--server is not enough: add --dir DIR, which has the ports and the key of the pool")
	}
	if a.Dir == "" {
		return nil, shell.Usagef("no pool given; use --dir DIR, or --sandbox for a throw-away pool")
	}
	return pooldir.Open(a.Dir)
}

func (a *app) showReport(rep *drill.Report) error {
	if a.JSON {
		if err := shell.EmitAll(&a.Shell, rep.Runs); err != nil {
			return err
		}
		return a.Emit(map[string]any{"passed": rep.Passed, "drills": rep.Drills, "objective": rep.Objective, "operator": rep.Operator, "hosts": rep.Hosts,
			"left_out": rep.LeftOut, "doctor_before": rep.DoctorBefore, "doctor_after": rep.DoctorAfter})
	}
	a.Table("DRILL RUNS FAILED MESSAGES LOST DOUBLED GAP-P50 GAP-P99 GAP-MAX", func(row func(...any)) {
		for _, d := range rep.Drills {
			gaps := d.Gaps()
			row(d.Drill, d.Runs, d.Failed, d.Posts, d.Count(d.Lost), d.Count(d.Doubled), gaps[0], gaps[1], gaps[2])
		}
	})
	for _, x := range rep.DoctorAfter {
		if x.ToDo() {
			a.Say("doctor, after the drills: %s", x)
		}
	}
	for _, r := range rep.Runs {
		if n := len(r.Unreached); n > 0 {
			a.Say("%s: %d accepted messages were only on the disks of the lost site; --report and --json name them",
				r.Drill, n)
		}
		for _, p := range r.Problems {
			fmt.Fprintf(a.Stderr, "parley: %s: %s\n", r.Drill, p)
		}
	}
	return nil
}

// writeReport signs with the key that signs the checkpoints of the pool: that of --dir if there is one, also for a sandbox.
func (a *app) writeReport(ctx context.Context, rep *drill.Report, dir *pooldir.Pool, o drillRun) error {
	base := strings.TrimSuffix(strings.TrimSuffix(o.report, ".html"), ".json")
	if o.sandbox && a.Dir != "" {
		var err error
		if dir, err = pooldir.Open(a.Dir); err != nil {
			return err
		}
	}
	keys, err := pki.LoadSigningKeys(filepath.Join(dir.Dir, pooldir.SignFile))
	if err != nil {
		return fmt.Errorf("sign the report: %w", err)
	}
	by := keys[0]
	if !o.sandbox { // after a rotation it may be another one
		public, err := a.Pool().SigningKey(ctx)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(keys, func(own pki.SigningKey) bool { return own.Public == public }); i >= 0 {
			by = keys[i]
		}
	}
	if err := rep.Write(base, by); err != nil {
		return err
	}
	if o.sandbox && a.Dir == "" { // the key is gone with the sandbox
		if err := os.WriteFile(base+".vkey", []byte(by.Public+"\n"), 0o644); err != nil { //nolint:gosec // it is public
			return err
		}
	}
	a.Say("report: %s.html, %s.json; signed in %s.sig by %s", base, base, base, by.Public)
	return nil
}

func (a *app) drillVerifyCmd() *cobra.Command {
	var key string
	cmd := &cobra.Command{
		Use:   "verify FILE.sig --key pool.vkey",
		Short: "Check the signature of a drill report, and that the report is unchanged",
		Args:  cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&key, "key", "", "`FILE` with the public key of the pool, or the key itself")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if key == "" {
			return shell.Usagef("drill verify: --key FILE is required: the pool's pool.vkey")
		}
		public := key
		if text, err := userinput.File(key); err == nil {
			public = text
		} else if !strings.Contains(key, "+") {
			return fmt.Errorf("drill verify: %w", err)
		}
		pool, err := drill.Verify(args[0], public)
		if err != nil {
			return fmt.Errorf("drill verify: %w", err)
		}
		a.Say("the pool %s has signed this report, and it is unchanged", pool)
		return nil
	}
	return cmd
}
