package browser

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/files"
	"parley/webfront/internal/hook"
)

// botUpload receives a whole file, which a message can then name. The file is the body, or the only part of a form.
func (c *call) botUpload() error {
	name := c.r.URL.Query().Get("name")
	if boundary, isForm := answer.FormBoundary(c.r); isForm {
		return c.uploadForm(name, boundary)
	}
	if c.r.ContentLength < 0 || name == "" {
		return chat.Refuse(chat.CodeInvalid,
			"send the file as the body, with the header Content-Length, and its name in the address: ?name=report.pdf")
	}
	return c.uploadBody(name)
}

// uploadBody receives the body as a whole file.
func (c *call) uploadBody(name string) error {
	name, err := decodeFileName(name)
	if err != nil {
		return err
	}
	return c.uploadNamed(name)
}

// uploadNamed is uploadBody for a name that is decoded.
func (c *call) uploadNamed(name string) error {
	c.r.URL.RawQuery = url.Values{"name": {name}, "size": {strconv.FormatInt(c.r.ContentLength, 10)}}.Encode()
	c.r.SetPathValue("key", cmp.Or(c.r.Header.Get("Idempotency-Key"), rand.Text()))
	return c.receiveFile(true)
}

func decodeFileName(name string) (string, error) {
	name, err := hook.Decode([]byte(name), "")
	if err != nil {
		return "", chat.Refuse(chat.CodeInvalid, "the name of the file is not UTF-8")
	}
	return name, nil
}

// checkRightToUpload refuses a user who may upload no file to a room. A request with a used Idempotency-Key passes,
// because a repetition gets the first answer even if the right has ended since.
func (c *call) checkRightToUpload(room event.RoomID) error {
	if key := c.r.Header.Get("Idempotency-Key"); key != "" {
		// The name and the size are not known yet, so a used key may look like that of another request.
		origin := uploadOrigin(files.Key{User: c.device.user, Room: room, Name: key}, "", 0)
		_, isRepeated, err := c.front.cfg.Pool.State().Took(&origin, &chat.UploadFile{})
		if isRepeated || errors.Is(err, chat.ErrConflict) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	if err := c.attendRoom(room); err != nil {
		return err
	}
	return c.front.cfg.Pool.State().MayUpload(room, c.device.user, 0)
}

// uploadForm receives the file of a form. Only the end of the form reveals the file's size and further parts, so the
// file waits on the disk until then. An empty name means the name that the form gives.
func (c *call) uploadForm(name, boundary string) error {
	store := c.front.cfg.Files
	if store == nil {
		return errNoFileStore
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	if boundary == "" {
		return refuseForm("the header Content-Type says multipart/form-data, but names no boundary")
	}
	if err := c.checkRightToUpload(room.ID); err != nil {
		return err
	}
	maxKB := c.front.cfg.Pool.State().Limits().MaxFileSizeKB
	maxSize := maxKB << 10
	body := http.MaxBytesReader(c.w, c.r.Body, int64(maxSize)+maxBody)
	// Without the empty line, the reader takes a form that is cut off in the header of a part for a complete one.
	form := multipart.NewReader(io.MultiReader(body, strings.NewReader("\r\n\r\n")), boundary)
	part, err := firstFile(form)
	if err != nil {
		return err
	}
	name, err = decodeFileName(cmp.Or(name, part.FileName()))
	if err != nil {
		return err
	}
	if err := store.CheckName(name); err != nil {
		return err
	}
	content, size, err := store.Spool(c.device.user, formPart{part}, maxSize+1)
	if err != nil {
		return err
	}
	defer content.Close() //nolint:errcheck // read only
	if size > maxSize {
		return chat.Refuse(chat.CodeTooLarge, "cannot upload the file: it is larger than the maximum of %d KB", maxKB)
	}
	if err := checkFormEnds(form); err != nil {
		return err
	}
	c.r = c.r.Clone(c.r.Context()) // the server still needs the original body
	c.r.Body, c.r.ContentLength = content, int64(size)
	c.r.Header.Del("Content-Type")
	return c.uploadNamed(name)
}

// firstFile returns the first part of a form, which must be a file.
func firstFile(form *multipart.Reader) (*multipart.Part, error) {
	part, err := nextPart(form)
	switch {
	case err != nil:
		return nil, err
	case part == nil:
		return nil, refuseForm("the form has no file")
	case part.FileName() == "":
		return nil, refuseField(part)
	}
	encoding := strings.ToLower(part.Header.Get("Content-Transfer-Encoding")) // the reader decodes quoted-printable
	if !slices.Contains([]string{"", "binary", "8bit", "7bit"}, encoding) {
		return nil, refuseForm("the file in the form has the Content-Transfer-Encoding %.40q", encoding)
	}
	return part, nil
}

// checkFormEnds refuses a form that has another part.
func checkFormEnds(form *multipart.Reader) error {
	part, err := nextPart(form)
	switch {
	case err != nil || part == nil:
		return err
	case part.FileName() == "":
		return refuseField(part)
	}
	return refuseForm("the form has several files")
}

// nextPart returns nil after the last part of a complete form.
func nextPart(form *multipart.Reader) (*multipart.Part, error) {
	part, err := form.NextPart()
	if err == io.EOF { // not errors.Is, because a form that is cut off gives a wrapped io.EOF
		return nil, nil
	}
	if err != nil {
		return nil, refuseBrokenForm(err)
	}
	if len(part.Header) == 0 {
		return nil, refuseForm("a part of the form has no header, or the form ends before its last boundary")
	}
	return part, nil
}

// formPart reads a part of a form. Its errors are refusals, unlike those of the disk.
type formPart struct{ io.Reader }

func (p formPart) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		return n, refuseBrokenForm(err)
	}
	return n, err
}

func refuseBrokenForm(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return refuseForm("the form ends before its last boundary, or has another boundary than Content-Type names")
	}
	return refuseForm("the form is not valid (%.200v)", err)
}

func refuseField(part *multipart.Part) error {
	return refuseForm("the form has the field %.100q, which is no file because it has no filename", part.FormName())
}

func refuseForm(cause string, args ...any) error {
	const advice = "; nothing was stored. Send a form with one file and no other field, or send the file as the body"
	return chat.Refuse(chat.CodeInvalid, cause+advice, args...)
}
