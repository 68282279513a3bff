// Package external delivers the events of a compliance feed to a program that the operator provides, so that an archive
// can be added without writing Go. The protocol is JSON Lines in both directions; docs/spec/feed-interfaces.md
// describes it for authors of such programs:
//
//	to stdin    {"cut":{"feed":"f","first":1,"last":9,"name":"f-…"}}
//	            one line for each event, as the adapter jsonl writes them
//	            {"end":{"events":9,"bytes":1234,"sha256":"…"}}       then end of file
//	from stdout {"receipt":{"first":1,"last":9,"events":9,"name":"…","bytes":1234,"sha256":"…"}}
//
// The program is started once for each cut (the events of one delivery). The cut counts as delivered only if the
// program exits with status 0 and prints exactly one line. In this line, "first" and "last" must match the "cut" line,
// and "events" must match the "end" line. The program chooses "name", "bytes" and "sha256" to describe what it has
// stored; the pool records these values. After any failure this node or another sends the same cut again. The program
// must then recognise the cut by "feed", "first" and "last", so that nothing is archived twice.
package external

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os/exec"
	"strings"
	"sync"
	"time"

	"parley/compliance"
	"parley/compliance/render"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// Name is what the adapter is called in a configuration.
const Name = "external"

// Kind describes the adapter. Option: program, the name of a command line in the node's configuration (programs). The
// command line is not in the log, because an administrator who may set a feed must not be able to run any program on all nodes.
var Kind = compliance.Kind{Name: Name, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	name := o.Need("program")
	if err := o.Err(); err != nil {
		return nil, err
	}
	if env.Dir != "" {
		return nil, fmt.Errorf("program %s: %w", name, compliance.ErrNoReplay)
	}
	if env.Program == nil {
		return nil, fmt.Errorf("this node's configuration has no program %q; add it to programs", name)
	}
	command, err := env.Program(name)
	if err != nil {
		return nil, err
	}
	return New(command), nil
}}

// Adapter implements compliance.Adapter.
type Adapter struct{ command []string }

// New returns an Adapter for a program and its arguments.
func New(command []string) *Adapter { return &Adapter{command} }

// Name implements compliance.Adapter.
func (a *Adapter) Name() string { return Name }

const (
	buffered   = 64 << 10
	maxAnswer  = 64 << 10 // bytes of stdout
	maxStderr  = 4 << 10  // bytes of stderr that are kept for the error
	afterwards = 10 * time.Second
)

type answer struct {
	Receipt *struct {
		First  event.Offset `json:"first"`
		Last   event.Offset `json:"last"`
		Events uint64       `json:"events"`
		Name   string       `json:"name"`
		Bytes  uint64       `json:"bytes"`
		SHA256 string       `json:"sha256"`
	} `json:"receipt"`
}

// Deliver implements compliance.Adapter.
func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	if len(a.command) == 0 {
		return compliance.Receipt{}, errors.New("the command of the program is missing in this node's configuration")
	}
	// Its own context, so that the program is killed if the run fails, and does not take the end of input for the end
	// of the cut.
	ctx, kill := context.WithCancel(ctx)
	defer kill()
	cmd := exec.CommandContext(ctx, a.command[0], a.command[1:]...)
	cmd.WaitDelay = afterwards // a child of the program may keep the pipes open
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return compliance.Receipt{}, err
	}
	stdout, stderr := &limited{most: maxAnswer}, &limited{most: maxStderr}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if err := cmd.Start(); err != nil {
		return compliance.Receipt{}, fmt.Errorf("cannot start the program %s: %w", a.command[0], err)
	}
	wait := sync.OnceValue(cmd.Wait)
	defer func() { // after a panic, each attempt would leave a process
		kill()
		_ = wait()
	}()
	events, fed := feed(ctx, stdin, cut, run)
	if fed != nil && !errors.Is(fed, errWrite) {
		kill()
	}
	if fed == nil || errors.Is(fed, errWrite) {
		_ = stdin.Close() // if the program has ended, Wait says why
	}
	ended := wait()
	switch {
	case fed != nil && !errors.Is(fed, errWrite):
		return compliance.Receipt{}, fed
	case ctx.Err() != nil:
		return compliance.Receipt{}, ctx.Err()
	case ended != nil:
		return compliance.Receipt{}, fmt.Errorf("the program %s failed: %w%s", a.command[0], ended, stderr.tail())
	case fed != nil:
		return compliance.Receipt{}, fmt.Errorf("the program %s stopped reading: %w%s", a.command[0], fed, stderr.tail())
	}
	r, err := receipt(stdout, cut, events)
	if err != nil {
		return compliance.Receipt{}, fmt.Errorf("the program %s: %w%s", a.command[0], err, stderr.tail())
	}
	return r, nil
}

var errWrite = errors.New("write to the program")

// feed writes the cut to the program. errWrite says that the program no longer reads; any other error is from the run.
func feed(ctx context.Context, w io.Writer, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (events uint64, err error) {
	head := map[string]any{"feed": cut.Feed, "first": cut.First, "last": cut.Last, "name": strings.TrimSuffix(cut.FileName(""), ".")}
	if cut.Timeline != 0 {
		head["timeline"] = cut.Timeline
	}
	if err := put(w, map[string]any{"cut": head}); err != nil {
		return 0, err
	}
	h, size := sha256.New(), 0
	var b []byte
	flush := func() error {
		h.Write(b)
		size += len(b)
		_, err := w.Write(b)
		if b = b[:0]; err != nil {
			return fmt.Errorf("%w: %w", errWrite, err)
		}
		return nil
	}
	for e, err := range run {
		if err != nil {
			return 0, err
		}
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		before := len(b)
		if b, err = render.AppendLine(b, cut, e); err != nil {
			return 0, err
		}
		events += uint64(bytes.Count(b[before:], []byte{'\n'}))
		if len(b) >= buffered {
			if err := flush(); err != nil {
				return 0, err
			}
		}
	}
	if err := flush(); err != nil {
		return 0, err
	}
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	return events, put(w, map[string]any{"end": map[string]any{"events": events, "bytes": size, "sha256": hex.EncodeToString(h.Sum(nil))}})
}

func put(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if _, err := w.Write(append(b, '\n')); err != nil {
		return fmt.Errorf("%w: %w", errWrite, err)
	}
	return nil
}

func receipt(out *limited, cut compliance.Cut, events uint64) (compliance.Receipt, error) {
	if out.over {
		return compliance.Receipt{}, fmt.Errorf("the program printed more than %d bytes; it must print one line with a receipt", maxAnswer)
	}
	d := json.NewDecoder(bytes.NewReader(out.kept))
	d.DisallowUnknownFields()
	var a answer
	if err := d.Decode(&a); err != nil || a.Receipt == nil {
		return compliance.Receipt{}, fmt.Errorf("the program printed no valid receipt: %w",
			errors.Join(jsonerror.Reword(err), errNone))
	}
	if _, err := d.Token(); err != io.EOF {
		return compliance.Receipt{}, errors.New("the program printed more than one line; it must print only the receipt")
	}
	r := a.Receipt
	if r.First != cut.First || r.Last != cut.Last || r.Events != events {
		return compliance.Receipt{}, fmt.Errorf("the receipt of the program is for %d lines of events %d to %d, but the program got %d lines of events %d to %d", r.Events, r.First, r.Last, events, cut.First, cut.Last)
	}
	if r.Name == "" {
		if r.Bytes != 0 || r.SHA256 != "" {
			return compliance.Receipt{}, errors.New("the receipt of the program has bytes or a hash, but no name")
		}
		return compliance.Receipt{}, nil
	}
	sum, err := hex.DecodeString(r.SHA256)
	if err != nil || len(sum) != sha256.Size {
		return compliance.Receipt{}, fmt.Errorf("the receipt of the program has the sha256 %q; it must be 64 hexadecimal digits", r.SHA256)
	}
	return compliance.Receipt{Name: r.Name, Bytes: r.Bytes, SHA256: [sha256.Size]byte(sum)}, nil
}

var errNone = errors.New(`it must print one line {"receipt":{…}}`)

// limited keeps the first bytes written to it.
type limited struct {
	most int
	kept []byte
	over bool
}

func (l *limited) Write(p []byte) (int, error) {
	n := min(len(p), l.most-len(l.kept))
	l.kept = append(l.kept, p[:n]...)
	l.over = l.over || n < len(p)
	return len(p), nil
}

// tail returns the end of the program's stderr, for an error.
func (l *limited) tail() string {
	if s := strings.Join(strings.Fields(string(l.kept)), " "); s != "" {
		return ": " + strings.ToValidUTF8(s, "?")
	}
	return ""
}
