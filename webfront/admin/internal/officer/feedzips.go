package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"parley/compliance"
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
			Summary: "The files that a feed's archive stores, with their proof, as one zip file for parley-verify"},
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

// skippedFile says in a replay which deliveries it lacks.
const skippedFile = "NOT-REPLAYED.txt"

func (a *API) replayZip(w http.ResponseWriter, r *http.Request) error {
	feed, from, to, err := a.delivered(r)
	if err != nil {
		return err
	}
	z, files := download.NewZip(w, feed+".zip"), 0
	z.BeforeFirstByte(func() error { return a.recordDeliveries(r, feed, from, to) })
	err = a.FeedOps.Replay(r.Context(), feed, from, to, func(c adminapi.ReplayedCut) error {
		for name, content := range c.All() {
			files++
			if err := z.Copy(name, content); err != nil {
				return err
			}
		}
		return nil
	})
	if skipped, ok := errors.AsType[*compliance.Skipped](err); ok && files > 0 {
		warnSender(w, r, skipped.Error())
		err = z.Piece(skippedFile, []byte(skipped.Error()+"\n"))
	}
	return a.endZip(r, z, err)
}

// proofZip has the files as the archive stores them. What is missing, altered or added there is so in the zip file too,
// where parley-verify finds it.
func (a *API) proofZip(w http.ResponseWriter, r *http.Request, prover adminapi.Prover) error {
	feed, from, to, err := a.delivered(r)
	if err != nil {
		return err
	}
	ctx := r.Context()
	proven, err := prover.Prove(ctx, feed, from, to, 0, 0)
	if err != nil {
		return err
	}
	z := a.newProofZip(w, r, feed+"-proof.zip")
	z.BeforeFirstByte(func() error { return a.recordDeliveries(r, feed, from, to) })
	p, err := proofInto(z, &proven)
	if err == nil { // first, so that a refusal can still be told
		err = a.storedInto(w, r, z, p)
	}
	if err == nil {
		err = prover.Records(ctx, p.First, p.End, func(at event.Time, stored []byte) error {
			return proof.WriteRecord(into{z, proof.FileEntries}, at, stored)
		})
	}
	if err == nil {
		err = textsInto(ctx, z, prover, p)
	}
	return a.endZip(r, z, err)
}

// storedInto writes the stored files of a proof, and warns of what its verdict cannot show.
func (a *API) storedInto(w http.ResponseWriter, r *http.Request, z *download.Zip, p *proof.Proof) error {
	const mostWarnings = 5
	var warnings []string
	warn := func(line adminapi.BucketLine) error {
		warning := line.Note
		if line.Fault != nil {
			warning = line.Fault.Name + " " + line.Fault.Text
			if line.Fault.What == "archived" { // parley-verify would call the object missing
				return chat.Refuse(chat.CodeConflict, "%s", warning)
			}
		}
		if warning != "" && len(warnings) < mostWarnings {
			warnings = append(warnings, warning)
		}
		return nil
	}
	fd, _ := a.Pool.State().Feed(p.Feed)
	reader := adminapi.StoredReader{From: p.First, To: p.Last, File: z.Copy, Line: warn}
	err := a.FeedOps.ReadStored(r.Context(), &fd, reader)
	if len(warnings) > 0 {
		warnSender(w, r, strings.Join(warnings, "; "))
	}
	return err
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

// textsInto writes the texts of a proof, and its context.
func textsInto(ctx context.Context, z *download.Zip, prover adminapi.Prover, p *proof.Proof) error {
	if err := z.Piece(proof.FileTexts, nil); err != nil {
		return err
	}
	of := adminapi.ProvenRange{First: p.First, Last: p.Last, End: p.End, Size: p.Size}
	err := prover.Texts(ctx, p.Feed, of, func(x adminapi.ProofPiece) error {
		switch {
		case x.File != "": // it has come from the archive
			return nil
		case x.Recipients != nil:
			return z.Piece(proof.FileRecipients, x.Recipients)
		case x.Offset != 0:
			return proof.WriteText(into{z, proof.FileTexts}, x.Offset, x.Text)
		}
		return z.Piece(proof.FileContext, x.Context)
	})
	return cmp.Or(err, z.Piece(proof.FileContext, nil))
}
