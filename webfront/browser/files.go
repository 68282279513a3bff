package browser

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"mime"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/text/filename"
	"parley/log/event"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/projections/history"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/view"
	"parley/webfront/files"
	"parley/webfront/files/preview"
)

// links returns the links to uploaded files for a message in their room.
func (c *call) links(room event.RoomID, list []view.File) (out []event.Link, err error) {
	st := c.front.cfg.Pool.State()
	for _, in := range list {
		f, ok, err := c.file(in.ID)
		if err != nil {
			return nil, err
		}
		if !ok || f.Room != room {
			return nil, chat.Refuse(chat.CodeNotFound, "the file %q is not there any more: upload it again", in.Name)
		}
		out = append(out, event.Link{Kind: event.LinkFile, URI: chat.FileURI(st.Domain(), room, f.ID, f.Extension), Name: c.front.cfg.Files.Name(in.Name, f.Extension), Size: f.Size,
			Type: f.Type, Width: f.Width, Height: f.Height})
	}
	return out, nil
}

// Upload is the answer to a part of a file.
type Upload struct {
	Received uint64     `json:"received"`       // bytes: the next part begins there
	File     *view.File `json:"file,omitempty"` // once the file is complete
}

// usualPiece is the most that the page sends in one request, and that proxies accept by default.
const usualPiece = 1 << 20

var errNoFileStore = chat.Refuse(chat.CodeUnsupported, "this node cannot store files")

// upload receives a file, or a part of one: size is that of the file, offset where the part begins. The client chooses the
// key and repeats the request until it gets the file; what it does not need to send again, the answer says.
func (c *call) upload() error { return c.receiveFile(false) }

// receiveFile is upload. If inOneRequest, the client cannot continue where an earlier request has stopped.
func (c *call) receiveFile(inOneRequest bool) error {
	fs := c.front.cfg.Files
	if fs == nil {
		return errNoFileStore
	}
	if err := answer.RefuseForm(c.r); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	q := c.r.URL.Query()
	size, err1 := strconv.ParseUint(q.Get("size"), 10, 62)
	offset, err2 := strconv.ParseUint(q.Get("offset"), 10, 62)
	name, k := q.Get("name"), files.Key{User: c.device.user, Room: room.ID, Name: c.r.PathValue("key")}
	if err1 != nil || err2 != nil && q.Has("offset") || offset > size || name == "" || len(k.Name) > maxKey {
		return chat.Refuse(chat.CodeInvalid, "an upload needs a key of at most %d bytes, name, size, and an offset of at most the size", maxKey)
	}
	here := fs.Received(k)
	if c.sentAs() == question {
		return answer.JSON(c.w, http.StatusOK, holding{Received: here})
	}
	if sent := c.r.ContentLength; sent > int64(size-offset) {
		return chat.Refuse(chat.CodeTooLarge, "the request has %d bytes, but the file has only %d after the offset", sent, size-offset)
	}
	if err := fs.CheckName(name); err != nil {
		return err
	}
	name = filename.Clean(name)
	origin := uploadOrigin(k, name, size)
	id := origin.ID
	c.key = origin.Key
	first, again, err := c.earlier(id, &chat.UploadFile{})
	if err != nil {
		return err
	}
	if again { // the answer was lost
		f, ok, err := c.front.file(c.r.Context(), first.File)
		if err != nil {
			return err
		}
		if ok {
			if err := fs.Repeats(c.r.Context(), &f, size, offset, c.r.Body); err != nil {
				return err
			}
			fs.Forget(k)
			stored := &view.File{ID: f.ID, Name: name, Size: f.Size, Type: f.Type, Width: f.Width, Height: f.Height}
			return answer.JSON(c.w, http.StatusOK, Upload{Received: size, File: stored})
		}
	}
	continues := here > 0 && offset == here
	if whole := c.r.ContentLength == int64(size); !whole && !continues && c.sentAs() != handed && c.handPiece(here) {
		return nil
	}
	if err := c.attendRoom(room.ID); err != nil {
		return err
	}
	if err := c.front.cfg.Pool.State().MayUpload(room.ID, c.device.user, size); err != nil {
		return err
	}
	have, err := fs.Append(k, size, offset, c.r.Body)
	if inOneRequest {
		// What no later request can use must not count towards the user's unfinished uploads.
		if have > 0 && have < size || c.r.Header.Get("Idempotency-Key") == "" {
			defer fs.Forget(k)
		}
		if err == nil && have < size {
			return chat.Refuse(chat.CodeUnavailable,
				"only %d of %d bytes have arrived: send the file again", have, size)
		}
	}
	if err != nil || have < size {
		if err == nil {
			_, _ = io.CopyN(io.Discard, c.r.Body, usualPiece) // a proxy that is still sending would lose the answer
			err = answer.JSON(c.w, http.StatusOK, Upload{Received: have})
		}
		return err
	}
	done, out, err := c.finishUpload(k, name, id)
	if err != nil {
		return err
	}
	if out.Result.Duplicate { // another request with the key was faster
		if err := fs.Is(c.r.Context(), out.Result.File, done.Sum); err != nil {
			return err
		}
	}
	return answer.JSON(c.w, http.StatusOK, Upload{Received: have,
		File: &view.File{ID: out.Result.File, Name: name, Size: size, Type: done.Kind.Type,
			Width: done.Kind.Width, Height: done.Kind.Height}})
}

// uploadOrigin returns the id and the key by which the pool recognises a repeated upload.
func uploadOrigin(k files.Key, name string, size uint64) chat.Origin {
	sum := sha256.Sum256([]byte("file " + string(k.User) + " " + string(k.Room) + " " + k.Name))
	key := chat.NewKey([]string{"file", string(k.User), k.Name}, string(k.Room), name, strconv.FormatUint(size, 10))
	return chat.Origin{ID: event.CommandID(sum[:16]), Key: key}
}

// download sends a file. A picture in the conversation (show) may be a small version, unless show=whole. With
// show=viewer, the browser may show audio, video, text and PDF. With check=1 the answer only says whether the file can
// be had.
func (c *call) download() error {
	f, ok, err := c.file(event.FileID(strings.ToLower(c.r.PathValue("file"))))
	if err != nil {
		return err
	}
	if !ok || apart.KeptOut(c.front.cfg.Pool.State(), f.Room, c.device.user) {
		c.front.reportAttempt(c.device.user, f.Room)
		return chat.Refuse(chat.CodeNotFound, "there is no such file")
	}
	if err := c.front.cfg.Pool.State().MayDownload(f.Room, c.device.user); err != nil {
		return err
	}
	open := func() (*os.File, error) { return c.front.cfg.Files.Open(c.r.Context(), &f) }
	q := c.r.URL.Query()
	picture := q.Has("show") && slices.Contains(files.Shown, f.Type)
	c.w.Header().Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h, name := http.Header{}, c.front.cfg.Files.Name(c.r.PathValue("name"), f.Extension)
	if picture && name != c.r.PathValue("name") { // a picture that is shown is saved under the name in its address
		h.Set("Content-Disposition", disposition("inline", name))
	}
	if picture && q.Get("show") != "whole" && !q.Has("check") {
		small, err := c.front.previews.Of(preview.Picture{ID: f.ID, Type: f.Type, Size: f.Size, Width: f.Width, Height: f.Height,
			Open: func() (io.ReadCloser, error) { return open() }})
		if err != nil {
			return err
		}
		if small != nil {
			showPicture(h, f.Type, string(f.ID)+"-small")
			return c.gate().Download(c.w, c.r, &f, bytes.NewReader(small), h)
		}
	}
	content, err := open()
	if err != nil {
		return err
	}
	defer content.Close() //nolint:errcheck // read only
	if q.Has("check") {
		c.w.WriteHeader(http.StatusNoContent)
		return nil
	}
	switch {
	case picture:
		showPicture(h, f.Type, string(f.ID))
	case q.Get("show") == "viewer" && describeForViewer(h, f.Type, name, content):
		return c.gate().View(&c.front.viewings, c.w, c.r, &f, slow{content, c}, h)
	default:
		h.Set("Content-Type", "application/octet-stream")
		h.Set("Content-Disposition", disposition("attachment", name))
	}
	return c.gate().Download(c.w, c.r, &f, slow{content, c}, h)
}

func showPicture(h http.Header, kind, tag string) {
	h.Set("Content-Type", kind)
	h.Set("Cache-Control", "private, no-cache") // the right is asked for again each time
	h.Set("ETag", `"`+tag+`"`)
}

// disposition makes browsers save a file under its name.
func disposition(kind, name string) string {
	// In a plain filename, browsers decode "%2E" and "=?utf-8?q?=2E?=" to a dot (RFC 6266, appendix D). In filename* they decode once.
	if strings.Contains(name, "%") || strings.Contains(name, "=?") {
		return kind + "; filename*=utf-8''" + strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
	}
	if v := mime.FormatMediaType(kind, map[string]string{"filename": name}); v != "" {
		return v
	}
	return kind
}

// slow reads a file for a client that may need long for it, while the client is signed in.
type slow struct {
	io.ReadSeeker
	c *call
}

func (s slow) Read(b []byte) (int, error) {
	if s.c.device.ended(s.c.front.cfg.Pool.State()) {
		return 0, signin.ErrSignIn
	}
	_ = http.NewResponseController(s.c.w).SetWriteDeadline(time.Now().Add(writeWithin))
	return s.ReadSeeker.Read(b)
}

// file is Front.file for an id that the client has sent.
func (c *call) file(id event.FileID) (projected.File, bool, error) {
	f, ok, err := c.front.file(c.r.Context(), id)
	if ok || err != nil {
		return f, ok, err
	}
	if err := c.learn(); err != nil {
		return f, false, err
	}
	return c.front.file(c.r.Context(), id)
}

// file returns an uploaded file that users can have: once all messages with it are removed, replaced or withdrawn, they cannot, even if its content
// still exists. It waits for the list of files, which may be behind the answer to an upload or a removal.
func (f *Front) file(ctx context.Context, id event.FileID) (out projected.File, ok bool, err error) {
	if f.cfg.Files == nil {
		return out, false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, commands.AnswerWithin)
	defer cancel()
	if _, _, err = f.cfg.Files.Known(ctx, id); err != nil && ctx.Err() != nil {
		return out, false, chat.Refuse(chat.CodeUnavailable, "this server is behind: try again")
	} else if err != nil {
		return out, false, err
	}
	out, ok, err = f.cfg.Files.Get(id)
	if !ok || err != nil || !isShared(&out, time.Now()) {
		return out, false, err
	}
	expired, err := f.hasExpired(&out)
	return out, !expired, err
}

// hasExpired reports whether all messages with a file are past their maximum retention. With an error it reports true.
func (f *Front) hasExpired(file *projected.File) (bool, error) {
	until := gate.ExpiredUpTo(f.cfg.Pool, file.Room)
	if until == history.NoExpiry || file.Messages == 0 {
		return false, nil
	}
	shown, err := f.cfg.Files.ShownAfter(file, until)
	return !shown, err
}

// isShared reports whether users can have a file that exists.
func isShared(file *projected.File, now time.Time) bool {
	return file.Shown() && !file.DueAt(event.Time(now.UnixNano()))
}
