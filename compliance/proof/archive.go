package proof

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sort"
	"strings"

	"parley/log/event"
)

// archive compares the files with the receipts.
func (v *verifier) archive() error {
	r := v.report
	for _, m := range v.rooms {
		if m.Events > 0 {
			r.Rooms = append(r.Rooms, *m)
		}
	}
	sort.Slice(r.Rooms, func(i, j int) bool { return r.Rooms[i].ID < r.Rooms[j].ID })
	want := map[string]bool{FileProof: true, FileCheckpoint: true, FileEntries: true, FileKeys: true}
	if v.proof.Has(featureTexts) {
		want[FileContext], want[FileTexts], want[FileTree] = true, true, v.vouched != nil
	}
	want[FileCoverSignature] = v.proof.Has(featureCover)
	for _, name := range v.proof.featureFiles() {
		want[name] = true
	}
	if err := v.hashLists(want); err != nil {
		return err
	}
	if err := v.checkGuestFile(want); err != nil {
		return err
	}
	v.report.listsSearches = v.proof.Has(FeatureSearches)
	if err := v.checkVersions(want); err != nil {
		return err
	}
	if err := v.checkForwards(want); err != nil {
		return err
	}
	next := r.First
	for i, x := range v.files {
		if x.First != next {
			v.find(FileEntries, "the receipts of feed %s have a gap: %d to %d follows %d", r.Feed, x.First, x.Last, next-1)
		}
		next = x.Last + 1
		r.locked(x.Lock.Until)
		if x.Name == "" {
			continue // the range had nothing for the target
		}
		if want[x.Name] {
			v.find(x.Name, "two receipts name it; the later one is event %d", v.places[x.Name])
		}
		want[x.Name] = true
		if v.noteUnreplayed(&v.deliveries[i]) {
			continue
		}
		if err := v.file(x.Name, x.SHA256, int64(min(x.Bytes, 1<<62))); err != nil {
			return err
		}
		if err := v.listed(x.Name, want); err != nil {
			return err
		}
	}
	if len(v.files) > 0 && next != r.Last+1 {
		v.find(FileEntries, "the receipts of feed %s end at %d, not %d", r.Feed, next-1, r.Last)
	}
	if v.proof.Case == nil && v.end != 0 && v.end != v.proof.End {
		v.find(FileProof, "ends with event %d, but the receipt for event %d is event %d", v.proof.End, r.Last, v.end)
	}
	if len(v.files) == 0 {
		v.find(FileEntries, "feed %s has no receipt for these files, so nothing is proven about them", r.Feed)
	}
	return fs.WalkDir(v.dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		shared := v.proof.Has(featureTexts) && strings.HasPrefix(name, SharedDir+"/") // said looks at them
		if !d.IsDir() && !want[name] && !shared && !Litter(name) {
			v.find(name, "%s", whyUncovered(name))
		}
		return nil
	})
}

// absence returns the finding for a missing file with records, or a missing shared file. The proof of a feed has the
// files as its archive stores them, so a new copy may lack the file too.
func (v *verifier) absence() string {
	if v.proof.Is(KindFeed) {
		return "is missing, although the feed has delivered it"
	}
	return incomplete
}

// unknownSize is the size of a file if only its hash is known.
const unknownSize = -1

// file compares one file with its receipt.
func (v *verifier) file(name string, sum []byte, size int64) (err error) {
	if !fs.ValidPath(name) {
		v.find(FileEntries, "a receipt names %q, which is not a valid file name", name)
		return nil
	}
	f, err := v.dir.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		v.find(name, "%s", v.absence())
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	h, r := sha256.New(), io.Reader(f)
	if size != unknownSize {
		r = io.LimitReader(f, size+1)
	}
	n, err := io.Copy(h, r)
	if err != nil {
		return err
	}
	switch {
	case size != unknownSize && n > size:
		v.find(name, "is longer than the %d bytes that were delivered", size)
	case size != unknownSize && n < size:
		v.find(name, "has %d bytes, but %d were delivered", n, size)
	case !bytes.Equal(h.Sum(nil), sum):
		v.find(name, "was altered after it was delivered")
	default:
		v.report.Files++
		v.report.Bytes += uint64(n)
	}
	return nil
}

// listed compares the files of a cut whose receipt is for a list.
func (v *verifier) listed(list string, want map[string]bool) error {
	if !IsList(list) || !fs.ValidPath(list) {
		return nil
	}
	b, err := readSmall(v.dir, list, MaxList)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // there is a finding already
	}
	if err != nil {
		return v.missing(list, err)
	}
	files, err := ParseList(b)
	if err != nil {
		v.find(list, "%v", err)
		return nil
	}
	for _, x := range files {
		if want[x.Name] {
			v.find(list, "it names %s, which a receipt or a list has named before", x.Name)
		}
		want[x.Name] = true
		if err := v.file(x.Name, x.SHA256, unknownSize); err != nil {
			return err
		}
	}
	return nil
}

// Listing says what a directory with a proof has.
type Listing struct {
	Files    []string // that its receipts name, in order
	Unsalted int      // as in Report
	// Reach has the last event that was delivered on each timeline.
	Reach map[uint64]event.Offset
}

// List reads the events in the directory of a proof. It checks nothing.
func List(dir fs.FS) (out Listing, err error) {
	dir, _ = proofIn(dir)
	v := newVerifier(dir)
	b, err := readSmall(dir, FileProof, maxProof)
	if err != nil {
		return out, err
	}
	if v.proof, err = ParseProof(b); err != nil {
		return out, err
	}
	v.report.Feed, v.report.First, v.report.Last = v.proof.Feed, v.proof.First, v.proof.Last
	if !v.proof.IsSelection() {
		if _, err := v.outside(); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return out, fmt.Errorf("%s: %w", FileContext, err)
		}
	}
	f, err := dir.Open(FileEntries)
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	for e, err := range v.proof.records(bufio.NewReaderSize(f, 1<<20)) {
		if err != nil {
			return out, err
		}
		v.see(e)
	}
	for _, x := range v.files {
		if x.Name != "" {
			out.Files = append(out.Files, x.Name)
		}
	}
	out.Unsalted, out.Reach = v.report.Unsalted, map[uint64]event.Offset{}
	for i := range v.deliveries {
		out.Reach[v.timelineOf(&v.deliveries[i])] = v.deliveries[i].Last
	}
	return out, nil
}
