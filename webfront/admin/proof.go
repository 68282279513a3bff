package admin

import (
	"context"
	"encoding/json"
	"net/http"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Prover proves what feeds have delivered (docs/proof.md).
type Prover interface {
	// Checkpoint returns the signed size and root of the log. since, unless 0, is the size of an earlier checkpoint;
	// the answer then has a consistency proof from there.
	Checkpoint(ctx context.Context, since int64) (LogCheckpoint, error)
	// Prove returns the proof for the files of a feed with the events from..to; 0: from the first, to the last
	// delivered. since, unless 0, is the size of an earlier checkpoint for a consistency proof. size, unless 0, is the
	// size of the checkpoint to use, which the caller has. texts says that the caller will fetch the texts too.
	Prove(ctx context.Context, feed string, from, to event.Offset, since, size int64, texts bool) (FeedProof, error)
	// Texts calls visit with the pieces of what is needed to compare the files of a proof with the events.
	Texts(ctx context.Context, feed string, r ProvenRange, visit func(ProofPiece) error) error
	// Case calls write with the pieces of the files of a case. Before the first it calls begin, once the question is known to
	// have an answer.
	Case(ctx context.Context, q CaseQuery, begin func() error, write func(name string, piece []byte) error) (CaseLacks, error)
	// Records calls visit with the time and the stored bytes, without bodies, of the events from..to.
	Records(ctx context.Context, from, to event.Offset, visit func(at event.Time, stored []byte) error) error
}

// FeedProof has the contents of a proof's directory, except for the records and the files.
type FeedProof struct {
	Proof      json.RawMessage `json:"proof" doc:"proof.json"`
	Format     string          `json:"format,omitempty" doc:"put this into the field format of proof.json, so that earlier verifiers say that they do not know it; absent: they can check the proof"`
	Checkpoint string          `json:"checkpoint" doc:"signed note"`
	Adapter    string          `json:"adapter" doc:"of the feed"`
	Keys       json.RawMessage `json:"keys,omitempty" doc:"keys.json; absent: the pool has its first key"`
	Directory  string          `json:"directory" doc:"directory of the feed's files on the node that answers; empty: there are no files"`
	Earlier    []string        `json:"earlier_directories,omitempty" doc:"other directories to which the node that answers has delivered files of the feed"`
	Locked     bool            `json:"locked,omitempty" doc:"files of the proof are in a locked bucket, from which a node reads them back"`
}

// LogCheckpoint is the answer to GET /checkpoint.
type LogCheckpoint struct {
	Checkpoint  string   `json:"checkpoint" doc:"signed note (C2SP tlog-checkpoint)"`
	Consistency []string `json:"consistency,omitempty" doc:"with since: consistency proof from that size, hashes in base64"`
}

// LogRecord is one stored event without its body.
type LogRecord struct {
	At    event.Time `json:"at" doc:"nanoseconds since 1970"`
	Event []byte     `json:"event" doc:"stored bytes"`
}

// ProvenRange has the fields of proof.json with the same names.
type ProvenRange struct {
	First, Last, End event.Offset
	Size             int64 // tree_size
}

// ProofPiece is a text of the file texts, the next bytes of the file context, or the name of a shared file.
type ProofPiece struct {
	Offset  event.Offset `json:"offset,omitempty" doc:"of the event with this text"`
	Text    []byte       `json:"text,omitempty" doc:"stored label or body of the event"`
	Context []byte       `json:"context,omitempty" doc:"next bytes of the file context"`
	File    string       `json:"file,omitempty" doc:"name of a file that users shared, whose content the archive has in its directory files"`
}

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
	return s.End(p.Records(r.Context(), from, to, func(at event.Time, stored []byte) error { return s.Add(LogRecord{at, stored}) }))
}
