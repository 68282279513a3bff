package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/front/siptrace"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// sipTraceCommand returns `parley sip`.
func sipTraceCommand(sh *shell.Shell) *cobra.Command {
	var request siptrace.Request
	var duration, out string
	cmd := &cobra.Command{
		Use:   "trace",
		Short: "Write the SIP messages of a user or an IP address into a file, without credentials, names and texts",
		Long:  shell.RoleNeeded(roles.SIPTrace),
		Example: "  parley sip trace --user alice@example.com --for 10m --out alice.trace\n" +
			"  parley sip trace --address 192.0.2.7 --out pc.trace",
		Args: cobra.NoArgs,
	}
	cmd.Flags().StringVar(&request.User, "user", "", "`ADDRESS` with which the client signs in")
	cmd.Flags().StringVar(&request.Address, "address", "", "`IP` address of the client, instead of --user")
	cmd.Flags().StringVar(&duration, "for", "10m", "`DURATION` of the trace, at most 1h")
	cmd.Flags().StringVar(&out, "out", "", "new `FILE` for the trace")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		length, err := userinput.Duration(duration)
		switch {
		case (request.User == "") == (request.Address == ""):
			return shell.Usagef("give either --user ADDRESS or --address IP")
		case err != nil || length < time.Second || length > siptrace.MaxDuration:
			return shell.Usagef("--for %q: give a duration from 1s to 1h, such as 10m", duration)
		case out == "":
			return shell.Usagef("give --out FILE, the name of a new file for the trace")
		}
		request.Seconds = int(length / time.Second)
		return shell.Failed("sip trace", recordTrace(cmd.Context(), sh, request, out))
	}
	return shell.Group("sip", "Find out why a SIP client fails", cmd)
}

// traceSummary is the result of the command.
type traceSummary struct {
	File     string `json:"file"`
	Received int    `json:"received"`
	Sent     int    `json:"sent"`
	Refused  int    `json:"refused"`
	Dropped  int    `json:"dropped"`
	// Traced are the nodes that have traced at some time, and Untraced those that at some time have not.
	Traced   []event.NodeID `json:"traced"`
	Untraced []event.NodeID `json:"untraced"`
	// Ended is time, size, interrupted or error.
	Ended string `json:"ended"`
}

func (s *traceSummary) count(r siptrace.Record) {
	add := func(nodes []event.NodeID) []event.NodeID {
		return slices.Compact(slices.Sorted(slices.Values(append(nodes, r.Node))))
	}
	switch r.Kind {
	case siptrace.Started:
		s.Traced = add(s.Traced)
	case siptrace.Untraced:
		s.Untraced = add(s.Untraced)
	case siptrace.Received:
		s.Received++
	case siptrace.Sent:
		s.Sent++
	case siptrace.Refused:
		s.Refused++
	case siptrace.Dropped:
		s.Dropped += r.Count
	case siptrace.Full:
		s.Ended = "size"
	}
}

func (s *traceSummary) String() string {
	text := fmt.Sprintf("%s received, %d sent, %s, %s dropped", plain.Count(s.Received, "message"), s.Sent,
		plain.Count(s.Refused, "refusal"), plain.Count(s.Dropped, "record"))
	if len(s.Untraced) > 0 {
		text += "; not traced all the time: " + event.And(s.Untraced)
	}
	return text
}

// traceRecording writes the file of a trace. Each record is written at once, so that the file is usable at any time.
type traceRecording struct {
	traceSummary
	sh    *shell.Shell
	file  io.Writer
	begun bool
}

func (t *traceRecording) line(line []byte) error {
	var r siptrace.Record
	if err := json.Unmarshal(line, &r); err != nil {
		return fmt.Errorf("read the trace: %w", err)
	}
	t.count(r)
	text := r.String()
	switch r.Kind {
	case siptrace.Alive:
		return nil
	case siptrace.Started:
		t.sh.Hint("%s is tracing", r.Node)
	case siptrace.Untraced:
		t.sh.Warn(fmt.Sprintf("%s is not traced: %s", r.Node, r.Text))
	case siptrace.Warning:
		t.sh.Warn(r.Text)
	case siptrace.Full:
		t.sh.Warn("the trace ends early: " + r.Text)
	}
	if !t.begun {
		text = "SIP trace of parley " + version.Number + ". Credentials, names and texts are replaced.\n\n" + text
		t.begun = true
	}
	_, err := io.WriteString(t.file, plain.Text(text))
	return err
}

func recordTrace(ctx context.Context, sh *shell.Shell, request siptrace.Request, name string) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists, and is not overwritten; give --out another name", name)
	}
	if err != nil {
		return err
	}
	defer file.Close()
	t := &traceRecording{sh: sh, file: file,
		traceSummary: traceSummary{File: name, Traced: []event.NodeID{}, Untraced: []event.NodeID{}, Ended: "time"}}
	call := apiclient.Request{Method: http.MethodPost, Path: []string{"sip", "trace"}, Body: request}
	err = sh.Pool().Stream(ctx, call, t.line)
	switch {
	case !t.begun:
		return errors.Join(err, os.Remove(name)) // it is empty, and would be in the way of the next attempt
	case ctx.Err() != nil:
		t.Ended, err = "interrupted", nil
	case err != nil:
		t.Ended, err = "error", fmt.Errorf("%w; %s has the trace until then", err, name)
	case len(t.Traced) == 0:
		t.Ended, err = "error", errors.New("no node was traced; see `parley pool status`")
	}
	_, written := fmt.Fprintf(file, "=== end (%s): %s\n", t.Ended, &t.traceSummary)
	if err := errors.Join(err, written, file.Close()); err != nil {
		return err
	}
	if sh.JSON {
		return sh.Emit(t.traceSummary)
	}
	sh.Say("wrote %s: %s", name, &t.traceSummary)
	return nil
}
