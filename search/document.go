package search

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2/document"
	index_api "github.com/blevesearch/bleve_index_api"
	"github.com/google/uuid"

	"parley/internal/text/asread"
	"parley/internal/text/words"
	"parley/log/event"
)

// The document of a message has one field. Its terms are those of the text, and tags. They have no positions and no
// frequencies, and only narrow a search down. Its stored value, the row, has the folded text, which decides.
const fieldText = "text"

// The first bytes of tags. The terms of texts begin with firstTerm or more.
const (
	tagRoom   = "\x01"
	tagAuthor = "\x02"
	tagFile   = "\x03"
	tagPeriod = "\x04"
	tagBlock  = "\x05"
	tagImport = "\x06" // alone, and with the era of the message
	tagAside  = "\x07" // only auditors find the document
	tagSplit  = "\x08" // invisible characters split a word so often that the document lacks some of its terms
	firstTerm = " "

	tagImportant = "\x09"
	tagKey       = "\x0b" // with a key for the compliance search
	tagShared    = "\x0c" // with the id of a file
)

const (
	periodBits = 46 // a period has 2^46 ns, or 20 hours
	// A block has 2^13 events. Bleve keeps documents in no order, so a search reads and sorts the matches of one block at a time.
	blockBits = 13
	// Imported messages are in no order of time, so a search reads and sorts those of one era at a time: 2^48 ns, or 3 days.
	eraBits = 48
	idBytes = 6
)

func roomTag(r event.RoomID) string      { return string(appendRoom([]byte(tagRoom), r)) }
func authorTag(p event.Principal) string { return tagAuthor + string(p) }
func blockTag(o event.Offset) string     { return tagBlock + documentID(o>>blockBits) }
func periodTag(t event.Time) string {
	return string(binary.BigEndian.AppendUint32([]byte(tagPeriod), uint32((uint64(t)^1<<63)>>periodBits)))
}

func eraTag(t event.Time) string {
	return string(binary.BigEndian.AppendUint16([]byte(tagImport), uint16(t>>eraBits)))
}

// eraOf is the inverse of eraTag: it returns the first moment of the era.
func eraOf(tag string) event.Time {
	return event.Time(int16(offsetOf(tag[len(tagImport):]))) << eraBits
}

// documentID returns ids that sort like offsets.
func documentID(o event.Offset) string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], uint64(o))
	return string(b[8-idBytes:])
}

// asideID is the id of the document for auditors, which a message has if users find less of it or nothing.
func asideID(o event.Offset) string { return documentID(o) + "a" }

// offsetOf is the inverse of documentID and asideID.
func offsetOf[T string | []byte](id T) (o event.Offset) {
	for i := range min(len(id), idBytes) {
		o = o<<8 | event.Offset(id[i])
	}
	return o
}

// appendRoom appends the id of a room. A GUID takes 17 bytes instead of 37.
func appendRoom(b []byte, r event.RoomID) []byte {
	if id, err := uuid.Parse(string(r)); err == nil && id.String() == string(r) {
		return append(append(b, 0), id[:]...)
	}
	return append(binary.AppendUvarint(b, uint64(len(r))+1), r...)
}

// row is what the index stores of a message. The slices belong to the reader.
type row struct {
	id         uint64
	at         event.Time
	room, text []byte // as appendRoom and appendPacked write them
	original   []byte // see appendOriginal; usually empty
	files      []byte // the ids of its files, one after the other
}

func parseRow(b []byte) (r row, err error) {
	id, n := binary.Uvarint(b)
	if n > 0 && len(b) > n+8 {
		r.id, r.at, b = id, event.Time(binary.BigEndian.Uint64(b[n:])), b[n+8:]
		size, n := binary.Uvarint(b)
		if size == 0 {
			size = uint64(len(uuid.Nil)) + 1
		}
		if n > 0 && size <= uint64(len(b)-n) {
			r.room, r.text = b[:n+int(size)-1], b[n+int(size)-1:]
			r.files, r.text = cutPart(r.text, sharedFiles)
			if r.original, r.text = cutPart(r.text, originalText); len(r.text) > 0 {
				return r, nil
			}
		}
	}
	return r, fmt.Errorf("the search index has a message without a room, an id or a text: %w", event.ErrCorrupt)
}

func (r *row) roomID() event.RoomID {
	size, n := binary.Uvarint(r.room)
	if size == 0 {
		return event.RoomID(uuid.UUID(r.room[n:]).String())
	}
	return event.RoomID(r.room[n:])
}

// present is the frequency of every term: none, which takes the least space.
var present = &index_api.TokenFreq{}

// textsOf returns the folded text in which users search, and that for auditors. The second also has the links and the words of the RTF
// form, if these say more.
func textsOf(m *event.ChatMessage) (users, auditors string) {
	const ofUsers = asread.Title | asread.Body | asread.FileName
	message := asread.Of(m)
	own, shown := message.Texts(ofUsers), message.Texts(asread.Shown)
	others := message.Texts(asread.Written &^ ofUsers)
	users = words.FoldText(strings.TrimPrefix(strings.Join(own, "\n"), "\n"), shown...)
	spaced := func(text string) string { return " " + strings.Join(strings.Fields(text), " ") + " " }
	for _, other := range others {
		if other != "" && !strings.Contains(spaced(users), spaced(words.FoldText(other))) {
			return users, words.FoldText(strings.Join(append(own, others...), "\n"), shown...)
		}
	}
	return users, users
}

// filterTags returns the tags by which filters select a message. The first is that of its room.
func filterTags(room event.RoomID, m *event.ChatMessage) []string {
	tags := []string{roomTag(room), authorTag(m.By)}
	if slices.ContainsFunc(m.Links, func(l event.Link) bool { return l.Kind == event.LinkFile }) {
		tags = append(tags, tagFile)
	}
	if m.Alert {
		tags = append(tags, tagImportant)
	}
	return tags
}

// messageDocument does without Bleve's mapping and analyzers, which cost more than the indexing itself.
// audited says that the text is that for auditors.
func messageDocument(e *event.Envelope, m *event.ChatMessage, text string, aside, audited bool) *document.Document {
	f := &field{terms: make(index_api.TokenFrequencies, min(len(text)/5, 100)+4), row: make([]byte, 0, len(text)+32)}
	f.row = binary.BigEndian.AppendUint64(binary.AppendUvarint(f.row, m.ID), uint64(m.At))
	f.row = appendRoom(f.row, e.Room)
	f.addFiles(m.Links)
	f.addTerms(text)
	if audited {
		f.addForCompliance(m, text)
	}
	f.row = appendPacked(f.row, text)
	f.addJoinedTerms(text)
	for _, t := range append(filterTags(e.Room, m), periodTag(m.At), blockTag(e.Offset)) {
		f.terms[t] = present
	}
	if e.Kind() == event.KindMessageImported {
		f.terms[tagImport], f.terms[eraTag(m.At)] = present, present
	}
	if aside {
		f.terms[tagAside] = present
		return document.NewDocument(asideID(e.Offset)).AddField(f)
	}
	return document.NewDocument(documentID(e.Offset)).AddField(f)
}

// field is a document.Field that is analyzed already.
type field struct {
	terms index_api.TokenFrequencies
	row   []byte
}

func (f *field) addTerms(folded string) {
	for t := range words.Terms(folded) {
		f.terms[t] = present
	}
}

func (f *field) addJoinedTerms(folded string) {
	joined, complete := words.JoinedTerms(folded)
	if !complete {
		joined = []string{tagSplit}
	}
	for _, t := range joined {
		f.terms[t] = present
	}
}

func (f *field) Name() string                                         { return fieldText }
func (f *field) ArrayPositions() []uint64                             { return nil }
func (f *field) Analyze()                                             {}
func (f *field) Value() []byte                                        { return f.row }
func (f *field) NumPlainTextBytes() uint64                            { return uint64(len(f.row)) }
func (f *field) Size() int                                            { return len(f.row) }
func (f *field) EncodedFieldType() byte                               { return 't' }
func (f *field) AnalyzedLength() int                                  { return len(f.terms) }
func (f *field) AnalyzedTokenFrequencies() index_api.TokenFrequencies { return f.terms }
func (f *field) Options() index_api.FieldIndexingOptions {
	return index_api.IndexField | index_api.StoreField | index_api.SkipFreqNorm
}
