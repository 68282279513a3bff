package contents

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/mail"
	"slices"
	"strings"
)

// readAddressedMail reads a message: its header as one item, each line of its text, and an item with the hash of each
// attachment. It keeps no attachment in memory.
func readAddressedMail(r io.Reader) ([]item, error) {
	m, err := mail.ReadMessage(r)
	if err != nil {
		return nil, err
	}
	text, parts := m.Body, (*mailParts)(nil)
	if slices.Equal(m.Header["Content-Type"], []string{mixedType}) && m.Header["Content-Transfer-Encoding"] == nil {
		if parts, err = openParts(m.Body); err != nil {
			return nil, err
		}
		first, err := parts.NextRawPart()
		if err != nil {
			return nil, fmt.Errorf("text: %w", err)
		}
		if len(first.Header) != 2 {
			return nil, errors.New("its text has other header fields than its type and encoding")
		}
		for _, name := range []string{"Content-Type", "Content-Transfer-Encoding"} {
			m.Header[name] = first.Header[name]
		}
		text = first
	}
	head, err := readHeader(m.Header)
	if err != nil {
		return nil, err
	}
	out, err := readText(text)
	out = slices.Insert(out, 0, head)
	for err == nil && parts != nil {
		var next item
		next, err = readAttachment(parts)
		if err == io.EOF { //nolint:errorlint // package multipart wraps io.EOF for a mail that is cut off
			return out, parts.end()
		}
		out = append(out, next)
	}
	return out, err
}

// mailParts reads the parts of a message, which must have nothing before and after them.
type mailParts struct {
	*multipart.Reader
	body *tailReader
}

func openParts(body io.Reader) (*mailParts, error) {
	const start = "--" + boundary + "\r\n"
	first := make([]byte, len(start))
	if _, err := io.ReadFull(body, first); err != nil || string(first) != start {
		return nil, errors.New("it has text before its first part, which some programs show and others do not")
	}
	all := &tailReader{Reader: io.MultiReader(strings.NewReader(start), body)}
	return &mailParts{multipart.NewReader(all, boundary), all}, nil
}

// end checks that the first closing boundary is the end of the message.
func (p *mailParts) end() error {
	if _, err := io.Copy(io.Discard, p.body); err != nil {
		return err
	}
	if p.body.closings != 1 || !strings.HasSuffix(p.body.tail, closing+"\r\n") {
		return errors.New("it has text after its last part, which some programs show and others do not")
	}
	return nil
}

// closing is the boundary after the last part.
const closing = "--" + boundary + "--"

// tailReader remembers the end of what was read, and counts the closing boundaries in it.
type tailReader struct {
	io.Reader
	tail     string
	closings int
}

// Read implements io.Reader.
func (t *tailReader) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p)
	seen := t.tail + string(p[:n])
	t.closings += strings.Count(seen, closing) - strings.Count(t.tail, closing)
	t.tail = seen[max(0, len(seen)-2*len(closing)):]
	return n, err
}

func readHeader(header mail.Header) (head item, err error) {
	head.name = "header"
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if len(header[name]) != 1 {
			return head, fmt.Errorf("it has the header %s %d times", name, len(header[name]))
		}
		value := header[name][0]
		switch {
		case name == "Subject":
			if value, err = new(mime.WordDecoder).DecodeHeader(value); err != nil {
				return head, fmt.Errorf("subject: %w", err)
			}
		case (name == "From" || name == "To" || name == "Cc") && value != "undisclosed-recipients:;":
			list, err := mail.ParseAddressList(value)
			if err != nil {
				return head, fmt.Errorf("%s: %w", name, err)
			}
			if strings.ContainsAny(quoted.ReplaceAllString(value, ""), "(:") {
				return head, fmt.Errorf("%s has a comment or a group, which some programs show and others do not", name)
			}
			for _, a := range list {
				head.mailbox(name, a.Name, a.Address)
			}
			continue
		}
		head.add(name, value)
	}
	return head, nil
}

func readAttachment(parts *mailParts) (item, error) {
	part, err := parts.NextRawPart()
	if err != nil {
		return item{}, err
	}
	fields := 0
	for _, values := range part.Header {
		fields += len(values)
	}
	disposition, parameters, err := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
	if err != nil || disposition != "attachment" || len(parameters) != 1 || fields != 4 ||
		part.Header.Get("Content-Transfer-Encoding") != "base64" {
		return item{}, errors.New("it has a part with other header fields than those of an attachment")
	}
	hash := sha256.New()
	size, err := io.Copy(hash, base64.NewDecoder(base64.StdEncoding, part))
	if err != nil {
		return item{}, fmt.Errorf("attachment %s: %w", short(parameters["filename"]), err)
	}
	id, media := part.Header.Get("X-Parley-File"), part.Header.Get("Content-Type")
	return mailAttachment(id, parameters["filename"], media, size, hash.Sum(nil)), nil
}
