package officer

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	uploaded "parley/projections/files"
	"parley/webfront/admin/core"
	"parley/webfront/files"
	"parley/webfront/internal/desk"
	"parley/webfront/internal/download"
)

func (a *API) deskRoutes() []core.Route {
	size := core.Param{Name: core.ResultSize.Name, Kind: "integer", Doc: "0 to 500; default 25"}
	since, until := core.Param{Name: "since", Kind: "date-time", Doc: "not earlier, RFC 3339"}, core.Param{Name: "until", Kind: "date-time", Doc: "not later, RFC 3339"}
	asCSV := core.Param{Name: "csv", Kind: "boolean", Doc: "answer with all rows as a CSV file, whose cells no spreadsheet takes for formulas"}
	// The command of release 0.7 sends it, and a node of that release needs it.
	via := core.Param{Name: "via", Kind: "boolean", Doc: "without effect: a CSV file always has the column Via"}
	id := func(name, doc string) core.Param { return core.Param{Name: name, Kind: "integer", Doc: doc} }
	return []core.Route{
		{Method: "GET", Path: "/rooms/{room}/file", Right: roles.MessageRead, Recorded: true, File: true, Handle: a.getFile,
			Summary: "The content of a file that was shared in a room", Params: []core.Param{{Name: "file", Doc: "its id; required"}, {Name: "name", Doc: "under which a browser saves it"}}},
		{Method: "GET", Path: "/rooms/{room}/past", Right: roles.LogRead, Recorded: true, Out: desk.RoomMoment{}, Handle: a.roomMoment,
			Summary: "The settings and lists that a room had at a time, and who was in it", Params: []core.Param{{Name: "at", Kind: "date-time", Doc: "default: now"}}},
		{Method: "GET", Path: "/rooms/{room}/readers", Right: roles.LogRead, Recorded: true, Out: []desk.Reader{}, Handle: a.readers,
			Summary: "Who got a message, a file, or anything of a room, when and how",
			Params: []core.Param{id("id", "the message with this message_id, with all versions and files"),
				{Name: "file", Doc: "the file with this id"}, since, until, core.Skip, core.ResultSize, asCSV, via}},
		{Method: "GET", Path: "/rooms/{room}/insiders", Right: roles.LogRead, Recorded: true, Out: []desk.Insider{}, Handle: a.insiders,
			Summary: "Who could read a room, from when to when and why, and who did; " +
				"the room may have been removed",
			Params: []core.Param{since, until, core.Skip, core.ResultSize, asCSV, via}},
		{Method: "GET", Path: "/activity", Right: roles.LogRead, Recorded: true, Out: []desk.Deed{}, Handle: a.activity,
			Summary: "What administrators did, or what people read, newest first and in plain words; if there may be more, Parley-Total is above the length of the answer",
			Params: []core.Param{{Name: "user", Many: true, Doc: "who did it: an address, or admin:NAME"},
				core.Rooms("only what names one of these rooms, and privileged reads that may have their messages"),
				{Name: "about", Values: desk.TopicNames(), Doc: "reads: of users too; default: all that administrators did, but for imported messages"},
				since, until, id("before", "offset of the last row of the page before"), size, asCSV, via}},
	}
}

// deskFor also returns the room in the path.
func (a *API) deskFor(r *http.Request) (*desk.Desk, chat.Room, error) {
	d := a.Desk()
	room, err := objects.FindRoom(d.State, r.PathValue("room"))
	if err == nil && a.Timeline == nil {
		err = chat.Refuse(chat.CodeUnsupported, "this node does not know the order of messages")
	}
	return d, room, err
}

// answerPage records a request whose answer is ready and has no messages, and sends that answer.
func (a *API) answerPage(w http.ResponseWriter, r *http.Request, scope event.Disclosure, page any) error {
	if err := a.RecordListed(r, scope, nil); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, page)
}

func (a *API) roomMoment(w http.ResponseWriter, r *http.Request) error {
	d, room, err := a.deskFor(r)
	v := core.QueryOf(r)
	at := v.Time("at")
	if err := cmp.Or(err, v.Err); err != nil {
		return err
	}
	then, err := d.Moment(r.Context(), room.ID, at)
	if err != nil {
		return err
	}
	return a.answerPage(w, r, core.RoomScope(room.ID), then)
}

// askedFile returns the id of the file that a request names.
func askedFile(r *http.Request) event.FileID {
	return event.FileID(objects.Lower(r.URL.Query().Get("file")))
}

// lookUpFile returns a file of any room, and whether it still exists.
func (a *API) lookUpFile(r *http.Request, id event.FileID) (f uploaded.File, exists bool, err error) {
	if a.Files == nil {
		return f, false, nil
	}
	if _, _, err := a.Files.Known(r.Context(), id); err != nil { // it waits for the list of files
		return f, false, err
	}
	return a.Files.Get(id)
}

// fileIn returns a file that was uploaded to a room, and whether it still exists.
func (a *API) fileIn(r *http.Request, room *chat.Room, id event.FileID) (f uploaded.File, exists bool, err error) {
	f, exists, err = a.lookUpFile(r, id)
	switch {
	case err != nil || f.Room == room.ID:
	case exists && f.Removed == 0:
		err = chat.Refuse(chat.CodeNotFound,
			"room %q has no file with the id %q: it was uploaded in the room %s. "+
				"An eDiscovery export of that room with the option files=true has it, even if the room was removed",
			room.Info.Name, id, f.Room)
	default:
		err = chat.Refuse(chat.CodeNotFound, "room %q has no file with the id %q", room.Info.Name, id)
	}
	return f, exists, err
}

func (a *API) getFile(w http.ResponseWriter, r *http.Request) error {
	_, room, err := a.deskFor(r)
	if err != nil {
		return err
	}
	read, name := core.PendingRead{Question: fileQuestion(r, room.ID)}, r.URL.Query().Get("name")
	f, linked, err := a.fileLinkedAcrossRooms(r, room.ID)
	if err != nil {
		return err
	}
	if !linked {
		return a.sendFile(w, r, &room, askedFile(r), name, read)
	}
	rooms := slices.Compact([]event.RoomID{min(room.ID, f.Room), max(room.ID, f.Room)})
	read.Scope = event.Disclosure{Files: true, Rooms: rooms, File: f.ID}
	return a.sendContent(w, r, &f, name, read)
}

// fileLinkedAcrossRooms returns the asked file if a message outside its own room links to it, and a room is one of
// those two.
func (a *API) fileLinkedAcrossRooms(r *http.Request, room event.RoomID) (f uploaded.File, linked bool, err error) {
	f, exists, err := a.lookUpFile(r, askedFile(r))
	if err != nil || !exists {
		return f, false, err
	}
	linking, err := a.Files.LinkedFrom(&f)
	return f, slices.Contains(linking, room) || f.Room == room && len(linking) > 0, err
}

// fileQuestion leaves out the file's name. That is a text of the message, and must not outlive it in a record.
func fileQuestion(r *http.Request, room event.RoomID) string {
	return "/rooms/" + string(room) + "/file?" + url.Values{"file": {objects.Lower(r.URL.Query().Get("file"))}}.Encode()
}

// sendFile completes and writes the record of a read, and then sends a file of a room.
func (a *API) sendFile(
	w http.ResponseWriter, r *http.Request, room *chat.Room, id event.FileID, name string, read core.PendingRead,
) error {
	f, exists, err := a.fileIn(r, room, id)
	if err == nil && (!exists || f.Dropped) {
		err = chat.Refuse(chat.CodeNotFound, "the file was removed with its message")
	}
	if err != nil {
		return err
	}
	return a.sendContent(w, r, &f, name, read)
}

// sendContent is sendFile for a file that the caller has checked.
func (a *API) sendContent(
	w http.ResponseWriter, r *http.Request, f *uploaded.File, name string, read core.PendingRead,
) error {
	content, err := a.Files.Open(r.Context(), f)
	if err != nil {
		return err
	}
	defer content.Close()  //nolint:errcheck // read only
	if !read.Scope.Files { // otherwise the caller has chosen a wider scope
		read.Scope = event.Disclosure{Files: true, Rooms: []event.RoomID{f.Room}, File: f.ID}
	}
	read.Shown = new([]event.Hit)
	if err := a.SubmitRead(r, read); err != nil {
		return err
	}
	return download.File(w, files.Fit(cmp.Or(name, string(f.ID)), f.Extension), f.Size, content)
}

func (a *API) readers(w http.ResponseWriter, r *http.Request) error {
	d, room, err := a.deskFor(r)
	v := core.QueryOf(r)
	of := desk.Subject{Message: v.Message("id"), During: v.Period("since", "until")}
	v.OneOf("id", "file")
	if err := cmp.Or(err, v.Err); err != nil {
		return err
	}
	if v.Has("file") {
		f, _, err := a.fileIn(r, &room, askedFile(r))
		if of.File = f.ID; err != nil {
			return err
		}
	}
	// A file is passed on, and an exact list would show its readers which message was reported.
	if v.Get("csv") != "true" && core.CallerOf(r).Roles.Has(roles.ComplianceOfficer) {
		if review, err := a.ReviewFor(r); err == nil { // without the queue, the list only has more possible readers
			of.Review = review
		}
	}
	all, err := d.Readers(r.Context(), room, of)
	if err != nil {
		return err
	}
	from, to, err := core.PageOf(w, r, len(all))
	if err != nil {
		return err
	}
	if v.Get("csv") != "true" {
		return a.answerPage(w, r, core.RoomScope(room.ID), all[from:to])
	}
	return a.answerTable(w, r, core.RoomScope(room.ID), "who-saw-this.csv", desk.ReaderRows(all))
}

func (a *API) insiders(w http.ResponseWriter, r *http.Request) error {
	d, room, err := a.deskFor(r)
	if errors.Is(err, chat.ErrNotFound) && a.Timeline != nil {
		room, err = d.FindEver(r.Context(), r.PathValue("room"))
	}
	v := core.QueryOf(r)
	during := v.Period("since", "until")
	if err := cmp.Or(err, v.Err); err != nil {
		return err
	}
	done, err := a.AcquireReplaySlot()
	if err != nil {
		return err
	}
	defer done()
	all, err := d.Insiders(r.Context(), room, during)
	if err != nil {
		return err
	}
	others, err := d.Namesakes(r.Context(), r.PathValue("room"), room.ID)
	if err != nil {
		return err
	}
	if len(others) > 0 {
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("this list is only of the room that has the name now; other rooms that had it: %d. Ask for their lists by id: %q", len(others), others[:min(len(others), 10)]))
	}
	if v.Get("csv") == "true" {
		return a.answerTable(w, r, core.RoomScope(room.ID), "insiders.csv", desk.InsiderRows(all))
	}
	from, to, err := core.PageOf(w, r, len(all))
	if err != nil {
		return err
	}
	return a.answerPage(w, r, core.RoomScope(room.ID), all[from:to])
}

func (a *API) activity(w http.ResponseWriter, r *http.Request) error {
	d, v := a.Desk(), core.QueryOf(r)
	q := desk.Inquiry{People: v.People(d.State, "user"), Topic: objects.Lower(v.Get("about")), During: v.Period("since", "until"), Before: v.Offset("before")}
	n, table := v.PageSize(), v.Get("csv") == "true"
	for _, name := range v.Values["room"] {
		room, err := objects.FindRoom(d.State, name)
		q.Rooms = append(q.Rooms, room.ID)
		v.Fail(err)
	}
	if v.Err != nil {
		return v.Err
	}
	if table {
		n = maxTableRows
	}
	page, err := d.Activity(r.Context(), q, n)
	if err != nil {
		return err
	}
	core.WarnOfEarlierOwners(w, d.State, v.Values["user"])
	scope := page.Disclosure()
	scope.People = d.State.People().Find(q.People...)
	switch {
	case table && page.More:
		return chat.Refuse(chat.CodeTooLarge, "the file would have more than %d rows: choose a shorter period", maxTableRows)
	case table:
		return a.answerTable(w, r, scope, "activity.csv", desk.DeedRows(page.Deeds))
	case page.More:
		w.Header().Set(core.TotalHeader, strconv.Itoa(math.MaxInt32))
		var last event.Offset
		if len(page.Deeds) > 0 {
			last = page.Deeds[len(page.Deeds)-1].Offset
		}
		core.TellMore(w, "before", uint64(last))
	default:
		w.Header().Set(core.TotalHeader, strconv.Itoa(len(page.Deeds)))
	}
	return a.answerPage(w, r, scope, page.Deeds)
}

// maxTableRows is the maximum number of deeds in a file.
const maxTableRows = 100_000

// answerTable is answerPage for a CSV file.
func (a *API) answerTable(
	w http.ResponseWriter, r *http.Request, scope event.Disclosure, name string, rows [][]string,
) error {
	if err := a.RecordListed(r, scope, nil); err != nil {
		return err
	}
	return download.Table(w, name, rows)
}
