// Package filesearch decides for one search which files have its words. It reads their texts from the log, one at a
// time. The search index says which files are worth reading. A removed file is not found, whatever the index says.
package filesearch

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/compliancequery"
	"parley/internal/text/excerpt"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// Files is the list of a pool's files.
type Files interface {
	// Known waits until the list has all events of this node.
	Known(ctx context.Context, id event.FileID) (exists, removed bool, err error)
	Get(id event.FileID) (files.File, bool, error)
}

// Log has the texts of files.
type Log interface {
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
}

// Query says what a Search looks for.
type Query struct {
	Typed   string                 // the words, for excerpts
	Matches func(text string) bool // decides for the text of a file
	AsOf    event.Offset           // later texts are unknown
	Allowed func(*files.File) bool // nil: the searcher may have all files
	// MayMatch spares the reading of texts that an index has ruled out. It may be nil.
	MayMatch func(event.FileID) bool
	// Matching spares the reading of texts that an index knows to match.
	Matching map[event.FileID]bool
}

// Search is one search. Only one goroutine may use it at a time. After a failure it finds nothing more, so check Err
// before its results count. A nil Search finds nothing.
type Search struct {
	files Files
	log   Log
	query Query

	found    map[event.FileID]bool
	excerpts map[event.FileID]string
	anyWord  func(string) bool
	err      error
}

// New begins a search.
func New(ctx context.Context, list Files, log Log, q Query) (*Search, error) {
	if _, _, err := list.Known(ctx, ""); err != nil {
		return nil, err
	}
	return &Search{files: list, log: log, query: q, anyWord: anyWordOf(q.Typed),
		found: map[event.FileID]bool{}, excerpts: map[event.FileID]string{}}, nil
}

// anyWordOf returns a matcher for the excerpt of a text in which the words of a search are far apart.
func anyWordOf(typed string) func(string) bool {
	wanted := words.WantedTerms(typed)
	for i, term := range wanted {
		if strings.Contains(term, " ") {
			wanted[i] = `"` + term + `"`
		}
	}
	if len(wanted) > 0 {
		typed = strings.Join(wanted, " ")
	}
	query, err := compliancequery.CompileAsWords(event.Query{Text: typed, Match: event.MatchOr}, nil)
	return func(text string) bool { return err == nil && query.Finds(text) }
}

// Err returns the first failure.
func (s *Search) Err() error {
	if s == nil || s.err == nil {
		return nil
	}
	return fmt.Errorf("cannot search the contents of files: %w", s.err)
}

// File returns a file that exists, and that the searcher may have.
func (s *Search) File(id event.FileID) (f files.File, ok bool) {
	if s.err != nil {
		return f, false
	}
	f, ok, s.err = s.files.Get(id)
	if f.Read == 0 || f.Read > s.query.AsOf {
		f.Read, f.Outcome = 0, event.FileWaiting
	}
	return f, ok && s.err == nil && (s.query.Allowed == nil || s.query.Allowed(&f))
}

// Text returns the text of a file, or "" if the searcher finds none.
func (s *Search) Text(id event.FileID) string {
	f, ok := s.File(id)
	if !ok || f.Read == 0 {
		return ""
	}
	var run []event.Envelope
	if run, s.err = s.log.Read(f.Read, 1); s.err != nil {
		return ""
	}
	if len(run) > 0 {
		if read, ok := run[0].Event.(*event.FileRead); ok && read.File == id {
			return read.Text
		}
	}
	s.err = fmt.Errorf("event %d is not the reading of file %s", f.Read, id)
	return ""
}

// Finds reports whether a file has the words.
func (s *Search) Finds(id event.FileID) bool {
	if s == nil || id == "" || s.query.MayMatch != nil && !s.query.MayMatch(id) {
		return false
	}
	found, known := s.found[id]
	if !known {
		found = s.matches(id)
		s.found[id] = found
	}
	return found
}

func (s *Search) matches(id event.FileID) bool {
	if s.query.Matching[id] {
		f, ok := s.File(id)
		return ok && f.Read != 0
	}
	text := s.Text(id)
	return text != "" && s.query.Matches(text)
}

// FindsAny reports whether one of the files of a message has the words.
func (s *Search) FindsAny(links []event.Link) bool {
	return s != nil && slices.ContainsFunc(links, func(link event.Link) bool { return s.Finds(FileOf(link)) })
}

// FileOf returns the file to which a link leads, or "" if it leads to none of this pool.
func FileOf(link event.Link) event.FileID {
	if id, ok := chat.ParseFileURI(link.URI); ok && link.Kind == event.LinkFile {
		return id
	}
	return ""
}

// AppendExcerpt appends the excerpt of a file, if the file has the words.
func (s *Search) AppendExcerpt(list []excerpt.OfFile, id event.FileID, name string) []excerpt.OfFile {
	if !s.Finds(id) || slices.ContainsFunc(list, func(e excerpt.OfFile) bool { return e.File == id }) {
		return list
	}
	if _, known := s.excerpts[id]; !known {
		s.excerpts[id] = excerpt.Of(s.Text(id), s.query.Matches, s.anyWord)
	}
	return append(list, excerpt.OfFile{File: id, Name: name, Text: s.excerpts[id]})
}

// Excerpts returns the excerpts of those files of a message that have the words. A message can have a hundred
// long files, so once ctx has ended, only those count that are known to have the words.
func (s *Search) Excerpts(ctx context.Context, links []event.Link) (list []excerpt.OfFile) {
	for _, link := range links {
		if id := FileOf(link); s != nil && (ctx.Err() == nil || s.found[id]) {
			list = s.AppendExcerpt(list, id, link.Name)
		}
	}
	return list
}
