package files

import (
	"cmp"
	"context"
	"encoding/binary"
	"image"
	_ "image/gif" // formats whose size is known
	_ "image/jpeg"
	_ "image/png"
	"io"
	"slices"
	"strings"

	"github.com/gabriel-vasile/mimetype"
	_ "golang.org/x/image/webp"

	"parley/internal/text/filename"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/policy"
	"parley/webfront/files/preview"
)

// Kind is what a content is, whatever the name of the file says.
type Kind struct {
	Type          string // media type, without parameters
	Extension     string // usual for the type, without the dot
	Width, Height uint64 // of a picture as browsers show it, in pixels
}

// Shown are the types of pictures that browsers show and that cannot contain scripts.
var Shown = []string{"image/gif", "image/jpeg", "image/png", "image/webp"}

// KindOf tells what a content is.
func KindOf(r *io.SectionReader) Kind {
	k := Kind{Type: "application/octet-stream"}
	m, err := mimetype.DetectReader(r)
	if err != nil {
		return k
	}
	if text := textWithProgramMark(r, m); text != nil {
		m = text
	}
	k.Type, _, _ = strings.Cut(m.String(), ";")
	k.Extension = strings.TrimPrefix(m.Extension(), ".")
	if !slices.Contains(Shown, k.Type) {
		return k
	}
	if _, err := r.Seek(0, io.SeekStart); err != nil {
		return k
	}
	if c, _, err := image.DecodeConfig(r); err == nil && c.Width > 0 && c.Height > 0 {
		k.Width, k.Height = uint64(c.Width), uint64(c.Height)
	}
	if k.Type == "image/jpeg" && preview.Sideways(io.NewSectionReader(r, 0, r.Size())) {
		k.Width, k.Height = k.Height, k.Width
	}
	return k
}

// textWithProgramMark returns the type of a text that was taken for a program of Windows only because it begins with
// "MZ", and nil for any other content. The header of a program has zero bytes, and says where its signature is.
func textWithProgramMark(r *io.SectionReader, detected *mimetype.MIME) *mimetype.MIME {
	const signatureOffsetAt = 0x3c
	if detected.Extension() != ".exe" {
		return nil
	}
	var field [4]byte
	if _, err := r.ReadAt(field[:], signatureOffsetAt); err == nil {
		_, err := r.ReadAt(field[:], int64(binary.LittleEndian.Uint32(field[:])))
		if err == nil && string(field[:]) == "PE\x00\x00" {
			return nil
		}
	}
	rest := io.NewSectionReader(r, int64(len("MZ")), r.Size())
	m, err := mimetype.DetectReader(io.MultiReader(strings.NewReader("xx"), rest))
	if err != nil || !strings.HasPrefix(m.String(), "text/") {
		return nil
	}
	return m
}

// allowed refuses files of a blocked type, by name or by content.
func (s *Service) allowed(name string, k Kind) error {
	for _, b := range s.cfg.Blocked {
		if filename.HasType(name, b) || filename.HasType("."+k.Extension, b) {
			return chat.Refuse(chat.CodeForbidden, "files of the type %s are not allowed here", b)
		}
	}
	return nil
}

// CheckName refuses the name of a file that is too long, or of a blocked type.
func (s *Service) CheckName(name string) error {
	if len(name) > policy.MaxURL {
		return chat.Refuse(chat.CodeTooLarge, "the name of the file has %d bytes; the maximum is %d", len(name), policy.MaxURL)
	}
	return s.allowed(name, Kind{})
}

// Fit returns a name as it is shown and saved. Messages and addresses may call a file anything, but its type is the one that was
// judged at its upload: the name gets that extension.
func Fit(name, extension string) string {
	switch name = filename.Clean(name); {
	case chat.FileExtension(name) == extension:
		return name
	case extension == "":
		return name + "_"
	}
	return name + "." + extension
}

// Name is Fit for a file of this pool. It also ends a blocked extension that is too unusual for the log to have it.
func (s *Service) Name(name, extension string) string {
	if name = Fit(name, extension); extension == "" && s.allowed(name, Kind{}) != nil {
		return strings.ReplaceAll(name, "：", "_") + "_"
	}
	return name
}

// Links returns the links of a new message. Those that lead to a file of this pool have the name under which it is saved, and an
// address with its extension, whatever the client wrote. It waits for the index only if that lacks a file.
func (s *Service) Links(ctx context.Context, domain string, links []event.Link) []event.Link {
	links = slices.Clone(links)
	for i := range links {
		l := &links[i]
		id, ok := chat.ParseFileURI(l.URI)
		if l.Kind != event.LinkFile || !ok {
			continue
		}
		f, ok, err := s.Get(id)
		if err == nil && !ok && s.cfg.Settled(ctx) == nil {
			f, ok, err = s.Get(id)
		}
		if err != nil || !ok { // then it cannot be downloaded either
			continue
		}
		l.Name = s.Name(cmp.Or(l.Name, l.URI), f.Extension)
		if chat.FileExtension(l.URI) != f.Extension {
			l.URI = chat.FileURI(domain, f.Room, f.ID, f.Extension)
		}
	}
	return links
}
