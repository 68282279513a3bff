package cli

import (
	"bytes"
	"context"
	"fmt"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/show"
	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/past"
)

// maxLineBatch is the maximum number of lines whose ids are looked up together.
const maxLineBatch = 500

// maxReplayForNames is the length of the longest log of a stopped node that is replayed to find names. That takes
// about a second per million events.
const maxReplayForNames = 5_000_000

// lineSource passes lines of JSON to emit, until they end or emit fails.
type lineSource func(ctx context.Context, emit func(line []byte) error) error

// lineFormat says how lines of JSON are printed for people.
type lineFormat struct {
	text  func(line []byte) (string, error)
	names show.Lookup
	live  bool // the lines have no end, so objects are renamed meanwhile
}

// printStream prints the lines that a node answers.
func (a *app) printStream(ctx context.Context, r apiclient.Request, text func([]byte) (string, error)) error {
	pool := a.Pool()
	format := lineFormat{text: text, names: pool.Names, live: r.Query.Has("follow")}
	return a.printLines(ctx, format, func(ctx context.Context, emit func([]byte) error) error {
		return pool.Stream(ctx, r, emit)
	})
}

// printLines prints lines of JSON without a change, or as text with names in the place of ids. The lines that have
// arrived together share one lookup, and no line waits for later ones.
func (a *app) printLines(ctx context.Context, format lineFormat, source lineSource) error {
	if a.JSON {
		return source(ctx, func(line []byte) error {
			_, err := a.Stdout.Write(append(line, '\n'))
			return err
		})
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	arrived := make(chan []byte, maxLineBatch)
	var sourceErr, printErr error
	go func() {
		defer close(arrived)
		sourceErr = source(ctx, func(line []byte) error {
			arrived <- bytes.Clone(line)
			return ctx.Err()
		})
	}()
	namer := show.Namer{Lookup: format.names}
	for line := range arrived {
		if printErr != nil {
			continue // the source is ending
		}
		batch := [][]byte{line}
		for range len(arrived) {
			batch = append(batch, <-arrived)
		}
		if format.live {
			namer.Forget()
		}
		printErr = a.printTexts(namer.Replace(ctx, batch...), format.text)
		if printErr != nil {
			cancel()
		}
	}
	if printErr != nil {
		return printErr
	}
	return sourceErr
}

func (a *app) printTexts(lines [][]byte, toText func([]byte) (string, error)) error {
	for _, line := range lines {
		text, err := toText(line)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintln(a.Stdout, text); err != nil {
			return err
		}
	}
	return nil
}

// namesInLog returns the names at the end of a stopped node's log, which it replays at the first lookup. Whoever can
// read the log may see them all.
func namesInLog(l *log.Log, last event.Offset) show.Lookup {
	var state *chat.State
	return func(ctx context.Context, ids []string) (map[string]string, error) {
		if last > maxReplayForNames {
			return nil, fmt.Errorf("the log has more than %d events", maxReplayForNames)
		}
		if state == nil {
			replayed, err := past.State(ctx, l, last, nil)
			if err != nil {
				return nil, err
			}
			state = replayed
		}
		names := map[string]string{}
		for _, id := range ids {
			names[id] = objects.NameOf(state, func(roles.Action) bool { return true }, apart.Viewer{}, id)
		}
		return names, nil
	}
}
