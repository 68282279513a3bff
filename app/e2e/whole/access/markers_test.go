package access

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

// What contains the markers of a scenario. The room's first message is corrected by its third.
const (
	aMessage          = "message"
	aCorrection       = "correction"
	aFile             = "file"
	aPicture          = "picture"
	anArchivedMessage = "archived" // in the room of fixture.archive

	// anyMessage stands for any marker. The old messages do not mention a new owner of the user's address.
	anyMessage = "any message"
)

// fileBeginning precedes the marker in aFile.
const fileBeginning = "the file has "

// A marker is a word that is in exactly one message, file or topic.
type marker struct {
	word string
	room string

	stored chan struct{} // closed when the fields below are set; another scenario can find the word earlier
	offset uint64
	id     uint64 // of the message
	file   string
}

var markerWord = regexp.MustCompile(`mark-[a-z0-9]+-[a-z]+-end`)

// newMarker returns a marker of the scenario's room. The caller closes stored.
func (s *scenario) newMarker(name string) *marker {
	m := &marker{word: "mark-" + s.name + "-" + name + "-end", room: s.room, stored: make(chan struct{})}
	s.markers.Store(m.word, m)
	return m
}

// newPlainMarker is newMarker for a test that needs neither offset nor id.
func (s *scenario) newPlainMarker(name string) *marker {
	m := s.newMarker(name)
	close(m.stored)
	return m
}

// markersIn returns the markers of all scenarios that are in a text.
func (f *fixture) markersIn(text string) (found []*marker) {
	for _, word := range markerWord.FindAllString(text, -1) {
		value, known := f.markers.Load(word)
		m, _ := value.(*marker)
		if known && !slices.Contains(found, m) {
			<-m.stored
			found = append(found, m)
		}
	}
	return found
}

// post lets the writer post a marker.
func (s *scenario) post(name string) *marker { return s.write(name, "POST /rooms/{room}/posts", "") }

// postFiles is post with the results of upload.
func (s *scenario) postFiles(name string, files ...string) *marker {
	return s.write(name, "POST /rooms/{room}/posts", `,"files":[`+strings.Join(files, ",")+`]`)
}

// correct lets the writer replace the text of a message by a marker.
func (s *scenario) correct(name string, message uint64) *marker {
	return s.write(name, fmt.Sprint("PUT /rooms/{room}/posts/", message), "")
}

// write sends a text with a new marker and a mention of the user, and waits until all nodes have it.
func (s *scenario) write(name, route, moreFields string) *marker {
	s.t.Helper()
	m := s.newMarker(name)
	defer close(m.stored)
	reply := s.asWriter(fmt.Sprintf(`%s {"key":%q,"text":"news for @{user}: %s"%s}`, route, name, m.word, moreFields))
	committed := pooltest.Decode[struct{ ID, Offset uint64 }](s.t, reply)
	m.id, m.offset = committed.ID, committed.Offset
	s.pool.Settle()
	return m
}

// upload stores a file that ends with a marker, and returns it as an element of a post's field "files". The file's id
// becomes the value of the placeholder with the marker's name.
func (s *scenario) upload(name, fileName, beginning string) string {
	s.t.Helper()
	m := s.newMarker(name)
	defer close(m.stored)
	from, content := s.pool.Head()+1, beginning+m.word
	reply := s.writer.Must("POST /rooms/%s/files/%s?name=%s&size=%d %s", s.room, name, fileName, len(content), content)
	m.file = s.uploadedFile(reply)
	uploads := s.recordsSoFar(from, "kind=file_uploaded")
	i := slices.IndexFunc(uploads, func(r record) bool { return r.File == m.file })
	if i < 0 {
		s.t.Fatalf("the audit log lacks the upload of %s", m.word)
	}
	m.offset = uploads[i].Offset
	s.planted[name] = m
	s.set(name, m.file)
	return fmt.Sprintf(`{"id":%q,"name":%q}`, m.file, fileName)
}

// uploadedFile returns the id in the answer to an upload.
func (s *scenario) uploadedFile(reply pooltest.Reply) string {
	s.t.Helper()
	return pooltest.Decode[struct{ File struct{ ID string } }](s.t, reply).File.ID
}

const zipSignature = "PK\x03\x04"

var base64Field = regexp.MustCompile(`"(?:data|text|content)":"([A-Za-z0-9+/=]+)"`)

// unpack makes the markers in an answer of the admin API visible. It returns the files of a zip archive, or the answer
// with the decoded values of its base64 fields.
func (s *scenario) unpack(answer string) string {
	s.t.Helper()
	if strings.HasPrefix(answer, zipSignature) {
		return pooltest.ZipContents(s.t, answer, "")
	}
	var plain []byte
	for line := range strings.Lines(answer) {
		// The chunks of a backup are too large for a regular expression.
		if chunk, err := adminapi.PieceOf([]byte(strings.TrimSpace(line))); err == nil && len(chunk) > 0 {
			plain = append(plain, chunk...)
			continue
		}
		plain = append(plain, line...)
		for _, field := range base64Field.FindAllStringSubmatch(line, -1) {
			plain, _ = base64.StdEncoding.AppendDecode(plain, []byte(field[1])) // a short text only looks like base64
		}
	}
	return string(plain)
}
