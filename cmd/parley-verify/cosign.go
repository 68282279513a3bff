package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"parley/compliance/proof/witness"
	"parley/internal/export/proofcheck"
)

// cosign is the command of a witness: it signs the checkpoint of a request if that continues the last one it signed.
func cosign(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	flags := newFlags(stderr, "parley-verify cosign", "usage: parley-verify cosign --witness FILE --key FILE --state DIR [--first] [--line] REQUEST|-")
	private := flags.String("witness", "", "`FILE` with this witness's private key, as parley-verify witness-key made it")
	public := flags.String("key", "", "`FILE` with the pool's public key (pool.vkey)")
	state := flags.String("state", "", "`DIR` that stores the last signed checkpoint: keep it as safe as the key. --first creates it")
	first := flags.Bool("first", false, "this witness has not signed a checkpoint of this pool yet: begin with this one")
	line := flags.Bool("line", false, "print only the signature of this witness (a line as in C2SP tlog-witness), not the whole checkpoint")
	if code, done := parse(flags, args); done {
		return code
	}
	if *private == "" || *public == "" || *state == "" || flags.NArg() != 1 {
		flags.Usage()
		return 2
	}
	secret, err := readKeyText(*private)
	if err != nil {
		return failed(stderr, 2, "cosign", err)
	}
	pool, err := readKey(*public)
	if err != nil {
		return failed(stderr, 2, "cosign", err)
	}
	if *first {
		if err := witness.Create(*state); err != nil {
			return failed(stderr, 2, "cosign", err)
		}
	}
	w, err := witness.Open(*state, secret, time.Now)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; --first creates the directory, for a witness that has not signed yet", err)
	}
	if err != nil {
		return failed(stderr, 2, "cosign", err)
	}
	if name := flags.Arg(0); name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return failed(stderr, 2, "cosign", err)
		}
		defer f.Close() //nolint:errcheck // read only
		stdin = f
	}
	saved, err := io.ReadAll(io.LimitReader(stdin, proofcheck.MaxTextFile))
	if err != nil {
		return failed(stderr, 2, "cosign", err)
	}
	request, err := proofcheck.Text(saved)
	if err != nil {
		return failed(stderr, 2, "cosign", err)
	}
	out, own, err := w.Cosign([]byte(request), pool, *first)
	switch {
	case errors.Is(err, witness.ErrOld):
		size, _ := w.LastSize(pool)
		const text = "%w. Perhaps another request was faster. Make a new one with " +
			"`parley log checkpoint --since-checkpoint FILE`; " +
			"FILE is the checkpoint of %d events that this witness has signed"
		return failed(stderr, 1, "cosign", fmt.Errorf(text, err, size))
	case errors.Is(err, witness.ErrFirst):
		return failed(stderr, 1, "cosign", fmt.Errorf("%w; if that is right, use --first. If it has signed one before, the directory --state has lost it: do not sign", err))
	case err != nil:
		return failed(stderr, 1, "cosign", err)
	}
	if *line {
		out = own
	}
	if _, err := stdout.Write(out); err != nil {
		return failed(stderr, 1, "cosign", err)
	}
	return 0
}

// witnessKey creates the key of a witness.
func witnessKey(args []string, stdout, stderr io.Writer) int {
	flags := newFlags(stderr, "parley-verify witness-key", "usage: parley-verify witness-key [--algorithm ml-dsa-44] NAME FILE\nwrites the private key to FILE and the public key to FILE.vkey; NAME is like witness.example.org")
	algorithm := flags.String("algorithm", "ed25519", "`NAME`: ed25519, or ml-dsa-44; quantum computers cannot forge the latter, and older versions of parley-verify cannot check it")
	if code, done := parse(flags, args); done {
		return code
	}
	kind, known := witness.Algorithms[*algorithm]
	if args = flags.Args(); len(args) != 2 || !known {
		flags.Usage()
		return 2
	}
	private, public, err := witness.NewKey(args[0], kind)
	if err != nil {
		return failed(stderr, 2, "witness-key", err)
	}
	for name, f := range map[string]struct {
		text string
		mode os.FileMode
	}{args[1]: {private, 0o600}, args[1] + ".vkey": {public.Public(), 0o644}} {
		if err := writeNew(name, f.text+"\n", f.mode); err != nil {
			return failed(stderr, 1, "witness-key", err)
		}
	}
	fmt.Fprintln(stdout, public.Public())
	return 0
}

// writeNew writes a new file. It fails if the file exists.
func writeNew(name, text string, mode os.FileMode) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, text)
	return errors.Join(err, f.Close())
}

func failed(stderr io.Writer, code int, what string, err error) int {
	fmt.Fprintf(stderr, "parley-verify %s: %v\n", what, err)
	return code
}
