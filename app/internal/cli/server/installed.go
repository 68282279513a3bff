package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"parley/app/internal/config"
	"parley/app/internal/node"
	"parley/internal/version"
)

// again replaces this process by a new one of the same program, which may be a newer version.
func again() error {
	file, err := Program()
	if err != nil {
		return fmt.Errorf("start again: %w", err)
	}
	return fmt.Errorf("start %s again: %w", file, syscall.Exec(file, os.Args, os.Environ()))
}

// Program returns the file of this program. It may have been replaced since the start.
func Program() (string, error) {
	if file, err := exec.LookPath(os.Args[0]); err == nil {
		return filepath.Abs(file)
	}
	return os.Executable()
}

// checkWithin limits the questions to the installed program.
const checkWithin = 30 * time.Second

// installed lets the program that a restart would run check the configuration, with the options and the environment of this process.
func (a *runner) installed(ctx context.Context, options *pflag.FlagSet) (next node.Next, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkWithin)
	defer cancel()
	check := []string{"config", "check"}
	options.Visit(func(f *pflag.Flag) { check = append(check, "--"+f.Name+"="+f.Value.String()) })
	if _, err := a.askInstalled(ctx, check...); err != nil {
		return next, err
	}
	out, err := a.askInstalled(ctx, "version", "--json")
	if err != nil {
		return next, err
	}
	var build version.Build
	if err := json.Unmarshal(out, &build); err != nil {
		return next, fmt.Errorf("the installed program does not tell its version: %w", err)
	}
	next.Version = build.Version
	if c, err := config.Load(config.Sources{File: a.ConfigFile, Environ: a.Environ, Flags: options, Warn: func(string) {}}); err == nil {
		next.Config = &c // otherwise it has keys of a newer version
	}
	return next, nil
}

// changesSince returns a function that lists the keys in which the configuration has changed since it was loaded. It
// returns nil if the file cannot be read twice, like a pipe.
func (a *runner) changesSince(running *config.Config, options *pflag.FlagSet) func() ([]string, error) {
	if info, err := os.Stat(a.ConfigFile); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	var mu sync.Mutex
	var loaded time.Time
	var loadedFile os.FileInfo
	var changed []string
	return func() ([]string, error) {
		mu.Lock()
		defer mu.Unlock()
		// Health asks every few seconds, and parsing the file is much of what an idle node would do.
		file, err := os.Stat(a.ConfigFile)
		if err == nil && time.Since(loaded) < time.Minute && isUnchanged(loadedFile, file) {
			return changed, nil
		}
		loaded = time.Time{}
		now, err := config.Load(config.Sources{File: a.ConfigFile, Environ: a.Environ, Flags: options})
		if err != nil {
			return nil, config.Redact(a.ConfigFile, err) // anybody may read /readyz
		}
		changed = running.ChangedKeys(&now)
		if file != nil && time.Since(file.ModTime()) > time.Second { // a quick second edit can get the same time
			loaded, loadedFile = time.Now(), file
		}
		return changed, nil
	}
}

func isUnchanged(before, now os.FileInfo) bool {
	return os.SameFile(before, now) && before.ModTime().Equal(now.ModTime()) &&
		before.Size() == now.Size() && before.Mode() == now.Mode()
}

// askInstalled runs the installed program, and returns its output. The error has the last line that it wrote to stderr.
func (a *runner) askInstalled(ctx context.Context, args ...string) ([]byte, error) {
	file, err := Program()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, file, args...)
	cmd.Env, cmd.WaitDelay = a.Environ, time.Second
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 && ctx.Err() == nil {
		said := strings.TrimSpace(string(exit.Stderr))
		return nil, errors.New(strings.TrimPrefix(said[strings.LastIndexByte(said, '\n')+1:], "parley: "))
	}
	if err != nil {
		return nil, fmt.Errorf("run the installed program %s: %w", file, errors.Join(err, ctx.Err()))
	}
	return out, nil
}
