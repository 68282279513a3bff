package ediscovery

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"strconv"
	"strings"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/internal/export/handover"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// ProveWall passes the files of the proof of a wall to write. Before the first it calls begin, once the question is known to have an
// answer. name is the name or the id of a wall, which may have been removed. earlier is the size of an earlier checkpoint, or 0.
// short asks for the proof that lacks the activity before the period, which by default begins when the wall was set.
func (p *Prover) ProveWall(ctx context.Context, name string, period event.Period, earlier int64, short bool,
	begin func() error, write func(name string, piece []byte) error) error {
	if err := p.Views.Settle(ctx); err != nil {
		return err
	}
	id, set, err := p.wall(ctx, name, period)
	if err != nil {
		return err
	}
	if short && period.Since == 0 {
		period.Since = set
	}
	if err := begin(); err != nil { // its event takes the log up to now
		return err
	}
	src := &proof.WallSource{Source: p, Stored: disclosure.Labelled(p), Earlier: earlier}
	if short {
		if src.Past, err = p.past(ctx, id, period.Since); err != nil {
			return err
		}
	}
	if src.Size, src.Checkpoint, src.Key, err = p.sign(ctx); err != nil {
		return err
	}
	if earlier > src.Size {
		return tooLong(earlier, src.Size)
	}
	if last := p.Views.State().At(); period.Since > last {
		return chat.Refuse(chat.CodeInvalid,
			"the period begins in the future, at %s; an information barrier can only be proven for the past",
			period.Since)
	}
	if src.Keys, err = p.rotations(ctx, p.Views.State(), src.Size); err != nil {
		return err
	}
	if src.Losses, err = disclosure.Losses(ctx, p, p.Index, event.Offset(src.Size)); err != nil {
		return err
	}
	src.Corrections = p.Log.Corrections()
	return proof.WriteWall(ctx, src, id, period, write)
}

// past commits the verifiable index, and returns what a short proof needs of the events before a time. It returns nil
// if there are none.
func (p *Prover) past(ctx context.Context, id event.WallID, since event.Time) (proof.WallPast, error) {
	first, err := p.Log.At(since - 1)
	if err != nil || first <= 1 {
		return nil, err
	}
	snapshot, commit, err := p.CommitIndex(ctx)
	if err != nil {
		return nil, err
	}
	return &logreplay.WallPast{
		Wall: id, First: first, Log: p.Log, Index: p.Index, Base: p.Base, Snapshot: snapshot, Commit: commit,
	}, nil
}

// wall finds the wall with a name or an id that was in force in a period, and when it was set. If the period has no
// start, it is the newest one.
func (p *Prover) wall(ctx context.Context, name string, period event.Period) (event.WallID, event.Time, error) {
	type life struct {
		id       event.WallID
		from, to event.Time // to is 0 while it stands
	}
	var all []*life
	known, folded := map[event.WallID]*life{}, event.FoldName(strings.TrimSpace(name))
	err := p.Index.Find(1, p.Views.State().Offset(), auditindex.All{auditindex.Kinds(event.KindWallSet, event.KindWallRemoved)}).Each(ctx, p.Log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.WallSet:
			if known[v.Wall] == nil && (string(v.Wall) == folded || event.FoldName(v.Info.Name) == folded) {
				known[v.Wall] = &life{id: v.Wall, from: event.NotAfterCorrections(e.Offset, e.At, p.Log.Corrections())}
				all = append(all, known[v.Wall])
			}
		case *event.WallRemoved:
			if w := known[v.Wall]; w != nil && w.to == 0 {
				w.to = e.At
			}
		}
		return nil
	})
	if err != nil {
		return "", 0, err
	}
	if len(all) == 0 {
		return "", 0, chat.Refuse(chat.CodeNotFound, "there is no information barrier %q, and there was none", name)
	}
	stood := func(w *life) string {
		if w.to == 0 {
			return "was set at " + w.from.String()
		}
		return fmt.Sprintf("was set at %s, and removed at %s", w.from, w.to)
	}
	var newest *life
	var told []string
	for _, w := range all {
		if (period.Until == 0 || w.from <= period.Until) && (w.to == 0 || w.to >= period.Since) {
			newest, told = w, append(told, string(w.id)+" "+stood(w))
		}
	}
	switch {
	case len(told) == 0:
		return "", 0, chat.Refuse(chat.CodeNotFound, "information barrier %q was not in force in this period: it %s",
			name, stood(all[len(all)-1]))
	case len(told) > 1 && period.Since != 0: // the proof of one would pass for that of the whole period
		return "", 0, chat.Refuse(chat.CodeConflict,
			"%d information barriers were called %q in this period; prove each by its GUID: %s", len(told), name,
			strings.Join(told, "; "))
	}
	return newest.id, newest.from, nil
}

// WallProof describes the proof of a wall, in the form that `wall prove` prints.
type WallProof struct {
	Wall     event.WallID `json:"wall"`
	File     string       `json:"file"`
	Held     bool         `json:"held"`
	Size     int64        `json:"tree_size"`
	Unsalted int          `json:"unsalted_events,omitempty"` // from before format 0.3, which give texts away
	Report   string       `json:"report"`
	Short    bool         `json:"short,omitempty"` // it lacks the activity before its period
	handover.Checked
}

// WriteWall gets the proof of a wall from a node and writes its zip file. q and earlier are as in WriteCase.
func WriteWall(ctx context.Context, c *apiclient.Client, wall string, q url.Values, earlier, out string) (w WallProof, err error) {
	if earlier != "" {
		size, err := SizeOf(earlier)
		if err != nil {
			return w, err
		}
		q.Set("earlier", strconv.FormatInt(size, 10))
	}
	read := func(z fs.FS) error {
		p, report, err := readReport(z, earlier)
		if err != nil {
			return err
		}
		if p.Wall == nil {
			return errors.New("the answer of the node is not the proof of an information barrier")
		}
		w = WallProof{Wall: p.Wall.ID, File: out, Held: p.Wall.Held, Size: p.Size, Unsalted: p.Wall.Unsalted,
			Report: report, Short: p.First > 1}
		return nil
	}
	q.Set("version", "3") // a node of 0.7 writes its oldest format without these two
	q.Set("cover", "true")
	err = download(ctx, c, apiclient.Get(q, "walls", wall, "proof"), out, read)
	return w, err
}
