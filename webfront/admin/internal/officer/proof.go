package officer

import (
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// newestFormatDoc begins the description of each parameter that chose a format in release 0.7. Programs still send
// them, because a node of that release writes its oldest format by default.
const newestFormatDoc = "has no effect: the answer always has the newest format. For the same from a node of 0.7, give "

func (a *API) proofRoutes() []core.Route {
	from := core.Param{Name: "from", Kind: "integer", Doc: "first event offset"}
	to := core.Param{Name: "to", Kind: "integer", Doc: "last event offset"}
	since := core.Param{Name: "since", Kind: "integer", Doc: "size of an earlier checkpoint, for a consistency proof"}
	return []core.Route{
		{Method: "GET", Path: "/checkpoint", Right: roles.FeedProve, Out: adminapi.LogCheckpoint{}, Handle: a.proving(a.checkpoint), Params: []core.Param{since},
			Summary: "Signed size and Merkle root of the log; keep it to prove later that the log continues it"},
		{Method: "GET", Path: "/feeds/{feed}/proof", Right: roles.FeedProve, Recorded: true, Out: adminapi.FeedProof{}, Handle: a.proving(a.proveFeed),
			Params: []core.Param{from, to, since, {Name: "size", Kind: "integer", Doc: "size of the checkpoint to use, which the caller has; default: a new one"},
				{Name: "texts", Values: []string{"true"}, Doc: newestFormatDoc + "true"}},
			Summary: "Proof for the files of a feed; the range is extended to whole files"},
		{Method: "GET", Path: "/feeds/{feed}/texts", Right: roles.FeedProve, Recorded: true, Lines: true, Handle: a.proving(a.proofTexts),
			Params:  []core.Param{from, to, {Name: "end", Kind: "integer", Doc: "offset of the last receipt, as in proof.json"}, {Name: "size", Kind: "integer", Doc: "size of the checkpoint"}},
			Summary: "Texts and context for a proof, one piece per line; if the rest cannot be read the last line is {problem}"},
		{Method: "GET", Path: "/log/records", Right: roles.FeedProve, Recorded: true, Lines: true, Handle: a.proving(a.logRecords), Params: []core.Param{from, to},
			Summary: "Stored events without message text, one {at, event} per line; if the rest cannot be read the last line is {problem}"},
	}
}

const trialWarning = "this pool is a trial copy, but it may sign with production's key, so a recipient can take its " +
	"exports, proofs and checkpoints for those of production. Do not hand them out"

// proving returns a handler that refuses on a node that cannot sign, and warns if its data may not be production's.
func (a *API) proving(prove func(http.ResponseWriter, *http.Request, adminapi.Prover) error) core.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if a.Prover == nil {
			return a.NoKey()
		}
		if a.Pool.Node().Trial {
			core.AddWarnings(w, []string{trialWarning})
		}
		return prove(w, r, a.Prover)
	}
}

func (a *API) checkpoint(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	v := core.QueryOf(r)
	since := v.Size("since")
	if v.Err != nil {
		return v.Err
	}
	c, err := p.Checkpoint(r.Context(), since)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, c)
}

func (a *API) proveFeed(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	v, feed := core.QueryOf(r), a.feedName(r)
	from, to := v.Events()
	since, size := v.Size("since"), v.Size("size")
	if v.Err != nil {
		return v.Err
	}
	if _, ok := a.Pool.State().Feed(feed); !ok {
		return chat.Refuse(chat.CodeNotFound, "there is no feed %q", feed)
	}
	proven, err := p.Prove(r.Context(), feed, from, to, since, size)
	if err != nil {
		return err
	}
	if err := a.RecordPolled(r, event.Disclosure{Name: feed}); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, proven)
}

func (a *API) proofTexts(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	v, feed := core.QueryOf(r), a.feedName(r)
	from, to := v.Events()
	want := adminapi.ProvenRange{First: from, Last: to, End: v.Offset("end"), Size: v.Size("size")}
	if v.Err != nil {
		return v.Err
	}
	if head := a.Pool.Node().Committed; want.First < 1 || want.Last < want.First || want.End <= want.Last || uint64(want.Size) < uint64(want.End) || uint64(want.Size) > uint64(head) {
		return chat.Refuse(chat.CodeInvalid, "from, to, end and size must be those of a proof: each is at least as large as the one before, and the log ends at event %d", head)
	}
	if _, ok := a.Pool.State().Feed(feed); !ok {
		return chat.Refuse(chat.CodeNotFound, "there is no feed %q", feed)
	}
	if err := a.recordDeliveries(r, feed, from, to); err != nil {
		return err
	}
	s := answer.NewStream(w)
	return s.End(p.Texts(r.Context(), feed, want, func(x adminapi.ProofPiece) error { return s.Add(x) }))
}

func (a *API) logRecords(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	v := core.QueryOf(r)
	from, to := v.Events()
	if v.Err != nil {
		return v.Err
	}
	head := a.Pool.Node().Committed
	if from = max(from, 1); to == 0 {
		to = head
	}
	if err := core.CheckRange(from, to, head); err != nil {
		return err
	}
	// Events from before format 0.3 have names and topics in their stored bytes.
	if err := a.RecordRead(r, event.Disclosure{Details: true, First: from, Last: to}); err != nil {
		return err
	}
	s := answer.NewStream(w)
	return s.End(p.Records(r.Context(), from, to, func(at event.Time, stored []byte) error {
		return s.Add(adminapi.LogRecord{At: at, Event: stored})
	}))
}
