package proof

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/log/event"
)

// Names in the folder of a feed in a locked bucket.
const (
	// ProofSuffix ends the name of a zip file with the proof for one or more deliveries. Their files stand beside it.
	ProofSuffix = ".proof.zip"
	// FileOwner says whose folder it is. It proves nothing.
	FileOwner = "pool.txt"
)

// proofsIn returns the zip files with proofs in the order of the log, if a directory is a copy of a folder in a locked bucket.
func proofsIn(dir fs.FS) []string {
	if _, err := fs.Stat(dir, FileProof); err == nil {
		return nil
	}
	names, _ := fs.Glob(dir, "*"+ProofSuffix) // the pattern is valid
	return slices.DeleteFunc(names, Litter)
}

// folder checks each proof with its files, that together they are of one log and have no gap, and that there are no other files.
func (v *verifier) folder(proofs []string, since []byte, keys []note.Verifier) error {
	if since != nil {
		v.find(earlierCheckpoint, "cannot be compared with a copy of a bucket; ask for a proof with `parley feed prove --since`")
		return nil
	}
	covered := map[string]bool{FileOwner: true}
	var last *verifier // nil after one with findings
	for _, name := range proofs {
		covered[name] = true
		one, err := v.part(name, covered, keys)
		if err != nil {
			return err
		}
		switch r := one.report; {
		case r.TooOld:
			v.tooOld(name, errors.New(r.Findings[0].String()))
			return nil
		case len(r.Findings) > 0:
			v.report.OtherKey = r.OtherKey && (v.report.OtherKey || len(v.report.Findings) == 0)
			for _, f := range r.Findings {
				if slices.Contains(zipped, f.Where) {
					f.Where = name + "/" + f.Where
				}
				v.find(f.Where, "%s", f.What)
			}
			last = nil
			continue
		case r.Case != nil:
			v.find(name, "is an export, and not the proof of a feed")
		case last == nil:
		case r.Feed != last.report.Feed:
			v.find(name, "is of the feed %s, and the proof before it of the feed %s", r.Feed, last.report.Feed)
		case r.First != last.report.Last+1:
			v.find(name, "begins with event %d, but the proof before it ends with event %d: a proof is missing, or is not of this folder", r.First, last.report.Last)
		case one.roots[0] != last.roots[1]:
			v.find(name, "is of another log than the proof before it: they differ in the first %d events", last.report.Last)
		}
		last = one
		v.report.add(one.report)
	}
	return fs.WalkDir(v.dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !covered[name] && !Litter(name) {
			v.find(name, "no sound proof covers it. If it is of the newest delivery, its proof may have come since: copy the folder again")
		}
		return err
	})
}

// part checks the proof in one zip file.
func (v *verifier) part(name string, covered map[string]bool, keys []note.Verifier) (_ *verifier, err error) {
	f, err := v.dir.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	content, ok := f.(io.ReaderAt)
	if !ok { // the folder is in a zip file itself
		b, err := io.ReadAll(f)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(b)
	}
	z, damage := zip.NewReader(content, info.Size())
	one := newVerifier(beside{z, v.dir, covered})
	if damage == nil {
		damage = one.check(nil, keys)
	}
	if damage != nil {
		one.find(name, "cannot be checked: %v", damage)
	}
	return one, nil
}

// zipped are the files that a zip file with a proof has.
var zipped = []string{FileProof, FileCheckpoint, FileEntries, FileKeys, FileContext, FileTexts, FileRecipients}

// beside is the directory of one proof. It lists what its zip file has, and opens the files of the feed in the folder.
type beside struct {
	zip, folder fs.FS
	opened      map[string]bool
}

// Open implements fs.FS.
func (b beside) Open(name string) (fs.File, error) {
	if name == "." || name == SharedDir || slices.Contains(zipped, name) {
		return b.zip.Open(name)
	}
	b.opened[name] = true
	return b.folder.Open(name)
}

// edges are the roots of the log before the first and after the last event of a proof's files.
type edges [2]tlog.Hash

// add extends a report by that of the next proof.
func (r *Report) add(next *Report) {
	if r.Proofs++; r.Proofs == 1 {
		r.Feed, r.First, r.From, r.Before, r.Said.Compared = next.Feed, next.First, next.From, next.Before, true
	}
	r.Last, r.To, r.After, r.SureUntil = next.Last, next.To, next.After, next.SureUntil
	r.Checkpoint, r.Rotations, r.Followed = next.Checkpoint, next.Rotations, next.Followed
	r.Files, r.Bytes, r.Unsalted = r.Files+next.Files, r.Bytes+next.Bytes, r.Unsalted+next.Unsalted
	r.locked(next.LockedUntil)
	r.signer, r.trial = next.signer, r.trial || next.trial
	for _, loss := range next.losses {
		r.noteLoss(loss)
	}
	if next.Retired.Last > r.Retired.Last {
		r.Retired = next.Retired
	}
	for _, m := range next.Rooms {
		i, known := slices.BinarySearchFunc(r.Rooms, m.ID, func(x Room, id event.RoomID) int { return strings.Compare(string(x.ID), string(id)) })
		if !known {
			r.Rooms = slices.Insert(r.Rooms, i, Room{ID: m.ID})
		}
		x := &r.Rooms[i]
		x.Name, x.Events, x.Posts = cmp.Or(m.Name, x.Name), x.Events+m.Events, x.Posts+m.Posts
	}
	for _, x := range next.Removals { // the events of two proofs overlap
		if i, known := slices.BinarySearchFunc(r.Removals, x, func(a, b Removal) int { return cmp.Compare(a.Offset, b.Offset) }); !known {
			r.Removals = slices.Insert(r.Removals, i, x)
		}
	}
	r.Said.add(&next.Said)
}

// locked notes the end of a delivery's lock, 0 if it has none.
func (r *Report) locked(until event.Time) {
	if until != 0 {
		r.LockedUntil = min(cmp.Or(r.LockedUntil, until), until)
	}
}

// add is Report.add. Of people and of rooms that are left out it keeps the most that one proof has.
func (s *Said) add(next *Said) {
	s.Compared, s.Adapter, s.UnreadWhy = s.Compared && next.Compared, next.Adapter, cmp.Or(s.UnreadWhy, next.UnreadWhy)
	s.Unsigned, s.Described = s.Unsigned || next.Unsigned, s.Described || next.Described
	s.People, s.LeftOut.Rooms = max(s.People, next.People), max(s.LeftOut.Rooms, next.LeftOut.Rooms)
	for _, x := range next.Selected {
		if n := len(s.Selected); n == 0 || s.Selected[n-1].Only != x.Only {
			s.Selected = append(s.Selected, x)
		}
	}
	more := next.counts()
	for i, n := range s.counts() {
		*n += *more[i]
	}
	s.Shared.Bytes += next.Shared.Bytes
	for what, n := range next.Lacks {
		s.Lacks.Count(what, n)
	}
	for by, n := range next.Imported {
		if s.Imported == nil {
			s.Imported = map[event.Principal]int{}
		}
		s.Imported[by] += n
	}
}

// counts returns the numbers of a feed's proof that add up.
func (s *Said) counts() []*int {
	return []*int{&s.Messages, &s.LeftOut.Events, &s.LeftOut.Messages, &s.LeftOut.Moved, &s.Erased, &s.Lost, &s.Omitted, &s.Unread, &s.ErasedOthers, &s.LostOthers,
		&s.Shared.Files, &s.Shared.Removed, &s.Shared.Missing, &s.Shared.Without, &s.Shared.Filtered,
		&s.Addressed.Events, &s.Addressed.FewerDirect, &s.Addressed.Attached, &s.Addressed.Removed,
		&s.Addressed.Foreign, &s.excludedFiles}
}
