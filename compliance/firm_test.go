package compliance_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"io"
	"io/fs"
	"maps"
	"mime"
	"mime/multipart"
	"net/mail"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
	"parley/projections/chat"
)

// firm is a pool with the closed room Desk of ann and ben, the open room Lobby, and cat, dan and eve.
type firm struct {
	*adaptertest.World
	t        *testing.T
	contents map[event.FileID][]byte
}

const (
	firmDesk  = adaptertest.Board
	firmLobby = adaptertest.Lobby
)

var byRecipients = event.FeedOption{Name: "participants", Value: "recipients"}

func staff(name string) event.Principal { return event.Principal("sip:" + name + "@firm.test") }

func newFirm(t *testing.T) *firm {
	f := &firm{adaptertest.NewWorld(), t, map[event.FileID][]byte{}}
	f.Must(trusted(&chat.FormPool{Domain: "firm.test", PoolURI: "sip:parley@firm.test"}))
	f.Must(chat.Request{Origin: chat.Origin{By: event.NodePrincipal("n1"), Node: "n1", Incarnation: 1, Trusted: true},
		Command: &chat.StartNode{Version: "test"}})
	for _, name := range []string{"ann", "ben", "cat", "dan", "eve"} {
		f.hire(name)
	}
	f.Must(trusted(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{"*"}, ChatHistory: true, FileUpload: true, Direct: true}}))
	room := event.RoomInfo{Name: "Lobby", Category: adaptertest.General, Privacy: event.PrivacyOpen}
	f.Must(trusted(&chat.CreateRoom{ID: firmLobby, Info: room}))
	room.Name, room.Privacy = "Desk", event.PrivacyClosed
	f.Must(trusted(&chat.CreateRoom{ID: firmDesk, Info: room}))
	f.setRole(event.RoleMember, "ann", "ben")
	return f
}

func (f *firm) hire(name string) {
	f.Must(trusted(&chat.CreateUser{User: staff(name),
		Info: event.UserInfo{DisplayName: strings.ToUpper(name), Email: name + "@mail.test", Enabled: true}}))
}

func (f *firm) changeUser(name string, change func(*event.UserInfo)) {
	u, _ := f.State().User(staff(name))
	change(&u.Info)
	f.Must(trusted(&chat.ChangeUser{User: staff(name), Info: u.Info}))
}

// setRole gives people a role in Desk; 0 takes them out.
func (f *firm) setRole(role event.Role, names ...string) {
	room, _ := f.State().Room(firmDesk)
	change := &chat.ChangeRoom{ID: firmDesk, Info: room.Info}
	for _, name := range names {
		change.Access = append(change.Access, event.Access{Principal: staff(name), Role: role})
	}
	f.Must(trusted(change))
}

func (f *firm) as(name string, c chat.Command) chat.Outcome {
	origin := chat.Origin{By: staff(name), Endpoint: "e", Node: "n1", Incarnation: 1}
	return f.Must(chat.Request{Origin: origin, Command: c})
}

func (f *firm) join(name string, room event.RoomID) {
	f.as(name, &chat.Join{Rooms: []event.RoomID{room}})
}

func (f *firm) leave(name string, room event.RoomID) {
	f.as(name, &chat.Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked})
}

func (f *firm) say(name string, room event.RoomID, text string, links ...event.Link) event.Offset {
	f.join(name, room)
	return f.as(name, &chat.Post{Room: room, Text: text, Links: links}).Offset
}

func (f *firm) upload(by string, room event.RoomID, name string, content []byte) event.Link {
	f.join(by, room)
	sum, size := sha256.Sum256(content), uint64(len(content))
	id := f.as(by, &chat.UploadFile{Room: room, Size: size, SHA256: sum[:], Type: "text/plain; charset=utf-8",
		Extension: "csv"}).Result.File
	f.contents[id] = content
	return event.Link{Kind: event.LinkFile, URI: chat.FileURI("firm.test", room, id, "csv"), Name: name, Size: size}
}

// removeFile removes a file as the leader does, and deletes its content.
func (f *firm) removeFile(room event.RoomID, link event.Link) {
	id, _ := chat.ParseFileURI(link.URI)
	uploaded, _, _ := f.Locate(id)
	f.onNode(&chat.RemoveFiles{Room: room, Files: []event.FileRef{{File: id, Offset: uploaded, Size: link.Size}}})
	delete(f.contents, id)
}

func (f *firm) onNode(c chat.Command) chat.Outcome {
	f.t.Helper()
	out, err := f.Node("n1").Submit(f.t.Context(), c)
	if err != nil {
		f.t.Fatal(err)
	}
	return out
}

// Settle implements compliance.SharedFiles.
func (f *firm) Settle(context.Context) error { return nil }

// Locate implements compliance.SharedFiles.
func (f *firm) Locate(id event.FileID) (uploaded, removed event.Offset, err error) {
	for _, e := range f.Events() {
		if v, ok := e.Event.(*event.FileUploaded); ok && v.File == id {
			uploaded = e.Offset
		}
		if v, ok := e.Event.(*event.FilesRemoved); ok && v.Files[0].File == id {
			removed = e.Offset
		}
	}
	return uploaded, removed, nil
}

// Content implements compliance.SharedFiles.
func (f *firm) Content(_ context.Context, upload *event.FileUploaded) (io.ReadCloser, error) {
	content, ok := f.contents[upload.File]
	if !ok {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(iotest.HalfReader(bytes.NewReader(content))), nil
}

// adapter returns an adapter that names recipients, and writes into /a.
func (f *firm) adapter(k *compliance.Kind, to compliance.FS, options ...event.FeedOption) compliance.Adapter {
	f.t.Helper()
	o := compliance.NewOptions(append(options, byRecipients))
	a, err := k.New(compliance.Env{Node: "n1", FS: to, Dir: "/a", Files: f}, o)
	if err != nil {
		f.t.Fatal(err)
	}
	return a
}

// deliver lets an adapter deliver all that the feed f has not delivered yet, with a receipt.
func (f *firm) deliver(a compliance.Adapter, options ...event.FeedOption) (compliance.Receipt, error) {
	f.t.Helper()
	if _, ok := f.State().Feed("f"); !ok {
		info := event.FeedInfo{Adapter: a.Name(), Options: append(options, byRecipients)}
		f.Must(trusted(&chat.SetFeed{Feed: "f", Info: info}))
		f.onNode(&chat.ClaimFeed{Feed: "f"})
	}
	feed := feedOf(f.World, "f")
	open := f.onNode(&chat.CutFeed{Feed: "f", Epoch: feed.Epoch, First: feed.Receipt + 1, Last: f.Head()}).Result
	cut, run := adaptertest.Cut(f.t, f.World, "f", event.Offset(open.First), event.Offset(open.Last))
	r, err := a.Deliver(f.t.Context(), cut.In(feedOf(f.World, "f").CutFormat), run)
	if err != nil {
		return r, err
	}
	receipt := event.FeedReceipt{Feed: "f", Epoch: feed.Epoch, First: cut.First, Last: cut.Last, Name: r.Name,
		Bytes: r.Bytes, SHA256: r.SHA256[:]}
	if r.Exceptions != nil {
		receipt.Limit, receipt.Refused = r.Exceptions.Limit, r.Exceptions.Refused
	}
	f.onNode(&chat.ReceiptFeed{Receipt: receipt})
	return r, nil
}

// archive delivers with an adapter of a kind, and returns the files.
func (f *firm) archive(k *compliance.Kind, options ...event.FeedOption) map[string]string {
	f.t.Helper()
	disk := adaptertest.NewDisk()
	if _, err := f.deliver(f.adapter(k, disk, options...), options...); err != nil {
		f.t.Fatal(err)
	}
	return disk.Files("/a")
}

// journaled is a mail as the standard library reads it.
type journaled struct {
	header       mail.Header
	from, to, cc string // the names before the at signs
	text         string
	files        map[string]string
}

// readMails returns the mails among some files in the order of their names, with the activity record last.
func readMails(t *testing.T, files map[string]string) (out []journaled) {
	t.Helper()
	stem := func(name string) string { return strings.TrimSuffix(name, ".eml") }
	for _, name := range slices.SortedFunc(maps.Keys(files), func(a, b string) int {
		return strings.Compare(stem(a), stem(b))
	}) {
		if strings.HasSuffix(name, ".eml") {
			out = append(out, readMail(t, files[name]))
		}
	}
	return out
}

func readMail(t *testing.T, data string) journaled {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v in\n%s", err, data)
		}
	}
	decode := func(r io.Reader) string {
		b, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, r))
		must(err)
		return string(b)
	}
	m, err := mail.ReadMessage(strings.NewReader(data))
	must(err)
	names := func(field string) string {
		list, _ := m.Header.AddressList(field) // the tests compare what there is
		var all []string
		for _, a := range list {
			name, _, _ := strings.Cut(a.Address, "@")
			all = append(all, name)
		}
		return strings.Join(all, " ")
	}
	out := journaled{
		header: m.Header, from: names("From"), to: names("To"), cc: names("Cc"), files: map[string]string{},
	}
	_, parameters, err := mime.ParseMediaType(m.Header.Get("Content-Type"))
	must(err)
	if parameters["boundary"] == "" {
		out.text = decode(m.Body)
		return out
	}
	for parts := multipart.NewReader(m.Body, parameters["boundary"]); ; {
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			return out
		}
		must(err)
		// Part.FileName does not join a name that is continued over several lines.
		if _, file, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition")); file["filename"] == "" {
			out.text = decode(part)
		} else {
			out.files[file["filename"]] = decode(part)
		}
	}
}

// mailWith returns the one mail whose text has some words.
func mailWith(t *testing.T, mails []journaled, words string) journaled {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(mails), func(m journaled) bool { return !strings.Contains(m.text, words) })
	if len(found) != 1 {
		t.Fatalf("%d of %d mails have %q", len(found), len(mails), words)
	}
	return found[0]
}

// busyDay plays what the form with recipients must handle.
func (f *firm) busyDay() {
	list := f.upload("ann", firmDesk, "Positions Q3.csv", []byte("zebra,2000000\n"))
	f.say("ann", firmDesk, "first at the desk", list)
	f.changeUser("ben", func(u *event.UserInfo) { u.Email = "benjamin@mail.test" })
	f.setRole(event.RoleMember, "cat")
	f.say("ann", firmDesk, "welcome", list, list)
	f.join("dan", firmLobby)
	f.say("eve", firmLobby, "hello @ben", list)
	f.leave("dan", firmLobby)
	f.as("ann", &chat.SearchMessages{Rooms: []event.RoomID{firmLobby}, Limit: 10,
		Query: event.Query{Text: "takeover", Match: event.MatchAll}})
	gone := f.upload("eve", firmLobby, "gone.csv", []byte("gone"))
	f.removeFile(firmLobby, gone)
	f.say("eve", firmLobby, "the second file", gone)
	direct := f.as("ann", &chat.OpenDirect{With: []event.Principal{staff("dan")}}).Result.Room
	f.say("ann", direct, "buy before Friday")
	f.Must(trusted(&chat.ImportMessages{Room: firmDesk, Source: "old.test", Messages: []chat.ImportedMessage{
		{ID: 101, Author: "sip:zoe@old.test", PostedAt: 1600000000e9, Text: "from the old pool"}}}))
}
