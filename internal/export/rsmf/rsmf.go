// Package rsmf writes the records of an eDiscovery export in Relativity's Short Message Format 2.0: a file for each
// conversation and day, which is a mail with a zip file that has a JSON manifest and the attachments.
// docs/spec/archive-formats.md describes what the files have.
//
// A day's file also shows the edits and reactions of later days, so the format needs a whole export as one cut, and
// cannot be that of a feed. The adapter reads the cut several times instead of keeping it in memory.
package rsmf

import (
	"cmp"
	"compress/flate"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"

	"parley/compliance"
	"parley/compliance/render"
	"parley/internal/export/regroup"
	"parley/log/event"
)

// Name is the name of the format.
const Name = "rsmf"

// Limits bound the files and the memory. A field that is 0 has its default.
type Limits struct {
	Events int   // in a file
	Bytes  int64 // of the texts and attachments of a file
	Memory int   // about the bytes of all unfinished days
}

const (
	maxEvents = 10_000        // as Relativity recommends
	maxBytes  = 1_400_000_000 // base64 makes 1.92 GB of them, and Relativity supports 2 GB
	maxMemory = 64 << 20

	// About the bytes that an act has in memory besides its texts, and those of a participant.
	actWeight, personWeight = 700, 250
)

// Adapter implements compliance.Adapter for one cut.
type Adapter struct {
	// Create begins a file. Each file is closed before the next one begins.
	Create func(name string) io.WriteCloser
	// Files has the shared files, which are attached if Attach is set.
	Files  compliance.SharedFiles
	Attach bool
	// Custodians are the people whom the export selects; During narrows them.
	Custodians []event.Principal
	During     event.Tenures
	Roster     *Roster
	Limits     Limits
	// Restored has the events that created removed rooms again, ascending.
	Restored map[event.RoomID][]event.Offset
	// Hidden has the messages to mark as hidden from users even if the cut lacks the event that hid them, ascending.
	Hidden []event.Offset
	// FindImportedDirect, unless nil, is called once with the rooms of the cut, ascending. Its result reports whether
	// one of them has imported direct messages, and is asked only about rooms that get a file.
	FindImportedDirect func([]event.RoomID) (func(event.RoomID) bool, error)
}

// CheckOptions returns an error for options that the format does not have.
func CheckOptions(settings *event.FeedInfo) error {
	options := compliance.OptionsOf(settings)
	options.Bool("files")
	if err := options.Err(); err != nil {
		return fmt.Errorf("format %s: %w", Name, err)
	}
	return nil
}

// Name implements compliance.Adapter.
func (*Adapter) Name() string { return Name }

// export is a cut while it is written.
type export struct {
	*Adapter
	cut    compliance.Cut
	run    iter.Seq2[event.Envelope, error]
	router *router
	days   *regroup.Groups[dayKey, day]
	list   []byte // of the finished files, with their hashes

	compressor       *flate.Writer
	isImportedDirect func(event.RoomID) bool // it may be nil
}

// Deliver implements compliance.Adapter. The receipt is for the list of the files.
func (a *Adapter) Deliver(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	compressor, err := flate.NewWriter(nil, flate.BestSpeed) // most large attachments are compressed already
	if err != nil {
		return compliance.Receipt{}, err
	}
	x := &export{Adapter: a, cut: cut, run: run, router: newRouter(a.Restored), compressor: compressor,
		days: regroup.New[dayKey, day](cmp.Or(a.Limits.Memory, maxMemory))}
	rooms, err := x.measure(ctx)
	if err == nil && a.FindImportedDirect != nil {
		x.isImportedDirect, err = a.FindImportedDirect(rooms)
	}
	if err != nil {
		return compliance.Receipt{}, err
	}
	for x.days.Pending() > 0 {
		if err := x.collect(ctx); err != nil {
			return compliance.Receipt{}, err
		}
	}
	if len(x.list) == 0 {
		return compliance.Receipt{}, nil
	}
	return x.put(cut.FileName(compliance.ListExt), func(w io.Writer) error {
		_, err := w.Write(x.list)
		return err
	})
}

// errDone ends a reading early.
var errDone = errors.New("all days are written")

// read calls visit for each event that the format has, with its acts.
func (x *export) read(ctx context.Context, visit func(*event.Envelope, []render.Act) error) error {
	var acts []render.Act
	keep := func(a render.Act) {
		if isWritten(&a) {
			acts = append(acts, a)
		}
	}
	for e, err := range x.run {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		acts = acts[:0]
		if err := render.Acts(x.cut, e, keep); err != nil {
			return err
		}
		if len(acts) == 0 {
			continue
		}
		if err := visit(&e, acts); err != nil {
			return err
		}
	}
	return nil
}

// isWritten reports whether an act changes what a conversation says.
func isWritten(a *render.Act) bool {
	switch a.What {
	case render.Join, render.Part, render.Read, render.Search, render.Upload, render.Download:
		return false
	}
	return true
}

// isAddressed reports whether an act has recipients.
func isAddressed(a *render.Act) bool {
	return a.What == render.Chat || a.What == render.Reaction || a.What == render.Pin || a.What == render.RoomText
}

// measure finds the days, and how much memory each needs. It returns their rooms, ascending.
func (x *export) measure(ctx context.Context) ([]event.RoomID, error) {
	lastDay, rooms := map[event.RoomID]dayKey{}, map[event.RoomID]bool{}
	err := x.read(ctx, func(e *event.Envelope, acts []render.Act) error {
		rooms[e.Room] = true
		x.router.learn(e)
		weight := 0
		for i := range acts {
			weight += actWeight + len(acts[i].Text) + 2*len(acts[i].RTF)
		}
		for _, key := range slices.Concat(x.router.amended(e), x.router.replying(e)) {
			x.days.Measure(key, uint64(e.Offset), weight)
		}
		own := x.router.dayOf(e)
		if lastDay[e.Room] != own && isAddressed(&acts[0]) {
			lastDay[e.Room] = own
			weight += personWeight * len(x.cut.Recipients(e).Audience)
		}
		x.days.Measure(own, uint64(e.Offset), weight)
		return nil
	})
	return slices.Sorted(maps.Keys(rooms)), err
}

// collect reads the cut once more, and writes the days that fit into the memory.
func (x *export) collect(ctx context.Context) error {
	before := x.days.Pending()
	x.days.Rewind()
	write := func(key dayKey, d *day) error { return x.writeDay(ctx, key, d) }
	err := x.read(ctx, func(e *event.Envelope, acts []render.Act) error {
		for i := range acts {
			if err := x.add(ctx, e, &acts[i]); err != nil {
				return err
			}
		}
		if err := x.days.Advance(uint64(e.Offset), write); err != nil || x.days.Pending() > 0 {
			return err
		}
		return errDone
	})
	switch {
	case errors.Is(err, errDone):
		return nil
	case err == nil && x.days.Pending() == before:
		return errors.New("internal error: the events of the export have changed between two readings")
	}
	return err
}

// add gives an act to those of its days that are being collected.
func (x *export) add(ctx context.Context, e *event.Envelope, act *render.Act) error {
	own := x.days.Open(x.router.dayOf(e))
	amended, replying := x.open(x.router.amended(e)), x.open(x.router.replying(e))
	if own == nil && len(amended)+len(replying) == 0 {
		return nil
	}
	r := x.newRecord(e, act)
	if x.Attach {
		var err error
		if r.files, err = x.cut.Attachments(ctx, x.Files, e); err != nil {
			return err
		}
	}
	for _, d := range amended {
		d.amend(r)
	}
	for _, d := range replying {
		d.addContext(r, x.presenceAt(d, r))
	}
	if own == nil {
		return nil
	}
	if own.room == "" {
		room, _ := x.cut.State().Room(e.Room)
		if created, ok := e.Event.(*event.RoomCreated); ok {
			room.Info = created.Info
		}
		own.room = act.Place(x.cut).Name
		own.direct = room.Info.Direct != 0 || x.isImportedDirect != nil && x.isImportedDirect(e.Room)
	}
	own.add(r, x.presenceAt(own, r))
	if isAddressed(act) {
		lookUp := func(p event.Principal) *participant {
			return x.participant(Person{x.cut.Person(p), x.Roster.ID(p, e.At)}, e.At)
		}
		own.people.address(x.cut.Recipients(e), len(x.cut.ChangedAccounts()), r.time, lookUp)
	}
	return nil
}

// newRecord returns an act of the present event with its people.
func (x *export) newRecord(e *event.Envelope, act *render.Act) *record {
	r := &record{Act: act, event: e, time: timeOf(e), reactors: map[event.Principal]*participant{}}
	_, r.hidden = slices.BinarySearch(x.Hidden, e.Offset)
	r.parent = x.router.parentOf(e)
	r.by = x.participant(x.Roster.Author(x.cut, e), r.time)
	for _, reactor := range x.Roster.Reactors(x.cut, e) {
		r.reactors[reactor.Principal] = x.participant(reactor, r.time)
	}
	if !isAddressed(act) {
		return r
	}
	for _, custodian := range x.Roster.Readers(x.cut, e, x.cut.Recipients(e)) {
		who := newParticipant(custodian)
		who.custodian = true
		r.readers = append(r.readers, who)
	}
	return r
}

func (x *export) open(keys []dayKey) (days []*day) {
	for _, key := range keys {
		if d := x.days.Open(key); d != nil {
			days = append(days, d)
		}
	}
	return days
}

// participant returns a person who had their address at a time.
func (x *export) participant(p Person, at event.Time) *participant {
	out := newParticipant(p)
	out.custodian = slices.Contains(x.Custodians, p.Principal) && x.During.Allows(p.Principal, at)
	return out
}

// writeDay writes the files of a day. That is one file, unless the day exceeds the limits.
func (x *export) writeDay(ctx context.Context, key dayKey, d *day) error {
	parts := d.split(key, cmp.Or(x.Limits.Events, maxEvents), cmp.Or(x.Limits.Bytes, maxBytes))
	for i, entries := range parts {
		f := &file{key: key, part: i + 1, parts: len(parts), manifest: d.manifest(key, entries),
			domain: x.cut.State().Domain(), compressor: x.compressor}
		receipt, err := x.put(f.name(), func(w io.Writer) error { return f.write(ctx, w) })
		if err != nil {
			return err
		}
		x.list = receipt.AppendListed(x.list)
	}
	return nil
}

// put writes a file, and returns its size and hash.
func (x *export) put(name string, write func(io.Writer) error) (compliance.Receipt, error) {
	out, hash, size := x.Create(name), sha256.New(), new(counter)
	if err := write(io.MultiWriter(out, hash, size)); err != nil {
		return compliance.Receipt{}, fmt.Errorf("the file %s: %w", name, err)
	}
	return compliance.Receipt{Name: name, Bytes: uint64(*size), SHA256: [sha256.Size]byte(hash.Sum(nil))}, out.Close()
}

// counter counts the bytes that are written to it.
type counter uint64

// Write implements io.Writer.
func (c *counter) Write(p []byte) (int, error) {
	*c += counter(len(p))
	return len(p), nil
}
