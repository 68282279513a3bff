package disclosure

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sort"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/compliance/render"
	"parley/log/event"
	"parley/projections/chat"
)

// selection writes a case that has only the selected events.
func (w *writing) selection(ctx context.Context) (*proof.Proof, error) {
	var selected, messages []event.Offset
	erased := erasedMessages{isLastErased: map[event.RoomID]bool{}}
	hasEvents := map[event.RoomID]bool{}
	names := &vouching{settings: &w.Settings, people: map[event.Principal]proof.VouchedPerson{}, rooms: map[event.RoomID]proof.VouchedRoom{}}
	writeEntry := func(e *event.Envelope, s stored, withBody bool) error {
		selected = append(selected, e.Offset)
		if _, isMessage := event.MessageOf(e); isMessage {
			messages = append(messages, e.Offset)
			erased.follow(e)
		}
		return proof.WriteSelected(w.entries, e.Offset, s.at, s.bytes, withBody)
	}
	w.keepSealed = func(e *event.Envelope, room *chat.Room) error {
		names.tellName(room, e.Offset)
		s, err := w.stored(e.Offset)
		if err != nil {
			return err
		}
		return writeEntry(e, s, false)
	}
	need, err := w.files(ctx, w.Last, func(cut compliance.Cut, e *event.Envelope) error {
		s, withBody, err := w.parts(&w.Settings, e)
		if err != nil {
			return err
		}
		people, rooms, err := w.shown(&w.Settings, cut, e)
		if err != nil {
			return err
		}
		names.tell(cut, e, people, append(rooms, w.learnNames(cut, e)...), w.retold)
		hasEvents[e.Room] = true
		return writeEntry(e, s, withBody)
	})
	if err != nil {
		return nil, err
	}
	if names.Erasures, err = w.erasedRuns(erased.all, need.ErasedBy); err != nil {
		return nil, err
	}
	for _, e := range w.linked {
		f := e.Event.(*event.FileUploaded)
		if _, removed := w.removed[f.File]; !removed {
			names.Files = append(names.Files, proof.VouchedFile{File: f.File, Extension: f.Extension, SHA256: f.SHA256})
		}
	}
	names.Removed = slices.Sorted(maps.Keys(w.removed))
	names.Losses = w.losses
	names.Rooms = append(w.silentRooms(names, hasEvents), names.Rooms...)
	out := json.NewEncoder(w.context)
	out.SetIndent("", "  ")
	if err := out.Encode(names.Vouched); err != nil {
		return nil, err
	}
	salted, err := firstSalted(w.Log, w.Size)
	if err != nil {
		return nil, err
	}
	tree := w.file(proof.FileTree)
	w.signed[proof.FileTree] = tree.to.hash
	w.describePeople()
	w.describeOmissions()
	w.describeLaterChanges()
	w.Vouched, _ = slices.BinarySearch(selected, salted)
	if err := w.writeIndex(ctx, tree, selected, messages, salted); err != nil {
		return nil, err
	}
	if err := errors.Join(tree.end(), w.endLists()); err != nil {
		return nil, err
	}
	return proof.ProveSelection(w.Log, &w.about, w.Settings.Adapter, w.Asked().First, w.Last, w.Size)
}

// silentRooms names the selected rooms that no selected event names, so that the cover can say where nothing was found.
func (w *writing) silentRooms(names *vouching, hasEvents map[event.RoomID]bool) (rooms []proof.VouchedRoom) {
	if !w.WithPage {
		return nil
	}
	for _, id := range w.about.Rooms {
		_, isNamed := names.rooms[id]
		room, exists := w.Now.Room(id)
		if exists && !isNamed && !hasEvents[id] && !slices.Contains(w.Withheld, id) {
			rooms = append(rooms, proof.VouchedRoom{Room: id, Name: room.Info.Name})
		}
	}
	return rooms
}

// firstSalted returns the offset from which on the events have salts. A pool never goes back to an older format.
func firstSalted(log Log, size int64) (o event.Offset, err error) {
	n := sort.Search(int(size), func(i int) bool {
		run, e := log.Read(event.Offset(i+1), 1)
		err = errors.Join(err, e)
		return len(run) > 0 && run[0].Salted
	})
	return event.Offset(n + 1), err
}

// vouching collects the names that the files of a selection show. It repeats one only if the reader would have another by then.
type vouching struct {
	proof.Vouched
	settings *event.FeedInfo
	people   map[event.Principal]proof.VouchedPerson // as the reader knows them, without Before
	rooms    map[event.RoomID]proof.VouchedRoom
}

// tellName adds nothing but the name of a room, unless the reader has it already.
func (v *vouching) tellName(room *chat.Room, before event.Offset) {
	if v.rooms[room.ID].Name != room.Info.Name {
		v.rooms[room.ID] = proof.VouchedRoom{Room: room.ID, Name: room.Info.Name}
		v.Rooms = append(v.Rooms, proof.VouchedRoom{Room: room.ID, Name: room.Info.Name, Before: before})
	}
}

// tell adds the names for the present event of a cut.
func (v *vouching) tell(cut compliance.Cut, e *event.Envelope, people []event.Principal, rooms []event.RoomID, retold []render.Act) {
	now := cut.State()
	v.Domain, v.Pool = now.Domain(), now.PoolURI() // empty only before the first event
	details := v.settings.Adapter == "lyncxml" && slices.Contains(v.settings.Options, event.FeedOption{Name: "user_details", Value: "true"})
	for _, id := range people {
		u, _ := now.User(id)
		p := proof.VouchedPerson{Person: id}
		if v.settings.Adapter != "actiance" {
			p.Name = u.Info.DisplayName
		}
		if v.settings.Adapter != "jsonl" {
			p.Email = u.Info.Email
		}
		if details {
			p.GivenName, p.Surname, p.Company = u.Info.GivenName, u.Info.Surname, u.Info.Company
		}
		if id != "" && v.people[id] != p {
			v.people[id], p.Before = p, e.Offset
			v.People = append(v.People, p)
		}
	}
	for _, a := range retold {
		what := map[render.What]string{render.Name: "name", render.Topic: "topic", render.Description: "description"}[a.What]
		v.Changes = append(v.Changes, proof.VouchedChange{Event: e.Offset, New: what})
	}
	for _, id := range rooms {
		room, _ := now.Room(id)
		place := cut.Place(id)
		if len(retold) > 0 { // perhaps the event creates it
			place = retold[0].Place(cut)
			room.Info.Name = place.Name
		}
		r := proof.VouchedRoom{Room: id, Name: room.Info.Name, Logged: place.Logged && v.settings.Adapter == "lyncxml"}
		if v.settings.Adapter == contents.RSMF {
			r.Direct = room.Info.Direct != 0
		}
		if contents.Categorizes(v.settings) {
			r.Category = place.Category
		}
		if contents.Describes(v.settings) {
			r.Description, r.Type, r.Privacy = place.Description, place.Type, place.Privacy
		}
		if id != "" && v.rooms[id] != r {
			v.rooms[id], r.Before = r, e.Offset
			v.Rooms = append(v.Rooms, r)
		}
	}
	switch x := e.Event.(type) { // the reader follows the event too, perhaps without its label
	case *event.UserCreated:
		delete(v.people, x.User)
	case *event.UserChanged:
		delete(v.people, x.User)
	case *event.UserRenamed:
		delete(v.people, x.User)
		delete(v.people, x.To)
	case *event.UserRemoved:
		delete(v.people, x.User)
	case *event.RoomCreated, *event.RoomChanged, *event.RoomRemoved:
		delete(v.rooms, e.Room)
	}
}
