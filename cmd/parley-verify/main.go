// Command parley-verify proves, without a server, that the files of a compliance feed are exactly what the pool
// archived: no event is missing, altered or added, and the events are in the order of the log. The proof covers the log
// from the first event up to a checkpoint that the pool has signed. The command does the same for a case, and its page.
// For the proof of a wall it works out from the events whether the wall held, and prints the report.
// For the report of a supervision it recomputes population, draw and verdicts, and prints COMPLETE or INCOMPLETE.
//
//	parley-verify --key pool.vkey DIR|ZIP
//
// It takes what `parley feed prove`, `parley case export`, `parley wall prove` or the console has written;
// docs/spec/proof.md describes its format. The command writes no files. On a terminal it prints a short summary.
//
// Elsewhere it prints what is proven and exits with 0, or prints one line for each problem and exits with 1. Exit code
// 2 means a mistake in the command line. If a gap limits the proof, the first line begins with "proven in part". The
// exit code is then 0, or 1 with --complete.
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
	"slices"
	"time"

	"parley/internal/export/proofcheck"
	"parley/internal/text/plain"
	"parley/internal/version"
)

const usage = `usage: parley-verify --key FILE [OPTION ...] DIR|ZIP
       parley-verify cosign ...       sign checkpoints as a witness
       parley-verify witness-key ...  make the key of a witness`

func main() { os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) }

// run is main with its environment as arguments.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	c := command{onTerminal: isTerminal(stdout)}
	stdout, stderr = plain.Writer{To: stdout}, plain.Writer{To: stderr} // names and texts in a proof are other people's
	switch name, rest := subcommand(args); name {
	case "cosign":
		return cosign(rest, stdin, stdout, stderr)
	case "witness-key":
		return witnessKey(rest, stdout, stderr)
	}
	flags := c.flags(stderr)
	if code, done := parse(flags, args); done {
		return code
	}
	switch {
	case c.version:
		fmt.Fprintln(stdout, "parley-verify", version.Number)
		return 0
	case len(args) == 0:
		flags.Usage()
		return 2
	}
	outcome, err := c.check(flags.Args())
	if outcome.Mistake {
		err = outcome.Err
	}
	switch {
	case err != nil:
		fmt.Fprintf(stderr, "parley-verify: %v\n", err)
		return 2
	case (c.onTerminal || c.summary || c.details) && !c.quiet:
		c.printSummary(stdout, outcome)
	default:
		c.printLines(stdout, outcome)
		if outcome.Advice != "" {
			fmt.Fprintln(stderr, "parley-verify:", outcome.Advice)
		}
	}
	if outcome.Err != nil || len(outcome.Report.Findings) > 0 {
		return 1
	}
	return 0
}

// isTerminal takes every character device for a terminal. An exact answer needs a library of system calls.
func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// command is the command line of a check.
type command struct {
	proof, sinceFile       string
	keyFiles, witnessFiles []string
	options                proofcheck.Options

	onTerminal, summary, details, quiet, version bool
}

func (c *command) flags(stderr io.Writer) *flag.FlagSet {
	appendTo := func(names *[]string) func(string) error {
		return func(name string) error {
			*names = append(*names, name)
			return nil
		}
	}
	flags := newFlags(stderr, "parley-verify", usage)
	flags.Func("key", "`FILE` with the pool's public key (pool.vkey); more keys: witnesses that must have signed too",
		appendTo(&c.keyFiles))
	flags.Func("witness-key", "`FILE` with the public key of a witness that must have signed too; may be repeated",
		appendTo(&c.witnessFiles))
	flags.StringVar(&c.sinceFile, "since", "",
		"`FILE` with an earlier checkpoint that you kept: the proof must show that the log continues it")
	flags.StringVar(&c.options.From, "from", "",
		"the proof must begin at `WHEN` or earlier: an event's offset, a date or a time (RFC 3339)")
	flags.StringVar(&c.options.To, "to", "",
		"the proof must end at `WHEN` or later: an event's offset, a date (to the end of the day) or a time")
	flags.BoolVar(&c.options.Complete, "complete", false, `exit with 1 if the result is only "proven in part"`)
	flags.BoolVar(&c.summary, "summary", false, "print the short summary, even if the output is not a terminal")
	flags.BoolVar(&c.details, "details", false, "print the summary with all details")
	flags.BoolVar(&c.quiet, "quiet", false, "print only what is wrong")
	flags.BoolVar(&c.version, "version", false, "print the version of this program")
	return flags
}

// check reads the files that the command line names, and checks the proof. An error is a mistake in that line.
func (c *command) check(operands []string) (outcome proofcheck.Outcome, err error) {
	switch {
	case len(c.keyFiles) == 0:
		return outcome, errors.New("give the organisation's public key with --key\n" + usage)
	case len(operands) != 1:
		return outcome, errors.New("give one zip file or folder, in quotation marks if its name has spaces\n" + usage)
	}
	if c.options.Key, err = readSmall(c.keyFiles[0]); err != nil {
		return outcome, fmt.Errorf("read the key: %w", err)
	}
	for _, name := range slices.Concat(c.keyFiles[1:], c.witnessFiles) {
		key, err := readWitness(name)
		if err != nil {
			return outcome, fmt.Errorf("read the key of a witness: %w", err)
		}
		c.options.Witnesses = append(c.options.Witnesses, key)
	}
	if c.sinceFile != "" {
		if c.options.Since, err = readSmall(c.sinceFile); err != nil {
			return outcome, fmt.Errorf("read the earlier checkpoint: %w", err)
		}
	}
	c.proof, c.options.Now = operands[0], time.Now()
	return checkFile(c.proof, c.options)
}
