package lync

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
	"parley/projections/chat"
)

// category has the rooms of all compliance files.
var category = importids.LyncXMLCategory

// Nouns of the report, besides the kinds of rows.
const (
	nounAccount = "account"
	nounEvent   = "event"
	nounXMLFile = "file of the directory"
)

// archive is the state of reading compliance files.
type archive struct {
	w       *convert.Writer
	rooms   map[event.RoomID]*exportformat.Room
	senders map[event.Principal]map[string]*sender // by Sender/@id: people who had one address
	given   map[event.Principal]convert.Given      // by the address in the files

	channels map[event.RoomID]string // addresses of the rooms that events name, which may have no messages
}

type sender struct {
	attributes  element // of the last message
	first, last time.Time
}

// Read converts a compliance file of the XML adapter, or all below a directory. They do not say who may enter a room, so the
// rooms are secret and have no members.
func Read(ctx context.Context, source string, w *convert.Writer) error {
	return With("")(ctx, source, w)
}

// With is Read with the name of a file that says who the authors with some addresses are in the pool.
func With(addresses string) convert.Source {
	return func(ctx context.Context, source string, w *convert.Writer) error {
		a := &archive{w: w, rooms: map[event.RoomID]*exportformat.Room{}, senders: map[event.Principal]map[string]*sender{}, given: map[event.Principal]convert.Given{}}
		a.channels = map[event.RoomID]string{}
		err := w.EachGiven(addresses, func(string) bool { return false }, func(g convert.Given) error {
			address, ok := convert.Address(g.Who, w.Domain())
			if a.given[address] = g; !ok {
				return fmt.Errorf("%q is not an address", g.Who)
			}
			return nil
		})
		if err != nil {
			return err
		}
		return a.read(ctx, source)
	}
}

func (a *archive) read(ctx context.Context, source string) error {
	w := a.w
	names, err := xmlFiles(source, w)
	if err != nil {
		return err
	}
	for i, name := range names {
		w.Progress(int64(i), int64(len(names)))
		if err := cmp.Or(ctx.Err(), a.file(name)); err != nil && name != source {
			return fmt.Errorf("%s: %w", name, err)
		} else if err != nil {
			return err
		}
	}
	w.NoRights()
	w.Category(exportformat.Category{ID: category, Name: "Compliance files", Allowed: []event.Principal{event.DomainPrincipal(w.Domain())}, ChatHistory: true})
	for _, id := range slices.Sorted(maps.Keys(a.rooms)) {
		w.Room(*a.rooms[id])
		w.Imported(exportformat.RowRoom, 1)
	}
	for _, id := range slices.Sorted(maps.Keys(a.channels)) {
		if a.rooms[id] == nil {
			w.LeftOut(exportformat.RowRoom, "it has only events, and no messages", a.channels[id])
		}
	}
	for _, address := range slices.Sorted(maps.Keys(a.senders)) {
		a.people(address)
	}
	for _, address := range slices.Sorted(maps.Keys(a.given)) {
		if a.senders[address] == nil {
			w.LeftOut("line of --addresses", "no message has this author", address.Address())
		}
	}
	w.Note("compliance files do not say who may enter a room: new rooms are secret and have no members, and authors get no accounts")
	w.Note("compliance files also have messages that were removed later, and those of rooms without history: " +
		"existing rooms get new messages hidden from users, but members whom you add to a new room see all")
	return nil
}

func xmlFiles(source string, w *convert.Writer) (names []string, err error) {
	if info, err := os.Stat(source); err != nil || !info.IsDir() {
		return []string{source}, err
	}
	err = fs.WalkDir(os.DirFS(source), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		w.Found(nounXMLFile, 1)
		switch {
		case strings.EqualFold(path.Ext(name), ".xml") && !strings.HasPrefix(d.Name(), "."):
			names = append(names, filepath.Join(source, name))
			w.Imported(nounXMLFile, 1)
		default:
			w.LeftOut(nounXMLFile, "hidden, or its name does not end in .xml", name)
		}
		return nil
	})
	if err == nil && len(names) == 0 {
		err = errors.New("the directory has no file whose name ends in .xml")
	}
	return names, err
}

func (a *archive) file(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it was only read
	base := filepath.Base(name)
	place := func(line int) string { return base + " line " + strconv.Itoa(line) }
	unknown := func(what, name string, line int) {
		a.w.Found(what, 1)
		a.w.LeftOut(what, "it is not documented, so it was not read", fmt.Sprintf("%.40s in %s", name, place(line)))
	}
	return entries(f, func(e *entry) error { return a.take(e, place(e.line)) }, unknown)
}

// take adds a message, or counts another event.
func (a *archive) take(e *entry, place string) error {
	if uri := strings.ToLower(e.channel["uri"]); uri != "" && a.channels[roomID(uri)] == "" {
		a.channels[roomID(uri)] = uri
		a.w.Found(exportformat.RowRoom, 1)
	}
	why := "of a type that is not documented"
	switch strings.ToUpper(e.message["type"]) {
	case "CHAT":
		return a.chat(e, place)
	case "JOIN", "PART", "BACKCHAT", "FILEUPLOAD", "FILEDOWNLOAD":
		why = "joins, leaves, reads and transfers of files are not part of a history"
	}
	a.w.Found(nounEvent, 1)
	a.w.LeftOut(nounEvent, why, place)
	return nil
}

func (a *archive) chat(e *entry, place string) (err error) {
	m := exportformat.Message{Title: e.message["title"], RTF: e.message["rtf"]}
	if m.Room, err = a.room(e.channel); err != nil {
		return err
	}
	a.w.Expect(m.Room, 1)
	at, err := instant(e.at)
	if err != nil {
		return err
	}
	if m.MessageID, err = strconv.ParseUint(e.message["id"], 10, 62); err != nil {
		return fmt.Errorf("the id %.40q of a message is not a number", e.message["id"])
	}
	switch {
	case m.MessageID == 0:
		a.w.Skip(m.Room, "has no id", place)
		return nil
	case e.message["erased"] == "true":
		a.w.Skip(m.Room, "was erased before it was archived", place)
		return nil
	}
	m.PostedAt, m.Author = convert.Time(at), a.author(e.sender, at, place)
	text := e.message["content"]
	if exact, ok := e.message["content64"]; ok {
		b, err := base64.StdEncoding.DecodeString(exact)
		if err != nil {
			return fmt.Errorf("content64: %w", err)
		}
		text = string(b)
	}
	files, doubts := SetText(&m, text)
	a.w.Found(exportformat.RowFile, len(files))
	for range files {
		a.w.LeftOut("file", "compliance files have only the link, which stays in the text", place)
	}
	for _, doubt := range doubts {
		a.w.Changed(exportformat.RowMessage, doubt, place)
	}
	if earlier := cmp.Or(e.message["withdraws"], e.message["replaces"]); earlier != "" {
		m.Replaces = &exportformat.Replaced{Withdrawn: e.message["withdraws"] != ""}
		if m.Replaces.MessageID, err = strconv.ParseUint(earlier, 10, 62); err != nil {
			return fmt.Errorf("the id %.40q of the replaced message is not a number", earlier)
		}
	}
	return a.w.Message(m)
}

// room returns the room of a Channel. If its address has a GUID, the room is the one that a dump of the database gives.
func (a *archive) room(channel element) (event.RoomID, error) {
	uri := strings.ToLower(channel["uri"])
	if uri == "" {
		return "", errors.New("the conversation has no Channel with a uri before its messages")
	}
	id := roomID(uri)
	r := a.rooms[id]
	if r == nil {
		r = &exportformat.Room{ID: id, Category: category, Name: "Room " + path.Base(uri), Privacy: event.PrivacySecret}
		a.rooms[id] = r
	}
	if name := channel["name"]; name != "" && !strings.EqualFold(name, uri) {
		r.Name = name
	}
	r.Description = cmp.Or(channel["description"], r.Description)
	return id, nil
}

func roomID(uri string) event.RoomID {
	if _, id, err := chat.ParseRoomURI(uri); err == nil {
		return id
	}
	return event.RoomID(convert.ID("lyncxml", "room", uri))
}

// instant reads an element that has a time in up to three forms, which must agree.
func instant(e element) (time.Time, error) {
	var at time.Time
	for _, form := range []string{"long", "string", "since1970"} {
		text, ok := e[form]
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(text, 10, 64)
		t := time.UnixMilli(n)
		switch form {
		case "long":
			t, _ = Time(n) // its year is checked below
		case "string":
			t, err = time.Parse(time.RFC3339Nano, text)
		}
		if err != nil || t.Year() < 1990 || t.Year() >= 2100 {
			return at, fmt.Errorf("%s=%.40q is not a time; a spreadsheet may have rounded it", form, text)
		}
		tolerance := time.Duration(0)
		if form == "since1970" {
			tolerance = time.Millisecond
		}
		if at.IsZero() {
			at = t
		} else if at.Sub(t).Abs() >= tolerance+precision(form, text) {
			return at, fmt.Errorf("the forms of a time disagree: %s is %s, but the one before it is %s; a spreadsheet may have rounded one", form, convert.Time(t), convert.Time(at))
		}
	}
	if at.IsZero() {
		return at, errors.New("a message has no DateTimeUTC")
	}
	return at, nil
}

// precision returns the unit of the last digit of a time.
func precision(form, text string) time.Duration {
	if form != "string" {
		return time.Nanosecond
	}
	unit := time.Second
	_, decimals, _ := strings.Cut(text, ".")
	for i := 0; i < len(decimals) && i < 9 && decimals[i] >= '0' && decimals[i] <= '9'; i++ {
		unit /= 10
	}
	return unit
}

func (a *archive) author(attributes element, at time.Time, place string) event.Principal {
	address, ok := convert.Address(cmp.Or(attributes["uri"], attributes["email"]), a.w.Domain())
	if !ok {
		a.w.Changed(exportformat.RowMessage, NoAddress, place)
		return Nameless(attributes["id"])
	}
	if a.senders[address] == nil {
		a.senders[address] = map[string]*sender{}
		a.w.Found(nounAccount, 1)
	}
	s := a.senders[address][attributes["id"]]
	if s == nil {
		s = &sender{first: at}
		a.senders[address][attributes["id"]] = s
	}
	if at.Before(s.first) {
		s.first = at
	}
	if !at.Before(s.last) {
		s.last, s.attributes = at, attributes
	}
	return cmp.Or(a.given[address].Address, address)
}

// NoAddress is the reason for an author that Nameless has made.
const NoAddress = "its author has no SIP address; it gets one in the domain persistent-chat.invalid"

// Nameless returns an author for a principal of which only the number is known.
func Nameless(number string) event.Principal {
	n, _ := strconv.ParseUint(number, 10, 64) // all without a number are principal 0
	return event.UserPrincipal(fmt.Sprintf("principal-%d@persistent-chat.invalid", n))
}

// people writes the last sender with an address, of whom the files do not say whether they are still there. Those who had stopped
// before that one began are other people.
func (a *archive) people(address event.Principal) {
	senders := a.senders[address]
	ids := slices.Sorted(maps.Keys(senders))
	slices.SortStableFunc(ids, func(x, y string) int { return senders[x].last.Compare(senders[y].last) })
	owner := senders[ids[len(ids)-1]]
	g, given := a.given[address]
	address = cmp.Or(g.Address, address)
	if s := owner.attributes; s["internal"] != "false" || given {
		a.w.User(exportformat.User{User: address, DisplayName: owner.name(), ID: g.ID, Given: given})
		a.w.Imported(nounAccount, 1)
	} else {
		a.w.LeftOut(nounAccount, "the author is of another organisation; the messages keep the address",
			address.Address())
	}
	for _, id := range ids {
		if s := senders[id]; s.last.Before(owner.first) {
			a.w.FormerAddress(exportformat.FormerAddress{User: address, Until: convert.Time(s.last), DisplayName: s.name()})
		}
	}
}

// name returns the display name. A pool writes the address for somebody without one.
func (s *sender) name() string {
	if name := s.attributes["UserName"]; !strings.EqualFold(name, s.attributes["uri"]) {
		return name
	}
	return ""
}
