// Package ediscovery implements `parley feed prove` and `parley case export`. It asks a node for a proof that the files
// of a feed or case agree with the log, and writes the files and the proof into a directory that parley-verify can
// check.
package ediscovery

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// Options say what to prove, and where to write the proof.
type Options struct {
	Feed     string
	From, To uint64          // offsets; 0: the first, and the last delivered event. The range is extended to whole files
	Out      string          // new directory
	Files    string          // directory with the feed's files; empty: a node reads them from the archive
	Link     bool            // create hard links instead of copies
	Under    string          // file with the checkpoint for the proof, perhaps with signatures of witnesses; empty: a new one
	Keys     []note.Verifier // of which one must have signed Under; empty: the node says which keys the pool has
	Since    string          // file with an earlier checkpoint; empty: none
}

// Written describes what was written, in the form that `feed prove` prints.
type Written struct {
	Feed  string `json:"feed"`
	Dir   string `json:"dir"`
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	Files int    `json:"files"`
	Size  int64  `json:"tree_size"`
	// The deliveries up to this event are retired.
	Retired event.Offset `json:"retired_up_to,omitempty"`
	// Only for a case.
	Rooms   []event.RoomID           `json:"rooms,omitempty"`
	Later   *adminapi.ImportedLater  `json:"imported_later,omitempty"`
	Newer   *adminapi.CorrectedLater `json:"corrected_later,omitempty"`
	Unshown contents.Kinds           `json:"not_in_format,omitempty"`
	Vouched int                      `json:"only_signed,omitempty"`
	// Indexed says that a case of only the selected events proves by the pool's index that they are all.
	Indexed bool `json:"complete_by_index,omitempty"`
	// The direct conversations of its people that a case has, and the earlier owners of their addresses that it lacks.
	Conversations []event.RoomID       `json:"conversations,omitempty"`
	EarlierOwners []proof.EarlierOwner `json:"earlier_owners,omitempty"`
	RoomsReceived int                  `json:"rooms_received,omitempty"` // only with rooms
	// The rooms that a case leaves out, and the files of other rooms that its messages link to and that it lacks.
	Withheld       []proof.WithheldRoom `json:"withheld,omitempty"`
	FilesElsewhere int                  `json:"files_of_other_rooms,omitempty"`
	// Messages that the proof of a case lists as hidden from users.
	Hidden int `json:"hidden_messages,omitempty"`
	// Events in the directory from before format 0.3, which give texts away. 0 for a case of only the selected events.
	Unsalted int `json:"unsalted_events,omitempty"`
	// Files in the archive that the feed never delivered. The proof has a note for each, so it is not proven.
	Foreign []string `json:"foreign,omitempty"`
	// Files for the same offsets that other timelines have delivered. They are neither checked nor in the proof.
	OtherTimelines int `json:"files_of_other_timelines,omitempty"`
	// Files that users shared, and how many of them the archive does not have.
	Shared  int `json:"shared_files,omitempty"`
	Missing int `json:"shared_missing,omitempty"`
	// What of the archive was not looked at.
	Unchecked []string `json:"unchecked,omitempty"`
	// Only if files were read from a locked bucket.
	Bucket *ReadBack `json:"bucket,omitempty"`
	handover.Checked
}

// Write writes the directory. After an error it is empty. After a crash it is incomplete, and parley-verify reports that.
func Write(ctx context.Context, c *apiclient.Client, f Options) (out Written, err error) {
	q := apiclient.Numbers(map[string]uint64{"from": f.From, "to": f.To})
	q.Set("texts", "true") // a node of 0.7 writes its oldest format otherwise
	if f.Since != "" {
		size, err := SizeOf(f.Since)
		if err != nil {
			return out, err
		}
		q.Set("since", strconv.FormatInt(size, 10))
	}
	if err := vacant(f.Out); err != nil {
		return out, err
	}
	var under []byte
	var signed proof.Checkpoint
	if f.Under != "" {
		if under, signed, err = open(ctx, c, f.Under, f.Keys); err != nil {
			return out, err
		}
		q.Set("size", strconv.FormatInt(signed.Size, 10))
	}
	var answer adminapi.FeedProof
	if err := c.Do(ctx, apiclient.Request{Method: http.MethodGet, Path: []string{"feeds", f.Feed, "proof"}, Query: q, Slow: true}, &answer); err != nil {
		return out, err
	}
	p := new(proof.Proof)
	if err := json.Unmarshal(answer.Proof, p); err != nil {
		return out, fmt.Errorf("read the answer of the node: %w", err)
	}
	p.Format = cmp.Or(answer.Format, p.Format)
	if under == nil {
		under = []byte(answer.Checkpoint)
	}
	if err := continues(f.Since, p, under); err != nil {
		return out, err
	}
	encoded, err := p.Encode()
	if err != nil {
		return out, err
	}
	if err := os.MkdirAll(f.Out, 0o750); err != nil {
		return out, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, empty(f.Out))
		}
	}()
	files := map[string][]byte{proof.FileProof: encoded, proof.FileCheckpoint: under}
	if answer.Keys != nil {
		k := new(proof.Keys)
		if err := json.Unmarshal(answer.Keys, k); err != nil {
			return out, fmt.Errorf("read the answer of the node: %w", err)
		}
		if files[proof.FileKeys], err = k.Encode(); err != nil {
			return out, err
		}
	}
	for name, b := range files {
		if err := os.WriteFile(filepath.Join(f.Out, name), b, 0o640); err != nil {
			return out, err
		}
	}
	if err := records(ctx, c, p, filepath.Join(f.Out, proof.FileEntries)); err != nil {
		return out, err
	}
	if f.Under != "" {
		if err := contains(signed, p, filepath.Join(f.Out, proof.FileEntries)); errors.Is(err, proof.ErrOtherLog) {
			return out, otherLog(f.Under, signed.Size)
		} else if err != nil {
			return out, err
		}
	}
	out = Written{Feed: p.Feed, Dir: f.Out, First: uint64(p.First), Last: uint64(p.Last), Size: p.Size,
		Retired: answer.Retired}
	// Replayed mails come first, or an erasure meanwhile could leave the proof with a text but without its mail.
	isReplayed := p.Has(proof.FeatureUnreplayed) && f.Files == "" && !f.Link
	if isReplayed {
		if err := out.fetch(ctx, c, "stored", false); err != nil {
			return Written{}, err
		}
	}
	shared, err := texts(ctx, c, p, f.Out)
	if err != nil {
		return out, err
	}
	listing, err := proof.List(os.DirFS(f.Out))
	if err != nil {
		return out, err
	}
	out.Shared, out.Unsalted = len(shared), listing.Unsalted
	if !isReplayed {
		if err := out.addFiles(ctx, c, &f, &answer, &listing, shared); err != nil {
			return Written{}, err
		}
	}
	for _, name := range shared {
		if !exists(filepath.Join(f.Out, proof.SharedDir, name)) {
			out.Missing++
		}
	}
	return out, nil
}

// addFiles lets a node read the archive. Only for Options.Files and Options.Link, and with a node of 0.7, it reads
// directories on this machine.
func (w *Written) addFiles(ctx context.Context, c *apiclient.Client, f *Options, answer *adminapi.FeedProof,
	listing *proof.Listing, shared []string) error {
	if f.Files != "" {
		w.Unchecked = []string{"the proof is of the files in " + f.Files + ". No other place was checked, and files " +
			"with other names than the feed's are left out"}
		return w.collect(ctx, []string{f.Files}, listing, shared, f.Link)
	}
	if answer.Locked {
		w.Bucket = &ReadBack{Faults: []adminapi.BucketFault{}}
	}
	whole := f.From == 0 && f.To == 0
	if answer.Stored && !f.Link {
		return w.fetch(ctx, c, "stored", whole)
	}
	dirs := slices.DeleteFunc(append([]string{answer.Directory}, answer.Earlier...),
		func(dir string) bool { return dir == "" })
	if len(dirs) == 0 && !answer.Locked {
		return fmt.Errorf("this node knows no directory of feed %s; name the directory that has its files with "+
			"--files DIR", w.Feed)
	}
	if answer.Locked {
		if err := w.fetch(ctx, c, "bucket", whole); err != nil || len(dirs) == 0 {
			return err
		}
	}
	w.Unchecked = []string{"only this machine's directories were read, and files with other names than the feed's " +
		"are left out"}
	return w.collect(ctx, dirs, listing, shared, f.Link)
}

// SizeOf returns the size of the checkpoint in a file.
func SizeOf(name string) (int64, error) {
	text, err := userinput.File(name)
	if err != nil {
		return 0, fmt.Errorf("cannot read the checkpoint: %w", err)
	}
	size, err := proof.SizeOf([]byte(text))
	if err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	return size, nil
}

// empty removes everything in a directory.
func empty(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// records writes the log entries of a proof.
func records(ctx context.Context, c *apiclient.Client, p *proof.Proof, name string) (err error) {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	w := bufio.NewWriterSize(file, 1<<20)
	q := url.Values{"from": {strconv.FormatUint(uint64(p.First), 10)}, "to": {strconv.FormatUint(uint64(p.End), 10)}}
	if err := c.Stream(ctx, apiclient.Get(q, "log", "records"), apiclient.Each(func(r adminapi.LogRecord) error {
		return proof.WriteRecord(w, r.At, r.Event)
	})); err != nil {
		return err
	}
	return w.Flush()
}

// texts writes the texts that the files show, and what a reader of the events must know of those before. It returns the names of
// the files that users shared, if the feed archives them.
func texts(ctx context.Context, c *apiclient.Client, p *proof.Proof, dir string) (shared []string, err error) {
	names := []string{proof.FileTexts, proof.FileContext}
	if p.Has(proof.FeatureRecipients) {
		names = append(names, proof.FileRecipients)
	}
	w := [3]*bufio.Writer{2: bufio.NewWriter(io.Discard)}
	for i, name := range names {
		file, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, file.Close()) }()
		w[i] = bufio.NewWriterSize(file, 1<<20)
	}
	q := url.Values{}
	for name, n := range map[string]uint64{"from": uint64(p.First), "to": uint64(p.Last), "end": uint64(p.End), "size": uint64(p.Size)} {
		q.Set(name, strconv.FormatUint(n, 10))
	}
	if err := c.Stream(ctx, apiclient.Get(q, "feeds", p.Feed, "texts"), apiclient.Each(func(x adminapi.ProofPiece) error {
		if x.File != "" {
			shared = append(shared, x.File)
			return nil
		}
		if x.Offset != 0 {
			return proof.WriteText(w[0], x.Offset, x.Text)
		}
		if x.Recipients != nil {
			_, err := w[2].Write(x.Recipients)
			return err
		}
		_, err := w[1].Write(x.Context)
		return err
	})); err != nil {
		return nil, err
	}
	return shared, errors.Join(w[0].Flush(), w[1].Flush(), w[2].Flush())
}
