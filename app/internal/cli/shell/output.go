package shell

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"

	"golang.org/x/term"

	"parley/app/internal/cli/repeats"
	"parley/internal/base/shortage"
	"parley/internal/text/plain"
)

// Emit prints v as one line of JSON.
func (a *Shell) Emit(v any) error {
	e := json.NewEncoder(a.Stdout)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// EmitAll prints each of the values as one line of JSON.
func EmitAll[T any](a *Shell, values []T) error {
	for _, v := range values {
		if err := a.Emit(v); err != nil {
			return err
		}
	}
	return nil
}

// Hint prints a line on stderr, but not with --quiet.
func (a *Shell) Hint(format string, args ...any) {
	if !a.Quiet {
		a.Complain("", fmt.Sprintf(format, args...))
	}
}

// Complain prints a line on stderr, or logs it: programs that read a log in JSON stop at other lines.
func (a *Shell) Complain(prefix, text string) {
	if a.log != nil {
		a.log.Warn(text)
		return
	}
	fmt.Fprintf(a.Stderr, "parley: %s%s\n", prefix, text)
}

// Say prints a line for the user, but not with --json or --quiet.
func (a *Shell) Say(format string, args ...any) {
	if !a.JSON && !a.Quiet {
		fmt.Fprintf(a.Stdout, format+"\n", args...)
	}
}

// Unguarded returns stdout or stderr without plain.Writer, for the program's own control sequences and for data.
func Unguarded(w io.Writer) io.Writer {
	if guarded, ok := w.(plain.Writer); ok {
		return guarded.To
	}
	return w
}

// Terminal reports whether w is a terminal.
func Terminal(w any) bool {
	if out, ok := w.(io.Writer); ok {
		w = Unguarded(out)
	}
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Logger writes to stderr: readable lines on a terminal, otherwise JSON, which then has the warnings and hints too. Equal warnings are counted.
func (a *Shell) Logger(level slog.Leveler) *slog.Logger {
	o := &slog.HandlerOptions{Level: level}
	if Terminal(a.Stderr) {
		return slog.New(shortage.LogHandler(repeats.New(slog.NewTextHandler(a.Stderr, o))))
	}
	a.log = slog.New(shortage.LogHandler(repeats.New(slog.NewJSONHandler(a.serverLog(), o))))
	return a.log
}

// Warn prints problems that should be corrected, but prevent nothing.
func (a *Shell) Warn(texts ...string) {
	for _, w := range texts {
		if a.warned != nil {
			if _, again := a.warned.LoadOrStore(w, true); again {
				continue
			}
		}
		a.warningCount.Add(1)
		a.Complain("warning: ", w)
	}
}

// WarningCount returns how many warnings Warn has printed.
func (a *Shell) WarningCount() int { return int(a.warningCount.Load()) }

// WarnOnce makes Warn skip the texts that it has printed since this call.
func (a *Shell) WarnOnce() { a.warned = new(sync.Map) }

// Must reports a broken standard output: a server goes on without it.
func (a *Shell) Must(err error) {
	if err != nil {
		a.Complain("", "write to standard output: "+err.Error())
	}
}
