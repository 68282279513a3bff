package admin

import (
	"net/http"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *API) proofRoutes() []route {
	from := param{Name: "from", Kind: "integer", Doc: "first event offset"}
	to := param{Name: "to", Kind: "integer", Doc: "last event offset"}
	since := param{Name: "since", Kind: "integer", Doc: "size of an earlier checkpoint, for a consistency proof"}
	return []route{
		{method: "GET", path: "/checkpoint", right: roles.FeedProve, out: LogCheckpoint{}, handle: a.proving(a.checkpoint), params: []param{since},
			summary: "Signed size and Merkle root of the log; keep it to prove later that the log continues it"},
		{method: "GET", path: "/feeds/{feed}/proof", right: roles.FeedProve, recorded: true, out: FeedProof{}, handle: a.proving(a.proveFeed),
			params: []param{from, to, since, {Name: "size", Kind: "integer", Doc: "size of the checkpoint to use, which the caller has; default: a new one"},
				{Name: "texts", Kind: "boolean", Doc: "a proof in the second format, which needs the texts of the feed too"}},
			summary: "Proof for the files of a feed; the range is extended to whole files"},
		{method: "GET", path: "/feeds/{feed}/texts", right: roles.FeedProve, recorded: true, lines: true, handle: a.proving(a.proofTexts),
			params:  []param{from, to, {Name: "end", Kind: "integer", Doc: "offset of the last receipt, as in proof.json"}, {Name: "size", Kind: "integer", Doc: "size of the checkpoint"}},
			summary: "Texts and context for a proof, one piece per line; if the rest cannot be read the last line is {problem}"},
		{method: "GET", path: "/log/records", right: roles.FeedProve, recorded: true, lines: true, handle: a.proving(a.logRecords), params: []param{from, to},
			summary: "Stored events without message text, one {at, event} per line; if the rest cannot be read the last line is {problem}"},
	}
}

// proving returns a handler that refuses on a node that cannot sign.
func (a *API) proving(prove func(http.ResponseWriter, *http.Request, Prover) error) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if a.Prover == nil {
			return a.noKey()
		}
		return prove(w, r, a.Prover)
	}
}

func (a *API) checkpoint(w http.ResponseWriter, r *http.Request, p Prover) error {
	v := queryOf(r)
	since := v.size("since")
	if v.err != nil {
		return v.err
	}
	c, err := p.Checkpoint(r.Context(), since)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, c)
}

func (a *API) proveFeed(w http.ResponseWriter, r *http.Request, p Prover) error {
	v, feed := queryOf(r), a.feedName(r)
	from, to := v.events()
	since, size := v.size("since"), v.size("size")
	if v.err != nil {
		return v.err
	}
	if _, ok := a.Pool.State().Feed(feed); !ok {
		return chat.Refuse(chat.CodeNotFound, "there is no feed %q", feed)
	}
	if err := a.recordPolled(r, event.Disclosure{Name: feed}); err != nil {
		return err
	}
	proven, err := p.Prove(r.Context(), feed, from, to, since, size, v.Get("texts") == "true")
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, proven)
}

func (a *API) proofTexts(w http.ResponseWriter, r *http.Request, p Prover) error {
	v, feed := queryOf(r), a.feedName(r)
	from, to := v.events()
	want := ProvenRange{First: from, Last: to, End: v.offset("end"), Size: v.size("size")}
	if v.err != nil {
		return v.err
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
	return s.End(p.Texts(r.Context(), feed, want, func(x ProofPiece) error { return s.Add(x) }))
}

func (a *API) logRecords(w http.ResponseWriter, r *http.Request, p Prover) error {
	v := queryOf(r)
	from, to := v.events()
	if v.err != nil {
		return v.err
	}
	head := a.Pool.Node().Committed
	if from = max(from, 1); to == 0 {
		to = head
	}
	if err := checkRange(from, to, head); err != nil {
		return err
	}
	// Events from before format 0.3 have names and topics in their stored bytes.
	if err := a.recordRead(r, event.Disclosure{Details: true, First: from, Last: to}); err != nil {
		return err
	}
	s := answer.NewStream(w)
	return s.End(p.Records(r.Context(), from, to, func(at event.Time, stored []byte) error { return s.Add(LogRecord{At: at, Event: stored}) }))
}
