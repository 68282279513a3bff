package adminapi

import (
	"context"
	"encoding/json"

	"parley/log/event"
)

// Prover proves what feeds have delivered (docs/spec/proof.md).
type Prover interface {
	// Checkpoint returns the signed size and root of the log. since, unless 0, is the size of an earlier checkpoint;
	// the answer then has a consistency proof from there.
	Checkpoint(ctx context.Context, since int64) (LogCheckpoint, error)
	// Prove returns the proof for the files of a feed with the events from..to; 0: from the first, to the last
	// delivered. since, unless 0, is the size of an earlier checkpoint for a consistency proof. size, unless 0, is the
	// size of the checkpoint to use, which the caller has.
	Prove(ctx context.Context, feed string, from, to event.Offset, since, size int64) (FeedProof, error)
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
	Format     string          `json:"format,omitempty" doc:"of proof.json; nodes of 0.7 give it only here"`
	Checkpoint string          `json:"checkpoint" doc:"signed note"`
	Adapter    string          `json:"adapter" doc:"of the feed"`
	Keys       json.RawMessage `json:"keys,omitempty" doc:"keys.json; absent: the pool has its first key"`
	Directory  string          `json:"directory" doc:"directory of the feed's files on the node that answers; empty: there are no files"`
	Earlier    []string        `json:"earlier_directories,omitempty" doc:"other directories to which the node that answers has delivered files of the feed"`
	Locked     bool            `json:"locked,omitempty" doc:"files of the proof are in a locked bucket, from which a node reads them back"`
	Stored     bool            `json:"stored,omitempty" doc:"the node has /feeds/{feed}/stored; nodes of 0.7 do not"`
	Retired    event.Offset    `json:"retired_up_to,omitempty" doc:"deliveries up to this event may be deleted"`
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

// ProofPiece is a text of the file texts, the next bytes of the file context or recipients, or the name of a shared
// file.
type ProofPiece struct {
	Offset  event.Offset `json:"offset,omitempty" doc:"of the event with this text"`
	Text    []byte       `json:"text,omitempty" doc:"stored label or body of the event"`
	Context []byte       `json:"context,omitempty" doc:"next bytes of the file context"`
	File    string       `json:"file,omitempty" doc:"name of a file that users shared, whose content the archive has in its directory files"`

	Recipients []byte `json:"recipients,omitempty" doc:"next bytes of the file recipients"`
}

// VerifyResult is the result of a verification.
type VerifyResult struct {
	OK    bool         `json:"ok"`
	First event.Offset `json:"first" doc:"0: the log was empty"`
	Last  event.Offset `json:"last"`
	Chain string       `json:"chain" doc:"after the last event, in hex"`
	Trees []Tree       `json:"trees,omitempty" doc:"for each requested size"`
	// Restored tells a pool that was made from a backup from the one that was backed up: up to there they have the same events.
	Restored bool `json:"restored,omitempty" doc:"a new pool began after the last event, with this log from a backup"`
	// IndexRoots is 0 if the verification began after event 1, because every root depends on all earlier events.
	IndexRoots uint64 `json:"index_roots,omitempty" doc:"roots of the verifiable index that were computed again"`
}

// VerifyProgress is the progress of a verification.
type VerifyProgress struct {
	Done  event.Offset `json:"done"`
	Total event.Offset `json:"total"`
}

// Tree is the beginning of the log as a checkpoint describes it.
type Tree struct {
	Size int64  `json:"size" doc:"number of events"`
	Root string `json:"root,omitempty" doc:"hash of the Merkle tree over them, in base64; missing: the log has fewer events"`
}
