package eml

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"regexp"
	"slices"
	"strings"

	"parley/compliance"
)

// Fixed pieces of a message. No line in base64 can be taken for the boundary.
const (
	mimeVersion    = "MIME-Version: 1.0\r\n"
	textStart      = "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n"
	boundary       = "--=_parley\r\n"
	multipartStart = mimeVersion + "Content-Type: multipart/mixed; boundary=\"=_parley\"\r\n\r\n" + boundary
	multipartEnd   = "--=_parley--\r\n"
)

// A line in base64 has at most 76 characters (RFC 2045 section 6.8).
const (
	lineOfText  = 76
	bytesInLine = lineOfText / 4 * 3
)

// message is a mail as it is written or sent, with CRLF line ends. The contents of its files are read only then.
type message struct {
	name  string // of the file
	data  []byte // the header and the text
	files []attachment
	role  role
}

func newMessage(name, header string, text []byte, files []attachment) message {
	start := mimeVersion
	if len(files) > 0 {
		start = multipartStart
	}
	data := make([]byte, 0, len(header)+len(start)+len(textStart)+int(encodedSize(uint64(len(text)))))
	data = append(append(append(data, header...), start...), textStart...)
	return message{name: name, data: appendEncoded(data, text), files: files}
}

func (m *message) size() uint64 {
	size := uint64(len(m.data))
	for _, f := range m.files {
		size += f.size()
	}
	if len(m.files) > 0 {
		size += uint64(len(multipartEnd))
	}
	return size
}

func (m *message) write(ctx context.Context, w io.Writer) error {
	if _, err := w.Write(m.data); err != nil || len(m.files) == 0 {
		return err
	}
	lines := &lineEncoder{to: w}
	for _, f := range m.files {
		if _, err := io.WriteString(w, f.header); err != nil {
			return err
		}
		if err := f.WriteContent(ctx, lines); err != nil {
			return err
		}
		if err := lines.flush(len(lines.pending)); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, multipartEnd)
	return err
}

// attachment is a part of a message with a shared file.
type attachment struct {
	*compliance.Attachment
	header string // from the boundary to the empty line
}

func newAttachment(a *compliance.Attachment) attachment {
	stored := a.Upload.File.Name(a.Upload.Extension)
	name := strings.NewReplacer("/", "_", `\`, "_").Replace(oneLine(clean(a.Link.Name)))
	if strings.Trim(name, " .") == "" {
		name = stored
	}
	return attachment{a, boundary + "Content-Type: " + mediaType(a.Upload.Type) +
		"\r\nContent-Transfer-Encoding: base64\r\nContent-Disposition: attachment" + fileName(name) +
		"\r\nX-Parley-File: " + string(a.Upload.File) + "\r\n\r\n"}
}

func (a attachment) size() uint64 { return uint64(len(a.header)) + encodedSize(a.Upload.Size) }

// mediaType returns a type without its parameters. Mail programs would take composite types apart.
func mediaType(detected string) string {
	plain, _, err := mime.ParseMediaType(detected)
	kind, _, complete := strings.Cut(plain, "/")
	if err != nil || !complete || kind == "message" || kind == "multipart" {
		return "application/octet-stream"
	}
	return plain
}

var plainName = regexp.MustCompile(`^[\w .()-]{1,60}$`)

// fileName returns the parameter filename. Unusual and long names are encoded in short lines (RFC 2231).
func fileName(name string) string {
	if plainName.MatchString(name) {
		return ";\r\n filename=\"" + name + `"`
	}
	var b strings.Builder
	for i, piece := range slices.Collect(slices.Chunk([]rune(name), 16)) {
		fmt.Fprintf(&b, ";\r\n filename*%d*=", i)
		if i == 0 {
			b.WriteString("utf-8''")
		}
		for _, c := range []byte(string(piece)) {
			if c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c == '.' {
				b.WriteByte(c)
			} else {
				fmt.Fprintf(&b, "%%%02X", c)
			}
		}
	}
	return b.String()
}

// encodedSize returns how many bytes appendEncoded makes of n.
func encodedSize(n uint64) uint64 { return (n+2)/3*4 + (n+bytesInLine-1)/bytesInLine*2 }

// appendEncoded appends data as lines of base64.
func appendEncoded(b, data []byte) []byte {
	for line := range slices.Chunk(data, bytesInLine) {
		b = append(base64.StdEncoding.AppendEncode(b, line), "\r\n"...)
	}
	return b
}

// lineEncoder is appendEncoded for a stream.
type lineEncoder struct {
	to               io.Writer
	pending, encoded []byte
}

// Write implements io.Writer. It keeps back what does not fill a line.
func (e *lineEncoder) Write(p []byte) (int, error) {
	e.pending = append(e.pending, p...)
	return len(p), e.flush(len(e.pending) / bytesInLine * bytesInLine)
}

// flush writes the first n pending bytes.
func (e *lineEncoder) flush(n int) error {
	e.encoded = appendEncoded(e.encoded[:0], e.pending[:n])
	e.pending = append(e.pending[:0], e.pending[n:]...)
	_, err := e.to.Write(e.encoded)
	return err
}
