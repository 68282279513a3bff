// Package csv writes compliance files of comma-separated values (RFC 4180) for spreadsheets: one row for each act in a
// room, such as a join or a post. The first line names the columns. Lines end with CRLF, and the text is UTF-8.
//
// A spreadsheet may take a cell that begins with =, +, - or @ for a formula. The "guard" option adds apostrophes against
// that (render.Guard), and sets the "guarded" column of the row to true. A case is guarded unless the option is false.
//
// The columns never change. What a message shows besides its text (render.Note) is in rows that follow it.
//
// The act of an imported message is "imported". Its row shows the original author and time. Rows are in the order of
// the log, so the row appears where the import happened.
//
// The act of a correction is "chat replaces 5", if it replaces the message with the id 5. The act of a withdrawal is
// "chat withdraws 5".
//
// The files of a case (an export for an auditor) also contain rows for events outside of rooms, such as admin_refused.
// The "act" column then holds the kind of the event, and the "text" column holds the event's fields as a JSON object.
package csv

import (
	"context"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// Name is what the adapter is called in a configuration.
const Name = "csv"

// Config of the adapter.
type Config struct {
	Dir   string        // where the files go
	FS    compliance.FS // nil: the operating system's
	Node  event.NodeID
	Guard bool // protect against formulas
	Exact bool // do not, even in a case
}

// Kind describes the adapter. Options: dir; guard (true or false).
var Kind = compliance.Kind{Name: Name, Targets: []string{"dir"}, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	c := Config{Dir: o.Dir(env), FS: env.FS, Node: env.Node, Exact: o.Has("guard")}
	if o.Bool("guard") {
		c.Guard, c.Exact = true, false
	}
	return New(c), o.Err()
}}

// Adapter implements compliance.Adapter.
type Adapter struct {
	cfg     Config
	archive *compliance.Archive
}

// New returns an Adapter.
func New(cfg Config) *Adapter {
	return &Adapter{cfg, compliance.NewArchive(cfg.FS, cfg.Dir, cfg.Node)}
}

// Name implements compliance.Adapter.
func (a *Adapter) Name() string { return Name }

// Tidy implements compliance.Tidier.
func (a *Adapter) Tidy(feed string, nodes []event.NodeID) error { return a.archive.Tidy(feed, nodes) }

// Header is the first line.
const Header = "offset,at,act,room_uri,room_name,category,by,by_name,by_email,internal,endpoint,message_id,alert,erased,title,text,files,guarded\r\n"

// CaseHeader is the first line in a case.
const CaseHeader = "offset,at,act,room_uri,room_name,category,by,by_name,by_email,internal,endpoint,message_id,alert,erased,title,text,files,guarded,imported_by\r\n"

// What the forms before 0.3 take for the start of a formula.
const (
	formulas        = earlierFormulas + "\n＝＋－＠"
	earlierFormulas = "=+-@\t\r"
)

var acts = map[render.What]string{render.Join: "join", render.Part: "part", render.Chat: "chat", render.Read: "read", render.Search: "search", render.Removal: "removal",
	render.Upload: "upload", render.Download: "download", render.Name: "name", render.Topic: "topic", render.Description: "description",
	render.Reaction: "reaction", render.Pin: "pin", render.RoomText: "text"}

// Deliver implements compliance.Adapter. It writes while it reads.
func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	header := Header
	if cut.Whole() {
		header = CaseHeader
	}
	var salt compliance.Salt
	cut = cut.WithSaltInList(&salt) // another column would break the programs that load the files into tables
	return a.archive.Stream(ctx, cut, "csv", header, run, func(b []byte, e event.Envelope) ([]byte, error) {
		whole, none := render.Act{At: e.At, Offset: e.Offset, Room: e.Room, By: e.By}, true
		err := render.Acts(cut, e, func(x render.Act) {
			salt.Add(x.Salt)
			none = x.OfRoom() || x.What == render.RoomText
			if none { // the event has more than that
				whole = x
			}
			act := acts[x.What]
			if x.Imported() {
				act = "imported"
			}
			if r := &x.Replaces; r.Withdrawn {
				act += fmt.Sprint(" withdraws ", r.MessageID)
			} else if r.Any() {
				act += fmt.Sprint(" replaces ", r.MessageID)
			}
			b = a.row(b, cut, act, x)
			for _, n := range x.Notes {
				b = a.row(b, cut, strings.ToLower(string(n.Kind)), render.Act{At: x.At, Offset: x.Offset, Room: x.Room, By: x.By, Endpoint: x.Endpoint,
					PostedAt: x.PostedAt, Importer: x.Importer, Text: n.Text})
			}
		})
		if event.IsFlaggedPost(e.Event) { // its match gets the row that other matches have
			e = event.AsMatch(e)
			whole, none = render.Act{At: e.At, Offset: e.Offset, By: e.By}, true
		}
		if err == nil && none && cut.Whole() {
			x := whole
			x.Text, x.Erased = "", e.Erased
			if fields := render.AppendFields(nil, e.Event); len(fields) > 0 {
				x.Text = "{" + string(fields[1:]) + "}"
			}
			if a.guards(cut) && cut.Full() { // then there is nothing to guard, and programs read the same values
				x.Text = strings.ReplaceAll(x.Text, ";", `\u003b`)
			}
			b = a.row(b, cut, e.Kind().String(), x)
		}
		return b, err
	})
}

func (a *Adapter) guards(cut compliance.Cut) bool {
	return a.cfg.Guard || cut.Whole() && cut.Full() && !a.cfg.Exact
}

func (a *Adapter) row(b []byte, cut compliance.Cut, act string, x render.Act) []byte {
	person, place := x.Actor(cut), compliance.Place{}
	if x.Room != "" || x.What == render.RoomText {
		place = x.Place(cut)
	}
	var files []string
	for _, l := range x.Links {
		if l.Kind == event.LinkFile {
			files = append(files, l.URI)
		}
	}
	id := ""
	if x.MessageID != 0 {
		id = strconv.FormatUint(x.MessageID, 10)
	}
	guarded := false
	formula := formulas
	if cut.Mixed() {
		formula = earlierFormulas
	}
	free := func(s string) string {
		safe := s
		switch {
		case !a.guards(cut):
		case cut.Full():
			safe = render.Guard(s)
		case strings.IndexAny(s, formula) == 0:
			safe = "'" + s
		}
		guarded = guarded || len(safe) != len(s)
		return safe
	}
	by, importer := x.By.Address(), ""
	if !cut.Mixed() { // earlier versions did not guard it
		by = free(by)
	}
	if cut.Whole() {
		importer = free(x.Importer.Address())
	}
	b = strconv.AppendUint(b, uint64(x.Offset), 10)
	b = append(b, ',')
	at := x.At
	if x.Imported() {
		at = x.PostedAt
	}
	b = render.AppendTime(b, at)
	for _, v := range []string{act, place.URI, free(place.Name), free(place.Category), by, free(person.DisplayName), free(person.Email),
		strconv.FormatBool(person.Internal), free(string(x.Endpoint)), id, strconv.FormatBool(x.Alert), strconv.FormatBool(x.Erased), free(x.Title), free(x.Text),
		free(strings.Join(files, " "))} {
		b = appendCell(append(b, ','), v)
	}
	b = append(b, ',')
	b = strconv.AppendBool(b, guarded)
	if cut.Whole() {
		b = appendCell(append(b, ','), importer)
	}
	return append(b, '\r', '\n')
}

// appendCell quotes a value if necessary (RFC 4180 section 2, rules 6 and 7).
func appendCell(b []byte, s string) []byte {
	if !strings.ContainsAny(s, "\",\r\n") && (s == "" || s[0] != ' ' && s[len(s)-1] != ' ') {
		return append(b, s...)
	}
	b = append(b, '"')
	for i := 0; i < len(s); i++ {
		if s[i] == '"' {
			b = append(b, '"')
		}
		b = append(b, s[i])
	}
	return append(b, '"')
}
