package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"strings"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/download"
)

func (a *API) feedZipRoutes() []core.Route {
	period := []core.Param{{Name: "since", Kind: "date-time", Doc: "the deliveries with the events from this time on; default: all"}, {Name: "until", Kind: "date-time", Doc: "and up to this time"}}
	return []core.Route{
		{Method: "GET", Path: "/feeds/{feed}/replay/zip", Right: roles.LogRead, Recorded: true, Zip: true, Params: period, Handle: a.replayZip,
			Summary: "The files that a feed has delivered, written again from the log byte for byte, as one zip file"},
		{Method: "GET", Path: "/feeds/{feed}/proof/zip", Right: roles.FeedProve, Recorded: true, Zip: true, Params: period, Handle: a.proving(a.proofZip),
			Summary: "The same files with the proof that they are complete, as one zip file for parley-verify"},
	}
}

// delivered returns the feed of a request, and the events of its period that have a receipt.
func (a *API) delivered(r *http.Request) (feed string, from, to event.Offset, err error) {
	v, feed := core.QueryOf(r), a.feedName(r)
	p := v.Period("since", "until")
	fd, ok := a.Pool.State().Feed(feed)
	if !ok || a.FeedOps.Replay == nil {
		v.Fail(chat.Refuse(chat.CodeNotFound, "there is no feed %q", feed))
	}
	from = fd.Retired
	if err, to = v.Err, fd.Receipt; err == nil && p.Since != 0 {
		from, err = a.Log.At(p.Since - 1)
	}
	if err == nil && p.Until != 0 {
		to, err = a.Log.At(p.Until)
	}
	if from, to = from+1, min(to, fd.Receipt); err == nil && from > to {
		err = chat.Refuse(chat.CodeNotFound, "feed %s has delivered nothing of that period", feed)
		if p.Since == 0 && fd.Retired != 0 {
			err = chat.Refuse(chat.CodeNotFound, "the deliveries of feed %s in that period are retired", feed)
		}
	}
	return feed, from, to, err
}

func (a *API) replayInto(ctx context.Context, z *download.Zip, feed string, from, to event.Offset) error {
	next := from // of the delivery that is being written
	err := a.FeedOps.Replay(ctx, feed, from, to, func(c adminapi.ReplayedCut) error {
		for name, content := range c.All() {
			if err := z.Copy(name, content); err != nil {
				return err
			}
		}
		next = c.Last + 1
		return nil
	})
	if fd, _ := a.Pool.State().Feed(feed); errors.Is(err, chat.ErrConflict) && fd.Info.Adapter != "external" {
		if run, _ := a.Log.Read(next, 1); len(run) > 0 { // otherwise the refusal stays as it is
			return chat.Refuse(chat.CodeConflict, "the delivery of %s cannot be written again, as happens when a text in it was erased later. Choose a period without it. "+
				"The archive has its copy, which `parley feed prove` proves", run[0].At.UTC().Format("2 Jan 2006, 15:04 UTC"))
		}
	}
	return err
}

func (a *API) replayZip(w http.ResponseWriter, r *http.Request) error {
	feed, from, to, err := a.delivered(r)
	if err != nil {
		return err
	}
	if err := a.recordDeliveries(r, feed, from, to); err != nil {
		return err
	}
	z := download.NewZip(w, feed+".zip")
	return a.endZip(r, z, a.replayInto(r.Context(), z, feed, from, to))
}

// proofZip proves the files as the log gives them, because no node need have all that were delivered. They have the hashes in the receipts.
// Those in a locked bucket are read from there.
func (a *API) proofZip(w http.ResponseWriter, r *http.Request, prover adminapi.Prover) error {
	feed, from, to, err := a.delivered(r)
	if err != nil {
		return err
	}
	if err := a.recordDeliveries(r, feed, from, to); err != nil {
		return err
	}
	ctx, z := r.Context(), a.newProofZip(w, r, feed+"-proof.zip")
	proven, err := prover.Prove(ctx, feed, from, to, 0, 0)
	if err != nil {
		return err
	}
	p, err := proofInto(z, &proven)
	if err != nil {
		return a.endZip(r, z, err)
	}
	replayed := [][2]event.Offset{{p.First, p.Last}}
	if proven.Locked {
		replayed, err = a.bucketInto(ctx, z, feed, p.First, p.Last)
	}
	for i := 0; i < len(replayed) && err == nil; i++ { // first, so that a refusal can still be told
		err = a.replayInto(ctx, z, feed, replayed[i][0], replayed[i][1])
	}
	if err == nil {
		err = prover.Records(ctx, p.First, p.End, func(at event.Time, stored []byte) error {
			return proof.WriteRecord(into{z, proof.FileEntries}, at, stored)
		})
	}
	if err == nil {
		err = a.textsInto(ctx, z, prover, feed,
			adminapi.ProvenRange{First: p.First, Last: p.Last, End: p.End, Size: p.Size}, len(replayed) > 0)
	}
	return a.endZip(r, z, err)
}

// into writes one file of a zip file.
type into struct {
	zip  *download.Zip
	name string
}

func (f into) Write(b []byte) (int, error) { return len(b), f.zip.Piece(f.name, b) }

// proofInto writes the proof, its checkpoint and the keys.
func proofInto(z *download.Zip, proven *adminapi.FeedProof) (*proof.Proof, error) {
	p, keys := new(proof.Proof), new(proof.Keys)
	if err := json.Unmarshal(proven.Proof, p); err != nil {
		return nil, err
	}
	b, err := p.Encode()
	if err := cmp.Or(err, z.Piece(proof.FileProof, b), z.Piece(proof.FileCheckpoint, []byte(proven.Checkpoint))); err != nil || proven.Keys == nil {
		return p, err
	}
	if err := json.Unmarshal(proven.Keys, keys); err != nil {
		return nil, err
	}
	b, err = keys.Encode()
	return p, cmp.Or(err, z.Piece(proof.FileKeys, b))
}

// textsInto writes the texts of a proof, its context, and with contents the files that users shared, as far as they still exist.
func (a *API) textsInto(ctx context.Context, z *download.Zip, prover adminapi.Prover, feed string, of adminapi.ProvenRange, contents bool) error {
	var shared []string
	if err := z.Piece(proof.FileTexts, nil); err != nil {
		return err
	}
	err := prover.Texts(ctx, feed, of, func(x adminapi.ProofPiece) error {
		switch {
		case x.File != "":
			if contents && !z.Has(path.Join(proof.SharedDir, x.File)) {
				shared = append(shared, x.File)
			}
			return nil
		case x.Recipients != nil:
			return z.Piece(proof.FileRecipients, x.Recipients)
		case x.Offset != 0:
			return proof.WriteText(into{z, proof.FileTexts}, x.Offset, x.Text)
		}
		return z.Piece(proof.FileContext, x.Context)
	})
	err = cmp.Or(err, z.Piece(proof.FileContext, nil))
	for i := 0; i < len(shared) && err == nil && a.Files != nil; i++ {
		err = a.sharedInto(ctx, z, shared[i])
	}
	return err
}

func (a *API) sharedInto(ctx context.Context, z *download.Zip, name string) error {
	id, _, _ := strings.Cut(name, ".")
	if _, _, err := a.Files.Known(ctx, event.FileID(id)); err != nil { // it waits for the list of files
		return err
	}
	f, exists, err := a.Files.Get(event.FileID(id))
	if err != nil || !exists {
		return err
	}
	content, err := a.Files.Open(ctx, &f)
	if err != nil {
		return err
	}
	defer content.Close() //nolint:errcheck // read only
	return z.Copy(path.Join(proof.SharedDir, name), content)
}
