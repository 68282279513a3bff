// The adapter of docs/develop/extend.md, with the Tidy that the page describes. Firms have copied it.

// Package lines writes the text of posts, one a line.
package lines

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// Kind describes the adapter. dir is a target: it does not affect the content, so it may change while a cut is open.
var Kind = compliance.Kind{Name: "lines", Targets: []string{"dir"},
	New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
		a := &Adapter{archive: compliance.NewArchive(env.FS, o.Dir(env), env.Node), upper: o.Bool("upper")}
		return a, o.Err() // returns an error for unknown options
	}}

type Adapter struct {
	archive *compliance.Archive
	upper   bool
}

func (a *Adapter) Name() string { return "lines" }

func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	return a.archive.Stream(ctx, cut, "txt", "", run, func(b []byte, e event.Envelope) ([]byte, error) {
		if err := render.Unknown(e); err != nil {
			return b, err // this version cannot read the event
		}
		if p, ok := e.Event.(*event.Posted); ok {
			text := p.Text
			if a.upper {
				text = strings.ToUpper(text)
			}
			b = fmt.Appendf(b, "%s: %q\n", cut.Person(e.By).DisplayName, text)
		}
		return b, nil
	})
}

func (a *Adapter) Tidy(feed string, nodes []event.NodeID) error { return a.archive.Tidy(feed, nodes) }

var _ compliance.Tidier = (*Adapter)(nil)
