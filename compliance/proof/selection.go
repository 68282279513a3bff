package proof

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/bits"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof/contents"
	"parley/internal/export/verdict"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// A selection is a case that tells nothing of other events. Its file entries has only the selected events, each after its
// offset (8 bytes). The file tree has the hashes of the subtrees that lead from them to the signed root, from left to right:
// first offset (8), last offset (8) and hash (32).
//
// The hash of a subtree confirms a guess of its events, unless one of them has a salt that the reader does not get. So a
// selection has only such hashes. Where that is not possible, a larger subtree hides the selected events too, and only the
// signature of the case vouches for them. It also vouches for the file context, which has no events, but the names that the
// files show (Vouched).

// FileTree is the name of the file with the hashes of a selection.
const FileTree = "tree"

// Vouched is the file context of a selection. People and Rooms ascend by Before.
type Vouched struct {
	Domain  string          `json:"domain"`
	Pool    string          `json:"pool_uri"`
	People  []VouchedPerson `json:"people,omitempty"`
	Rooms   []VouchedRoom   `json:"rooms,omitempty"`
	Changes []VouchedChange `json:"changes,omitempty"`
	Files   []VouchedFile   `json:"linked_files,omitempty"`
	Removed []event.FileID  `json:"removed_files,omitempty"` // that selected events have uploaded, or link to
	// Losses touch the period of the case. Releases up to 0.5 omit the field, and their verifiers ignore it.
	Losses []verdict.Loss `json:"losses,omitzero"`
	// Erasures say who erased the selected messages. Verifiers up to 0.6 ignore the field.
	Erasures []verdict.ErasedRun `json:"erasures,omitempty"`
}

// VouchedFile is a file that a selected message links to, and whose upload is not selected.
type VouchedFile struct {
	File      event.FileID `json:"file"`
	Extension string       `json:"extension,omitempty"`
	SHA256    []byte       `json:"sha256"`
}

// VouchedPerson is what the files show of a person, from the event Before on.
type VouchedPerson struct {
	Before    event.Offset    `json:"before"`
	Person    event.Principal `json:"person"`
	Name      string          `json:"name,omitempty"`
	Email     string          `json:"email,omitempty"`
	GivenName string          `json:"given_name,omitempty"`
	Surname   string          `json:"surname,omitempty"`
	Company   string          `json:"company,omitempty"`
}

// VouchedChange says that an event gives its room another name, topic or description. A selection lacks the earlier ones.
type VouchedChange struct {
	Event event.Offset `json:"event"`
	New   string       `json:"new"`
}

// VouchedRoom is what the files show of a room, from the event Before on.
type VouchedRoom struct {
	Before      event.Offset   `json:"before"`
	Room        event.RoomID   `json:"room"`
	Name        string         `json:"name,omitempty"`
	Category    string         `json:"category,omitempty"`
	Logged      bool           `json:"logged,omitempty"`
	Description string         `json:"description,omitempty"`
	Type        event.RoomType `json:"type,omitempty"`
	Privacy     event.Privacy  `json:"privacy,omitempty"`
	Direct      bool           `json:"direct,omitempty"`
}

// tell lets a scene follow what is vouched for up to an event, and forgets it.
func (x *Vouched) tell(s *contents.Scene, before event.Offset) {
	follow := func(room event.RoomID, e event.Event) {
		s.Follow(&event.Head{Envelope: event.Envelope{Meta: event.Meta{Room: room}, Event: e}})
	}
	follow("", &event.PoolFormed{Domain: x.Domain, PoolURI: x.Pool})
	for ; len(x.People) > 0 && x.People[0].Before <= before; x.People = x.People[1:] {
		p := &x.People[0]
		follow("", &event.UserChanged{User: p.Person, Info: event.UserInfo{DisplayName: p.Name, Email: p.Email, GivenName: p.GivenName, Surname: p.Surname, Company: p.Company}})
	}
	for ; len(x.Rooms) > 0 && x.Rooms[0].Before <= before; x.Rooms = x.Rooms[1:] {
		r := &x.Rooms[0]
		own := event.CategoryID(r.Room) // a selection does not say which rooms have the same category
		follow("", &event.CategoryChanged{Category: own, Info: event.CategoryInfo{Name: r.Category, ChatHistory: r.Logged}})
		info := event.RoomInfo{Name: r.Name, Category: own, Description: r.Description, Type: r.Type,
			Privacy: r.Privacy}
		if r.Direct {
			info.Direct = 1 // nor how many people a direct conversation began with
		}
		follow(r.Room, &event.RoomChanged{Info: info})
	}
}

// changes returns what is new in the rooms, by event.
func (x *Vouched) changes() map[event.Offset][]string {
	out := map[event.Offset][]string{}
	for _, c := range x.Changes {
		out[c.Event] = append(out[c.Event], c.New)
	}
	return out
}

// WriteSelected writes an event to the file entries of a selection. An event without a salt loses the hashes with which a guess
// could be confirmed: the id of its command, and that of its body unless the selection has the body.
func WriteSelected(w io.Writer, o event.Offset, at event.Time, stored []byte, withBody bool) error {
	e, err := event.ParseHead(o, at, stored)
	if err != nil {
		return err
	}
	if !e.Salted {
		stored = bytes.Replace(stored, e.Command[:], make([]byte, len(e.Command)), 1)
		if !withBody {
			stored = bytes.Replace(stored, e.BodyHash, make([]byte, len(e.BodyHash)), 1)
		}
	}
	if _, err := w.Write(binary.BigEndian.AppendUint64(nil, uint64(o))); err != nil {
		return err
	}
	return WriteRecord(w, at, stored)
}

// split returns the number of leaves of the left subtree (RFC 6962 section 2.1).
func split(leaves int64) int64 { return 1 << (bits.Len64(uint64(leaves-1)) - 1) }

// WriteTree writes the file tree of a report, in which each of some events, ascending, has its path to the root of a
// checkpoint of a size.
func WriteTree(ctx context.Context, w io.Writer, src Source, events []event.Offset, size int64) error {
	return treeWriter{disclosed: events, paths: events, salted: 1}.write(ctx, w, src, size)
}

// treeWriter says which subtrees the file tree has. The offsets ascend.
type treeWriter struct {
	disclosed []event.Offset // the events whose stored bytes the reader gets
	paths     []event.Offset // those of them that get their paths, unless these would confirm a guess
	always    event.Offset   // one of paths that gets its path in any case; 0: none
	salted    event.Offset   // the first event with a salt
}

// within returns how many of the leaves lo..hi-1 are among some events.
func within(events []event.Offset, lo, hi int64) int64 {
	from, _ := slices.BinarySearch(events, event.Offset(lo+1))
	to, _ := slices.BinarySearch(events, event.Offset(hi+1))
	return int64(to - from)
}

func (t treeWriter) write(ctx context.Context, w io.Writer, src Source, size int64) error {
	tree, err := src.Tree(ctx, size)
	if err != nil {
		return err
	}
	firstSalted := int64(t.salted) - 1
	safe := func(lo, hi int64) bool {
		from := min(firstSalted, hi)
		return lo >= firstSalted || within(t.disclosed, from, hi) < hi-from
	}
	var walk func(lo, hi int64) error
	walk = func(lo, hi int64) error {
		n := within(t.paths, lo, hi)
		if lo >= firstSalted && n == hi-lo {
			return nil
		}
		if n > 0 && hi-lo > 1 {
			needed := lo < int64(t.always) && int64(t.always) <= hi
			if middle := lo + split(hi-lo); needed || safe(lo, middle) && safe(middle, hi) {
				if err := walk(lo, middle); err != nil {
					return err
				}
				return walk(middle, hi)
			}
		}
		h, err := rootWith(lo, hi, nil, nil, func(lo, hi int64) (tlog.Hash, error) {
			level := bits.Len64(uint64(hi-lo)) - 1
			h, err := tree.ReadHashes([]int64{tlog.StoredHashIndex(level, lo>>level)})
			if err != nil {
				return tlog.Hash{}, fmt.Errorf("cannot read the hash of the events %d to %d: %w", lo+1, hi, err)
			}
			return h[0], ctx.Err()
		})
		if err != nil {
			return err
		}
		return binary.Write(w, binary.BigEndian, subtree{event.Offset(lo + 1), event.Offset(hi), h})
	}
	return walk(0, size)
}

// subtree is a record of the file tree.
type subtree struct {
	First, Last event.Offset
	Hash        tlog.Hash
}

// ProveSelection returns proof.json for a finished selection from the events first..last, under a checkpoint of a size.
func ProveSelection(src Source, c *Case, adapter string, first, last event.Offset, size int64) (*Proof, error) {
	p := &Proof{Format: Format, Kind: KindSelection, Feed: CaseName, First: first, Last: last, End: last, Size: size,
		Adapter: adapter, Chain: new(tlog.Hash), Case: c}
	p.Features = p.requiredFeatures()
	return p, p.noteClock(src)
}

// vouchedFor reads the file context of a selection. If it returns false there is a finding or an error.
func (v *verifier) vouchedFor() (ok bool, err error) {
	b, err := readSmall(v.dir, FileContext, maxContext)
	if err != nil {
		return false, v.missing(FileContext, err)
	}
	v.vouched = new(Vouched)
	if err := json.Unmarshal(b, v.vouched); err != nil {
		v.find(FileContext, "%v", jsonerror.Reword(err))
		return false, nil
	}
	v.report.vouchesForErasures = len(v.vouched.Erasures) > 0
	for _, f := range v.vouched.Removed {
		v.withdrawn[f] = event.Offset(v.proof.Size)
	}
	return true, nil
}

// selected reads the events of a selection, and checks that they and the file tree lead to the signed root.
func (v *verifier) selected() (err error) {
	var in [2]*bufio.Reader
	for i, name := range []string{FileEntries, FileTree} {
		f, e := v.dir.Open(name)
		if e != nil {
			return v.missing(name, e)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		in[i] = bufio.NewReaderSize(f, 1<<20)
	}
	events, stop := iter.Pull2(v.proof.records(in[0]))
	defer stop()
	t := &partial{events: events, subtrees: in[1], see: func(e event.Head, proven bool) {
		if v.report.Selection.Events++; !proven {
			v.report.Selection.Vouched++
		}
		v.see(e)
	}}
	if x := v.indexed; x != nil {
		t.events, t.see = x.followedByCommit(events), func(e event.Head, proven bool) {
			if x.follow(&e, proven, v.report.Selection) {
				v.see(e)
			}
		}
	}
	if err := t.check(v.report.Checkpoint); err != nil {
		v.find(FileEntries, "the events and the file %s are not of the log that the pool signed: %v", FileTree, err)
	}
	return nil
}

// partial is a tree of which some leaves and the hashes of the other subtrees are known. It reads them from left to right.
type partial struct {
	events   func() (event.Head, error, bool)
	subtrees io.Reader
	see      func(e event.Head, proven bool)
	event    event.Head // the next one; its offset is 0 at the end
	subtree  subtree    // in the same way
}

func (t *partial) nextEvent() (err error) {
	t.event, err, _ = t.events()
	return err
}

func (t *partial) nextSubtree() error {
	t.subtree = subtree{}
	if err := binary.Read(t.subtrees, binary.BigEndian, &t.subtree); err != io.EOF {
		return err
	}
	return nil
}

func (t *partial) check(c Checkpoint) error {
	if err := errors.Join(t.nextEvent(), t.nextSubtree()); err != nil {
		return err
	}
	root, err := t.root(1, event.Offset(c.Size))
	if err == nil && (root != c.Root || t.event.Offset != 0 || t.subtree != subtree{}) {
		err = errors.New("an event, its time or its place was altered")
	}
	return err
}

// root returns the hash of the subtree with the events first..last.
func (t *partial) root(first, last event.Offset) (h tlog.Hash, err error) {
	switch {
	case t.subtree.First == first && t.subtree.Last == last:
		for err == nil && t.event.Offset != 0 && t.event.Offset <= last {
			t.see(t.event, false)
			err = t.nextEvent()
		}
		h = t.subtree.Hash
		return h, errors.Join(err, t.nextSubtree())
	case first == last && t.event.Offset == first:
		h = t.event.RecordHash()
		t.see(t.event, true)
		return h, t.nextEvent()
	case first == last:
		return h, fmt.Errorf("neither has event %d", first)
	}
	middle := first + event.Offset(split(int64(last-first)+1))
	if h, err = t.root(first, middle-1); err != nil {
		return h, err
	}
	right, err := t.root(middle, last)
	return tlog.NodeHash(h, right), err
}

// Bare returns the rotations for a selection: only what the two keys have signed, without the hashes of other events.
func (k *Keys) Bare() (*Keys, error) {
	out := &Keys{Format: FormatBareKeys}
	for _, r := range k.Rotations {
		h, err := event.ParseHead(r.Offset, r.At, r.Event)
		if err != nil {
			return nil, err
		}
		e, ok := h.Event.(*event.SigningKeyRotated)
		if !ok {
			return nil, fmt.Errorf("event %d is not a change of the signing key", r.Offset)
		}
		signed := &event.SigningKeyRotated{Old: e.Old, New: e.New, RevokedFrom: e.RevokedFrom, Signatures: e.Signatures}
		data, _, err := (&event.Batch{Base: r.Offset, Events: []event.Draft{{Event: signed}}}).Seal()
		if err != nil {
			return nil, err
		}
		head, _, err := event.Split(data)
		if err != nil {
			return nil, err
		}
		entry, err := event.ParseEntry(head, nil)
		if err != nil {
			return nil, err
		}
		out.Rotations = append(out.Rotations, Rotation{Offset: r.Offset, Event: entry.Stored(0)})
	}
	return out, nil
}
