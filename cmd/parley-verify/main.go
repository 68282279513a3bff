// Command parley-verify proves, without a server, that the files of a compliance feed are exactly what the pool
// archived: no event is missing, altered or added, and the events are in the order of the log. The proof covers the log
// from the first event up to a checkpoint that the pool has signed. The command does the same for a case, and its page.
// For the proof of a wall it works out from the events whether the wall held, and prints the report.
// For the report of a supervision it recomputes population, draw and verdicts, and prints COMPLETE or INCOMPLETE.
//
//	parley-verify --key pool.vkey DIR|ZIP
//
// It takes what `parley feed prove`, `parley case export`, `parley wall prove` or the console has written;
// docs/spec/proof.md describes its format. The command writes no files. It prints one line for each problem that
// it finds and exits with 1, or prints what is proven and exits with 0. Exit code 2 means a mistake in the command
// line. If the command finds no problem, but cannot compare everything in the files with the log, the first line begins
// with "proven in part". The exit code is then 0, or 1 with --complete.
//
//	parley-verify cosign --witness witness.key --key pool.vkey --state DIR REQUEST
//
// The subcommand cosign acts as a witness: it signs the checkpoint in REQUEST if the log still begins with what the
// witness last signed. Here DIR is the directory in which the witness stores the last signed checkpoint.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/term"

	"parley/compliance/proof"
	"parley/compliance/proof/witness"
	"parley/internal/text/plain"
	"parley/internal/text/typos"
	"parley/internal/text/userinput"
	"parley/log/event"
)

func main() { os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) }

// run is main with its environment as arguments.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	screen, ok := stdout.(*os.File)
	terminal := ok && term.IsTerminal(int(screen.Fd()))
	stdout, stderr = plain.Writer{To: stdout}, plain.Writer{To: stderr} // names and texts in a proof are other people's
	if len(args) > 0 {
		switch args[0] {
		case "cosign":
			return cosign(args[1:], stdin, stdout, stderr)
		case "witness-key":
			return witnessKey(args[1:], stdout, stderr)
		}
	}
	var keys, witnesses []note.Verifier
	flags := newFlags(stderr, "parley-verify", "usage: parley-verify --key FILE [--witness-key FILE ...] [--since FILE] [--from WHEN] [--to WHEN] [--complete] [--quiet] DIR|ZIP\n"+
		"       parley-verify cosign ...       sign checkpoints as a witness\n       parley-verify witness-key ...  make the key of a witness")
	flags.Func("key", "`FILE` with the pool's public key (pool.vkey); more keys: witnesses that must have signed too", func(name string) error {
		v, err := readKey(name)
		if err != nil && len(keys) > 0 {
			v, err = readWitness(name)
		}
		keys = append(keys, v)
		return err
	})
	flags.Func("witness-key", "`FILE` with the public key of a witness that must have signed too; may be repeated", func(name string) error {
		v, err := readWitness(name)
		witnesses = append(witnesses, v)
		return err
	})
	since := flags.String("since", "", "`FILE` with an earlier checkpoint that you kept: the proof must show that the log continues it")
	from := flags.String("from", "", "the proof must begin at `WHEN` or earlier: an event's offset, a date or a time (RFC 3339)")
	to := flags.String("to", "", "the proof must end at `WHEN` or later: an event's offset, a date (to the end of the day) or a time")
	complete := flags.Bool("complete", false, "exit with 1 also if only a part can be proven, as for files that a "+
		"template or a program wrote, texts that were erased after their delivery, or a case of only the selected "+
		"events in its earlier form")
	quiet := flags.Bool("quiet", false, "print only what is wrong")
	if code, done := parse(flags, args); done {
		return code
	}
	if len(keys) == 0 || flags.NArg() != 1 {
		flags.Usage()
		return 2
	}
	var earlier []byte
	if *since != "" {
		text, err := userinput.File(*since)
		if err != nil {
			fmt.Fprintf(stderr, "parley-verify: read the earlier checkpoint: %v\n", err)
			return 2
		}
		earlier = []byte(text)
	}
	wanted, err := parseSpan(*from, *to)
	if err != nil {
		fmt.Fprintf(stderr, "parley-verify: %v\n", err)
		return 2
	}
	dir, err := open(flags.Arg(0))
	if err != nil {
		fmt.Fprintf(stderr, "parley-verify: %v\n", err)
		return 2
	}
	defer dir.close() //nolint:errcheck // read only
	r := &proof.Report{Findings: dir.findings}
	if len(r.Findings) == 0 {
		if r, err = proof.Verify(dir.FS, earlier, append(keys, witnesses...)...); err != nil {
			fmt.Fprintf(stdout, "%s could not be read: %v\n", flags.Arg(0), err)
			return 1
		}
		r.Ignored += dir.ignored
	}
	if r.Wall != nil || r.Supervision != nil {
		r.Findings = append(r.Findings, wanted.outside(r)...)
	} else if len(r.Findings) == 0 {
		if err := wanted.check(func(o event.Offset) (event.Time, error) { return proof.TimeOf(dir.FS, r, o) }); err != nil {
			fmt.Fprintf(stderr, "parley-verify: %v\n", err)
			return 2
		}
		r.Findings = wanted.missing(r)
	}
	if len(r.Findings) == 0 {
		r.Findings = wanted.doubted(r, event.Time(time.Now().UnixNano()))
	}
	if *complete && len(r.Findings) == 0 {
		for _, what := range gaps(r) {
			r.Findings = append(r.Findings, proof.Finding{Where: r.Feed, What: what})
		}
	}
	if s := r.Supervision; s != nil && !s.Complete && !*quiet {
		fmt.Fprintln(stdout, s.Text)
	}
	for _, f := range r.Findings {
		fmt.Fprintln(stdout, plain.Line(f.String()))
	}
	if len(r.Findings) > 0 {
		if r.Wall != nil && !r.Wall.Held && !*quiet {
			fmt.Fprintf(stdout, "\n%s", r.WallReport)
		}
		return 1
	}
	if !*quiet {
		if r.Supervision != nil {
			fmt.Fprintf(stdout, "%s\nproven: the page and the CSV files say what the events say\n", r.Supervision.Text)
		} else if r.Wall != nil && len(gaps(r)) > 0 {
			fmt.Fprintf(stdout, "proven in part: the wall held in the events that the log has, but %s\n\n%s\n", strings.Join(gaps(r), "; "), r.WallReport)
		} else if r.WallIndirect > 0 {
			fmt.Fprintf(stdout, "proven: the wall held in its rooms, but there is indirect access to review; "+
				"the report says what the events say\n\n%s\n", r.WallReport)
		} else if r.Wall != nil {
			fmt.Fprintf(stdout, "proven: the wall held, and the report says what the events say\n\n%s\n", r.WallReport)
		} else if terminal || paged(r) {
			fmt.Fprintf(stdout, "%s\n\n", inLines(r))
		} else {
			fmt.Fprintln(stdout, verdict(r))
		}
		summary(stdout, r, earlier != nil)
		for _, w := range append(keys[1:], witnesses...) {
			fmt.Fprintf(stdout, "also signed by %s\n", w.Name())
		}
	}
	return 0
}

// newFlags returns the options of a command, whose help begins with usage.
func newFlags(stderr io.Writer, name, usage string) *flag.FlagSet {
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() {
		fmt.Fprintln(stderr, usage)
		flags.PrintDefaults()
	}
	return flags
}

// parse reads the options. done says that the command ends, with the exit code. After a mistake parse prints only that,
// because the list of options would hide it.
func parse(flags *flag.FlagSet, args []string) (code int, done bool) {
	usage := flags.Usage
	flags.Usage = func() {}
	defer func() { flags.Usage = usage }()
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		usage()
		return 0, true
	case err != nil:
		fmt.Fprintf(flags.Output(), "%s -h lists the options%s\n", flags.Name(), suggestOption(flags, args))
		return 2, true
	}
	return 0, false
}

// suggestOption returns a suggestion for the first unknown option in args, or "".
func suggestOption(flags *flag.FlagSet, args []string) string {
	var names []string
	flags.VisitAll(func(f *flag.Flag) { names = append(names, "--"+f.Name) })
	for _, arg := range args {
		typed, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if strings.HasPrefix(arg, "-") && flags.Lookup(typed) == nil {
			return typos.DidYouMean(typos.Closest("--"+typed, names))
		}
	}
	return ""
}

// readWitness reads the key of a witness: the key for cosignatures, or a plain note key.
func readWitness(name string) (note.Verifier, error) {
	text, err := userinput.File(name)
	if err != nil {
		return nil, err
	}
	if v, err := witness.ParseVerifier(userinput.Trim(text)); err == nil {
		return v, nil
	}
	return readKey(name)
}

func readKey(name string) (note.Verifier, error) {
	text, err := userinput.File(name)
	if err != nil {
		return nil, err
	}
	v, err := note.NewVerifier(userinput.Trim(text))
	if err != nil {
		return nil, fmt.Errorf("%s is not a public key of a pool, such as pool.vkey", name)
	}
	return v, nil
}
