package contents

import (
	"archive/zip"
	"bufio"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"mime"
	"mime/multipart"
	"net/mail"
	"net/textproto"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

const rsmfBoundary = "parley-rsmf"

// malformedError says that a file could be read, but is not what its format requires.
type malformedError struct{ error }

// rsmfContent is what a file of the format RSMF says.
type rsmfContent struct {
	items     []item // the manifest, the header, the attachments, and the lines of the text
	ownEvents int    // in the manifest, without joins, leaves, and those that are there only as parents
}

// readRSMF reads a file. Its text and its manifest have at most limit bytes. Attachments are only hashed.
func readRSMF(dir fs.FS, name string, limit int64) (content rsmfContent, err error) {
	archive := &attachedZip{dir: dir, name: name, limit: limit}
	defer archive.close()
	err = content.read(archive)
	if unread := new(fs.PathError); err != nil && !errors.As(err, &unread) {
		err = &malformedError{err}
	}
	return content, err
}

func (c *rsmfContent) read(attached *attachedZip) error {
	if err := attached.measure(); err != nil {
		return err
	}
	header, err := readRSMFHeader(attached.header)
	if err != nil {
		return err
	}
	archive, err := zip.NewReader(attached, attached.size)
	if err != nil {
		return fmt.Errorf("rsmf.zip: %w", err)
	}
	if len(archive.File) == 0 || archive.File[0].Name != "rsmf_manifest.json" {
		return errors.New("rsmf.zip does not begin with rsmf_manifest.json")
	}
	if err := c.readManifest(archive.File[0], attached.limit); err != nil {
		return fmt.Errorf("rsmf_manifest.json: %w", err)
	}
	c.items = sorted(append(c.items, header))
	for _, f := range archive.File[1:] {
		in, err := f.Open()
		if err != nil {
			return fmt.Errorf("%q in rsmf.zip: %w", f.Name, err)
		}
		hash := sha256.New()
		size, err := io.Copy(hash, in)
		if err := errors.Join(err, in.Close()); err != nil {
			return fmt.Errorf("%q in rsmf.zip: %w", f.Name, err)
		}
		c.items = append(c.items, attachmentItem(f.Name, hash.Sum(nil), uint64(size)))
	}
	for line := range strings.Lines(string(attached.text)) {
		text := field{"text", strings.TrimSuffix(line, "\r\n"), plain}
		c.items = append(c.items, item{name: "line", fields: []field{text}})
	}
	return nil
}

func readAtMost(r io.Reader, limit int64) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, limit+1))
	if int64(len(b)) > limit {
		return nil, errors.New("is far longer than the events of its day")
	}
	return b, err
}

// manifestPath splits the path of a value in a list of the manifest into the list, the index and the rest.
var manifestPath = regexp.MustCompile(`^(participant|conversation|event)s\[(\d+)]\.(.*)$`)

// readManifest adds an item for the manifest, and one for each participant, conversation and event.
func (c *rsmfContent) readManifest(f *zip.File, limit int64) error {
	in, err := f.Open()
	if err != nil {
		return err
	}
	b, err := readAtMost(in, limit)
	if err := errors.Join(err, in.Close()); err != nil {
		return err
	}
	var all item
	if err := all.read("", b); err != nil {
		return err
	}
	top, lists, last := item{name: "manifest"}, map[string][]item{}, ""
	for _, f := range all.fields {
		path := manifestPath.FindStringSubmatch(f.name)
		if path == nil {
			top.fields = append(top.fields, f)
			continue
		}
		kind := path[1]
		if kind+path[2] != last {
			last, lists[kind] = kind+path[2], append(lists[kind], item{name: kind})
		}
		lists[kind][len(lists[kind])-1].put(path[3], f.value, f.form)
	}
	for k := range lists["participant"] {
		lists["participant"][k].name += " " + oneLine(lists["participant"][k].get("id"))
	}
	for _, e := range lists["event"] {
		if e.get("custom[0].name") != "Context" && e.get("type") != "join" && e.get("type") != "leave" {
			c.ownEvents++
		}
	}
	c.items = slices.Concat([]item{top}, lists["participant"], lists["conversation"], lists["event"])
	return nil
}

func readRSMFHeader(header mail.Header) (item, error) {
	out := item{name: "header"}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		value := header.Get(name)
		if len(header[name]) > 1 {
			return out, fmt.Errorf("it has the header %s twice", name)
		}
		if name != "From" && name != "To" {
			text, err := new(mime.WordDecoder).DecodeHeader(value)
			if err != nil {
				return out, fmt.Errorf("header %s: %w", name, err)
			}
			out.add(name, text)
			continue
		}
		list, err := mail.ParseAddressList(value)
		if err != nil {
			return out, fmt.Errorf("header %s: %w", name, err)
		}
		if strings.ContainsAny(quoted.ReplaceAllString(value, ""), "(:") {
			return out, fmt.Errorf("header %s has a comment or a group, which only some programs show", name)
		}
		for _, a := range list {
			out.add(name, a.Name+" <"+a.Address+">")
		}
	}
	return out, nil
}

// attachedZip reads the zip file in a mail without keeping it. It keeps the end, where the directory is. For an
// earlier place than the last one that was read, it decodes the mail again.
type attachedZip struct {
	dir   fs.FS
	name  string
	limit int64

	header mail.Header
	text   []byte
	size   int64
	tail   []byte

	file     fs.File
	parts    *multipart.Reader
	content  io.Reader
	position int64
}

// The headers of the two parts of a mail.
var (
	rsmfTextHeader = textproto.MIMEHeader{"Content-Type": {"text/plain; charset=utf-8"},
		"Content-Transfer-Encoding": {"base64"}}
	rsmfZipHeader = textproto.MIMEHeader{"Content-Type": {`application/zip; name="rsmf.zip"`},
		"Content-Disposition": {`attachment; filename="rsmf.zip"`}, "Content-Transfer-Encoding": {"base64"}}
)

func (z *attachedZip) close() {
	if z.file != nil {
		z.file.Close()
	}
	z.file = nil
}

// rewind reads the mail up to the start of the zip file.
func (z *attachedZip) rewind() (err error) {
	z.close()
	if z.file, err = z.dir.Open(z.name); err != nil {
		return err
	}
	message, err := mail.ReadMessage(bufio.NewReaderSize(z.file, 64<<10))
	if err != nil {
		return err
	}
	z.header, z.parts, z.position = message.Header, multipart.NewReader(message.Body, rsmfBoundary), 0
	text, err := z.nextPart(rsmfTextHeader)
	if err == nil {
		z.text, err = readAtMost(text, z.limit)
	}
	if err != nil {
		return fmt.Errorf("the text: %w", err)
	}
	if z.content, err = z.nextPart(rsmfZipHeader); err != nil {
		return fmt.Errorf("rsmf.zip: %w", err)
	}
	return nil
}

func (z *attachedZip) nextPart(want textproto.MIMEHeader) (io.Reader, error) {
	part, err := z.parts.NextRawPart()
	if err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(part.Header, want) {
		return nil, fmt.Errorf("its part has the header %q", part.Header)
	}
	return base64.NewDecoder(base64.StdEncoding, part), nil
}

// measure reads the whole mail once.
func (z *attachedZip) measure() error {
	if err := z.rewind(); err != nil {
		return err
	}
	size, err := io.Copy(tailKeeper{&z.tail}, z.content)
	if err != nil {
		return fmt.Errorf("rsmf.zip: %w", err)
	}
	z.size, z.position = size, size
	if _, err := z.parts.NextRawPart(); err != io.EOF {
		return errors.New("the mail does not end after rsmf.zip")
	}
	return nil
}

// tailKeeper keeps the last megabyte or two of what is written to it.
type tailKeeper struct{ tail *[]byte }

// Write implements io.Writer.
func (k tailKeeper) Write(p []byte) (int, error) {
	const least = 1 << 20
	*k.tail = append(*k.tail, p...)
	if len(*k.tail) > 2*least {
		*k.tail = slices.Delete(*k.tail, 0, len(*k.tail)-least)
	}
	return len(p), nil
}

// ReadAt implements io.ReaderAt for one goroutine.
func (z *attachedZip) ReadAt(p []byte, offset int64) (int, error) {
	if offset >= z.size {
		return 0, io.EOF
	}
	if inTail := offset - (z.size - int64(len(z.tail))); inTail >= 0 {
		n := copy(p, z.tail[inTail:])
		if n < len(p) {
			return n, io.EOF
		}
		return n, nil
	}
	if offset < z.position {
		if err := z.rewind(); err != nil {
			return 0, err
		}
	}
	if _, err := io.CopyN(io.Discard, z.content, offset-z.position); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(z.content, p)
	z.position = offset + int64(n)
	return n, err
}
