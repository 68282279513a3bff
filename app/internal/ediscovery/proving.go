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
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/internal/storage/destination"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// Options say what to prove, and where to write the proof.
type Options struct {
	Feed     string
	From, To uint64          // offsets; 0: the first, and the last delivered event. The range is extended to whole files
	Out      string          // new directory
	Files    string          // directory with the feed's files; empty: the directory that the node reports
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
	// Files beside those of the feed that have names as if they were of it, but that it never delivered. The proof is without them.
	Foreign []string `json:"foreign,omitempty"`
	// Files for the same offsets that other timelines have delivered. They are neither checked nor in the proof.
	OtherTimelines int `json:"files_of_other_timelines,omitempty"`
	// Files that users shared, and how many of them the archive does not have.
	Shared  int `json:"shared_files,omitempty"`
	Missing int `json:"shared_missing,omitempty"`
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
	if f.Files == "" && answer.Directory == "" && len(answer.Earlier) == 0 && !answer.Locked {
		return out, noFiles(f.Feed, answer.Adapter)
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
	shared, err := texts(ctx, c, p, f.Out)
	if err != nil {
		return out, err
	}
	listing, err := proof.List(os.DirFS(f.Out))
	if err != nil {
		return out, err
	}
	names, from := listing.Files, []string{f.Files}
	if f.Files == "" {
		from = slices.DeleteFunc(append([]string{answer.Directory}, answer.Earlier...), func(dir string) bool { return dir == "" })
	}
	var bucket *ReadBack
	if f.Files == "" && answer.Locked {
		if bucket, err = readBack(ctx, c, p, f.Out, f.From == 0 && f.To == 0); err != nil {
			return out, err
		}
		names = slices.DeleteFunc(names, func(name string) bool { return bucket.named[name] })
	}
	if len(names) > 0 && len(from) == 0 {
		return out, noFiles(f.Feed, answer.Adapter)
	}
	for i := 0; i < len(names); i++ { // a list file adds the files that it names
		name := names[i]
		if !filepath.IsLocal(name) {
			return out, fmt.Errorf("a receipt names the file %q, which is not a valid name", name)
		}
		if err := place(find(from, name), filepath.Join(f.Out, name), f.Link); err != nil {
			return out, adviseOnMissing(err, p.First, answer.Retired)
		}
		if !proof.IsList(name) {
			continue
		}
		b, err := os.ReadFile(filepath.Join(f.Out, name))
		if err != nil {
			return out, err
		}
		files, err := proof.ParseList(b)
		if err != nil {
			return out, fmt.Errorf("%s: %w", name, err)
		}
		for _, x := range files {
			names = append(names, x.Name)
		}
	}
	missing, err := share(from, f.Out, shared, f.Link)
	if err != nil {
		return out, err
	}
	out = Written{Feed: p.Feed, Dir: f.Out, First: uint64(p.First), Last: uint64(p.Last), Files: len(names), Size: p.Size, Shared: len(shared), Missing: missing, Unsalted: listing.Unsalted}
	out.Retired = answer.Retired
	if out.Bucket = bucket; bucket != nil {
		out.Files += bucket.files
	}
	for _, dir := range from {
		if err := out.noteLeftOut(ctx, dir, names, listing.Reach); err != nil {
			return out, err
		}
	}
	return out, nil
}

// adviseOnMissing adds advice to the error about a file of a proof that begins with the event first.
func adviseOnMissing(err error, first, retired event.Offset) error {
	if first <= retired {
		return fmt.Errorf("%w; the deliveries up to event %d are retired, so their files may be deleted. "+
			"Without --from, the proof begins after them", err, retired)
	}
	return fmt.Errorf("%w; is the archive mounted on this machine? If each node has the files that it "+
		"delivered, copy those of all nodes into one directory, and give it with --files. "+
		"`parley feed replay` writes lost files again", err)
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

// noteLeftOut finds the files in a directory that are named like those of the proof, and are not among its names. It
// counts those of a known timeline whose history the pool does not have. The others are foreign. reach is
// proof.Listing.Reach.
func (w *Written) noteLeftOut(ctx context.Context, dir string, names []string, reach map[uint64]event.Offset) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the feed creates it with its first file
	}
	if err != nil {
		return err
	}
	marked, err := destination.Place{Dir: dir}.Timelines(ctx)
	if err != nil {
		return err
	}
	like := regexp.MustCompile(`^` + regexp.QuoteMeta(w.Feed) + `-(\d{20})-(\d{20})(?:[-.]|$)`)
	for _, e := range entries {
		m := like.FindStringSubmatch(e.Name())
		if m == nil || slices.Contains(names, e.Name()) || strings.HasSuffix(e.Name(), proof.ProofSuffix) { // as in a copy of a bucket
			continue
		}
		from, err1 := strconv.ParseUint(m[1], 10, 64)
		to, err2 := strconv.ParseUint(m[2], 10, 64)
		timeline := event.TimelineOfTag(e.Name()[len(w.Feed+"-"+m[1]+"-"+m[2]):])
		end, delivered := reach[timeline]
		known := timeline == 0 || delivered || slices.Contains(marked, timeline)
		switch valid := err1 == nil && err2 == nil; {
		case valid && (from > w.Last || to < w.First):
		case valid && known && from > uint64(end):
			w.OtherTimelines++
		default:
			w.Foreign = append(w.Foreign, e.Name())
		}
	}
	return nil
}

// noFiles returns the error for a feed without files in a directory. It says what cannot be proven and what to do instead.
func noFiles(feed, adapter string) error {
	switch adapter {
	case "smtp":
		return fmt.Errorf("feed %[1]s sends mail, so it has no files to prove. The log proves which messages were sent and that none is missing, but not what the mail archive has stored. "+
			"Write the messages again with `parley feed replay %[1]s --out DIR`, prove them with --files DIR, and compare them with the archive's copies by Message-ID", feed)
	case "external":
		return fmt.Errorf("feed %s goes to a program, so it has no files to prove. The log has only the names, sizes and hashes that the program reported. "+
			"Copy the files that the receipts name from the program's archive into a directory, with the same names, and give it with --files DIR", feed)
	}
	return fmt.Errorf("this node knows no directory of feed %s; name the directory that has its files with --files DIR", feed)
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

// share puts the contents of shared files that an archive has next to a proof. Those that were removed before their delivery are
// not in the archive.
func share(archives []string, dir string, names []string, link bool) (missing int, err error) {
	if len(names) > 0 {
		err = os.MkdirAll(filepath.Join(dir, proof.SharedDir), 0o750)
	}
	for _, name := range names {
		if err != nil {
			break
		}
		if name != filepath.Base(name) || strings.HasPrefix(name, ".") {
			return missing, fmt.Errorf("the node sent a file with the name %q, which is not valid", name)
		}
		name = filepath.Join(proof.SharedDir, name)
		if _, err = os.Stat(filepath.Join(dir, name)); err != nil && len(archives) > 0 { // otherwise it has come from a bucket, or cannot
			err = place(find(archives, name), filepath.Join(dir, name), link)
		}
		if errors.Is(err, fs.ErrNotExist) {
			missing, err = missing+1, nil
		}
	}
	return missing, err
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

// find returns the path of a file in the first directory that has it. If none has it, the path is that in the first one.
func find(dirs []string, name string) string {
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	return filepath.Join(dirs[0], name)
}

// place copies a file or creates a hard link.
func place(from, to string, link bool) (err error) {
	if link {
		return os.Link(from, to)
	}
	r, err := os.Open(from)
	if err != nil {
		return err
	}
	defer r.Close() //nolint:errcheck // read only
	w, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return err
	}
	_, err = io.Copy(w, r)
	return errors.Join(err, w.Close())
}
