package rooms

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// UploadFile records a file whose content a majority of the nodes has. Messages can link to it from then on.
type UploadFile struct {
	Room      event.RoomID `wire:"1"`
	Size      uint64       `wire:"2"`
	SHA256    []byte       `wire:"3"`
	Type      string       `wire:"4"` // media type
	Extension string       `wire:"5"` // of the name, without the dot
	Width     uint64       `wire:"6"` // of a picture, in pixels
	Height    uint64       `wire:"7"`
	Scanner   string       `wire:"8"` // that found no virus

	Screening chatcmd.UploadScreening `wire:"9"` // see State.ScreenUpload
}

// ImportFile records a file of an export file, under the id that it had in the exported pool. A majority of the nodes has its content.
type ImportFile struct {
	File      event.FileID `wire:"1"`
	Room      event.RoomID `wire:"2"`
	Size      uint64       `wire:"3"`
	SHA256    []byte       `wire:"4"`
	Type      string       `wire:"5"` // as in UploadFile
	Extension string       `wire:"6"`
	Width     uint64       `wire:"7"`
	Height    uint64       `wire:"8"`
	Scanner   string       `wire:"9"`

	// The export file itself sets these quotas, which may have been lowered after the upload.
	RestoresRoomQuota     bool `wire:"10"`
	RestoresCategoryQuota bool `wire:"11"`
	RestoresPoolQuota     bool `wire:"12"`
}

// DownloadFile records that the caller gets a file.
type DownloadFile struct {
	Room      event.RoomID `wire:"1"` // of the file
	File      event.FileID `wire:"2"`
	Extension string       `wire:"3"`
}

// RemoveFiles records that no message of a room links to files any more. The pool itself gives it.
type RemoveFiles struct {
	Room  event.RoomID
	Files []event.FileRef

	Unposted []event.Time // for each file when it was uploaded, or 0 if a message had it; without them a shortest retention keeps all

	Uploaders []event.Principal // for each file; without them, a legal hold on anybody keeps it if it was never posted

	// Texts are the events with text of the files' contents, ascending. They are erased with the files.
	Texts []event.Offset
	// FilesRevision is the revision of the list of files from before the sender looked up Texts.
	FilesRevision event.Offset
	// Unlinked has the last message of each file that has one of Texts.
	Unlinked []event.UnlinkedFile
}

func (m *RemoveFiles) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Room)
	wire.Subs(c, 2, &m.Files, (*event.FileRef).Code)
	wire.Subs(c, 3, &m.Unposted, func(at *event.Time, c *wire.Coder) { wire.Int(c, 1, at) })
	wire.Strs(c, 4, &m.Uploaders)
	wire.Subs(c, 5, &m.Texts, func(o *event.Offset, c *wire.Coder) { wire.Uint(c, 1, o) })
	wire.Uint(c, 6, &m.FilesRevision)
	wire.Subs(c, 7, &m.Unlinked, (*event.UnlinkedFile).Code)
}

// MaxFilesRemoved is the maximum number of files in one RemoveFiles.
const MaxFilesRemoved = 1000

// MaxExtension is the maximum length of a file's extension.
const MaxExtension = 16

// FileExtension returns the extension of a file's name as the log has it: in lower case, without the dot. It is empty if
// the name has none, or one that is longer than usual or has other characters than ASCII letters and digits.
func FileExtension(name string) string {
	ext := strings.ToLower(strings.TrimPrefix(path.Ext(name), "."))
	if !validExtension(ext) {
		return ""
	}
	return ext
}

func validExtension(ext string) bool {
	return len(ext) <= MaxExtension && !strings.ContainsFunc(ext, func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
}

// MayUpload refuses a file that a user wants to upload to a room.
func MayUpload(s *state.State, room event.RoomID, user event.Principal, size uint64) error {
	_, err := (Decider{&rules.Decider{State: s, Origin: rules.Origin{By: user}}}).mayUpload(room, size)
	return err
}

func (d Decider) mayUpload(room event.RoomID, size uint64) (*state.Room, error) {
	r, rights, err := d.Admit("upload the file", room)
	if err != nil {
		return nil, err
	}
	cat := d.State.CategoryTable.Get(r.Info.Category)
	switch limit := d.State.Limits().MaxFileSizeKB; {
	case !rights.Post && !d.Trusted:
		return nil, d.silent("upload the file", r)
	case !d.Trusted && !d.State.Participates(room, d.By):
		return nil, refusal.InRoom(room, refusal.CodeNotJoined, "cannot upload the file: %s is not in room %s; join it first", d.By, room)
	case !cat.Info.FileUpload && !d.Trusted:
		return nil, refusal.InRoom(room, refusal.CodeForbidden,
			"cannot upload the file: %s of the room does not allow files; an administrator can change that",
			d.categoryCalled(cat))
	case size > limit<<10:
		return nil, refusal.InRoom(room, refusal.CodeTooLarge, "cannot upload the file: it has %d bytes; the maximum is %d KB", size, limit)
	}
	return r, d.hasSpace(r, &ImportFile{Size: size})
}

// categoryCalled names a category in a refusal. Guests do not learn its name.
func (d Decider) categoryCalled(cat *state.CategoryRow) string {
	if d.State.IsGuest(d.By) {
		return "the category"
	}
	return fmt.Sprintf("category %q", cat.Info.Name)
}

// hasSpace refuses a file that is larger than what the limits for the files of its room, its category and the pool leave.
func (d Decider) hasSpace(r *state.Room, file *ImportFile) error {
	s, cat := d.State, d.State.CategoryTable.Get(r.Info.Category)
	for _, of := range []struct {
		name     string
		quota    uint64
		restores bool
		in       func(*state.Room) bool
	}{
		{fmt.Sprintf("room %q", r.Info.Name), r.Info.FileQuota, file.RestoresRoomQuota,
			func(o *state.Room) bool { return o.ID == r.ID }},
		{d.categoryCalled(cat), cat.Info.FileQuota, file.RestoresCategoryQuota,
			func(o *state.Room) bool { return o.Info.Category == cat.ID }},
		{"this pool", s.Limits().FileQuota, file.RestoresPoolQuota, func(*state.Room) bool { return true }},
	} {
		if of.quota == 0 {
			continue
		}
		if left := of.quota - min(of.quota, s.BytesIn(of.in)); file.Size > left {
			full := refusal.InRoom(r.ID, refusal.CodeTooLarge,
				"cannot store the file: it has %s, but only %s are left of the %s for all files of %s",
				bytesText(file.Size), bytesText(left), bytesText(of.quota), of.name)
			if d.UnlessRestoring(of.restores, full) != nil {
				return full
			}
		}
	}
	return nil
}

func bytesText(n uint64) string {
	if n < 1000 {
		return plain.Count(n, "byte")
	}
	return humanize.BytesN(n, 3)
}

func (d Decider) UploadFile(c *UploadFile) (rules.Decision, error) {
	if _, err := d.mayUpload(c.Room, c.Size); err != nil {
		return rules.Decision{}, err
	}
	return d.uploaded(c.Room, &event.FileUploaded{Endpoint: d.Endpoint, Size: c.Size, SHA256: c.SHA256, Type: c.Type, Extension: c.Extension,
		Width: c.Width, Height: c.Height, Scanner: c.Scanner})
}

// ImportFile accepts a file that is larger than this pool allows: other limits may have applied when it was uploaded. The limits for
// all files together apply, unless the command restores them.
func (d Decider) ImportFile(c *ImportFile) (rules.Decision, error) {
	r := d.State.RoomTable.Get(c.Room)
	if r == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot import the file: there is no room %s", c.Room)
	}
	if !event.IsGUID(string(c.File)) {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot import the file: the id %q is not a GUID in lower case", c.File)
	}
	if err := d.hasSpace(r, c); err != nil {
		return rules.Decision{}, err
	}
	return d.uploaded(c.Room, &event.FileUploaded{File: c.File, Size: c.Size, SHA256: c.SHA256, Type: c.Type, Extension: c.Extension, Width: c.Width,
		Height: c.Height, Scanner: c.Scanner})
}

// uploaded checks a file. It gets an id if it has none.
func (d Decider) uploaded(room event.RoomID, e *event.FileUploaded) (rules.Decision, error) {
	if len(e.SHA256) != sha256.Size || !validExtension(e.Extension) {
		return rules.Decision{}, refusal.InRoom(room, refusal.CodeInvalid, "cannot store the file: it needs a SHA-256, and a file extension of letters and digits")
	}
	for what, text := range map[string]string{"the type of the file": e.Type, "the name of the virus scanner": e.Scanner} {
		if err := rules.CheckLine(what, text, rules.MaxNameBytes); err != nil {
			return rules.Decision{}, err
		}
	}
	if e.File == "" {
		e.File = event.FileID(d.Env.NewID())
	}
	return d.One(room, e, rules.Result{Room: room, File: e.File})
}

// MayDownload refuses a user who may not get the files of a room.
func MayDownload(s *state.State, room event.RoomID, user event.Principal) error {
	return (Decider{&rules.Decider{State: s, Origin: rules.Origin{By: user}}}).mayDownload(room)
}

func (d Decider) mayDownload(room event.RoomID) error {
	_, rights, err := d.Admit("download the file", room)
	if err == nil && !rights.ReadHistory && !d.Trusted {
		err = d.keptOut("download the file", room)
	}
	return err
}

func (d Decider) DownloadFile(c *DownloadFile) (rules.Decision, error) {
	if err := d.mayDownload(c.Room); err != nil {
		return rules.Decision{}, err
	}
	if !event.IsGUID(string(c.File)) || !validExtension(c.Extension) {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot download the file: %q is not the name of an uploaded file", c.File.Name(c.Extension))
	}
	return d.One(c.Room, &event.FileDownloaded{Endpoint: d.Endpoint, File: c.File, Extension: c.Extension}, rules.Result{Room: c.Room, File: c.File})
}

func (d Decider) RemoveFiles(c *RemoveFiles) (rules.Decision, error) {
	if len(c.Files) == 0 || len(c.Files) > MaxFilesRemoved {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot remove %d files in one command; use 1 to %d", len(c.Files), MaxFilesRemoved)
	}
	// Files that a message had go with it, which a pause keeps.
	if len(c.Unposted) != len(c.Files) || slices.Max(c.Unposted) != 0 {
		if err := d.CheckNotPaused("remove files that were never posted"); err != nil {
			return rules.Decision{}, err
		}
	}
	if err := d.mayEraseFiles(c); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkUploadsNotHeld(c); err != nil {
		return rules.Decision{}, err
	}
	events, err := d.eraseTextsOfFiles(c)
	if err != nil {
		return rules.Decision{}, err
	}
	if len(c.Unlinked) > 0 {
		events = append(events, d.Draft("", &event.FilesUnlinked{ForRoom: c.Room, Files: c.Unlinked}))
	}
	events = append(events, d.Draft(c.Room, &event.FilesRemoved{Files: c.Files}))
	return rules.Decision{Events: events, Result: rules.Result{Room: c.Room}}, nil
}

// FileURI returns the address of an uploaded file in messages. Its last part is what Microsoft's file service calls the
// unique name.
func FileURI(domain string, room event.RoomID, file event.FileID, extension string) string {
	return fileLink + "//" + domain + "/" + string(room) + "/" + file.Name(extension)
}

// ParseFileURI returns the file that a link in a message refers to. Clients also write only the last part.
func ParseFileURI(uri string) (event.FileID, bool) {
	id := path.Base(strings.TrimPrefix(uri, fileLink))
	id = strings.ToLower(strings.TrimSuffix(id, path.Ext(id)))
	return event.FileID(id), event.IsGUID(id)
}
