package search

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/document"
	"github.com/blevesearch/bleve/v2/mapping"
	index_api "github.com/blevesearch/bleve_index_api"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
)

// The index of files has a document with the terms of each file's text, under the id of the file. It is apart from the
// index of messages, so that long texts slow down neither the indexing of messages nor the searches that ignore files.
// It has no texts: what its terms leave open, the caller decides by the text in the log.
const (
	filesName    = "files"
	filesVersion = 1

	// A batch ends as soon as its files have more than batchFileText bytes of text. Bleve needs up to 300 times as
	// much memory as the batch has text.
	batchFileText = 256 << 10
)

func filesKind() kind {
	return kind{
		name: filesName, version: filesVersion, fold: foldFile,
		mapping: func() (mapping.IndexMapping, error) { return newMapping(nil) },
	}
}

func foldFile(b *bleve.Batch, e event.Envelope) (bool, error) {
	switch v := e.Event.(type) {
	case *event.FileRead:
		if v.Text != "" {
			return true, b.IndexAdvanced(fileDocument(v))
		}
	case *event.FilesRemoved:
		for _, removed := range v.Files {
			b.Delete(string(removed.File))
		}
		return true, nil
	}
	return false, nil
}

func fileDocument(read *event.FileRead) *document.Document {
	folded := words.FoldText(read.Text)
	f := &field{terms: index_api.TokenFrequencies{}}
	f.addTerms(folded)
	f.addKeys(read.Text, folded)
	f.addJoinedTerms(folded)
	return document.NewDocument(string(read.File)).AddField(f)
}

// SetFiles lets the query also select a message by the contents of one of its files. hasWords decides whether a file
// has the words of the query. It is asked about few files that lack them, but may be asked about one several times.
func (q *MessageQuery) SetFiles(hasWords func(event.FileID) bool) { q.fileHasWords = hasWords }

// FilesThatMayMatch returns the files whose contents may have the words of a query, up to its AsOf. If narrowed is
// false, any file may have them.
func (s *Search) FilesThatMayMatch(ctx context.Context, q MessageQuery,
) (files map[event.FileID]bool, narrowed bool, err error) {
	which, err := q.selectionFor(false)
	if err != nil {
		return nil, false, err
	}
	return s.filesThatMayMatch(ctx, which, q.AsOf)
}

func (s *Search) filesThatMayMatch(ctx context.Context, which *selection, asOf event.Offset,
) (files map[event.FileID]bool, narrowed bool, err error) {
	if which.compliance != nil && which.compliance.NeedsOriginals() || !reaches(ctx, s.filesRun, asOf) {
		return nil, false, nil
	}
	byWords := selecting(nil, nil)
	byWords.words, byWords.compliance, byWords.hasNoRows = which.words, which.compliance, true
	files, err = s.filesAmong(func(in *segment) *candidates { return byWords.candidates(ctx, in) })
	return files, err == nil, err
}

// FilesThatMatch returns files whose terms alone show that a compliance search finds them, so that nobody has to read
// their texts. Other files may match too.
func (s *Search) FilesThatMatch(ctx context.Context, compiled *compliancequery.Query) (map[event.FileID]bool, error) {
	if compiled.NeedsOriginals() || compiled.Inside() != nil { // a long list would read the terms once for each word
		return nil, nil
	}
	return s.filesAmong(func(in *segment) *candidates {
		c := &candidates{segment: in, docs: in.DocNumbersLive(), exact: true, hasNoRows: true}
		if c.mayMatch(ctx, compiled.AsTyped()); !c.exact {
			c.docs = roaring.New()
		}
		return c
	})
}

// filesAmong returns the files that are candidates in the segments of their index.
func (s *Search) filesAmong(candidatesIn func(*segment) *candidates) (map[event.FileID]bool, error) {
	files := map[event.FileID]bool{}
	err := s.files.read(func(all []*segment) error {
		for _, in := range all {
			c := candidatesIn(in)
			for it := c.docs.Iterator(); c.err == nil && it.HasNext(); {
				var id []byte
				id, c.err = c.DocID(uint64(it.Next()))
				files[event.FileID(id)] = true
			}
			if c.err != nil {
				return c.err
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot search the contents of files: %w", err)
	}
	return files, nil
}

// byFiles selects messages by the contents of their files.
type byFiles struct {
	hasWords func(event.FileID) bool
	mayMatch map[event.FileID]bool
	narrowed bool // only the files in mayMatch can have the words
}

// addFiles lets a selection look at files, if its query asks for that.
func (s *Search) addFiles(ctx context.Context, q *MessageQuery, which *selection) (err error) {
	if q.fileHasWords == nil || which.words.Size() == 0 && which.compliance == nil {
		return nil
	}
	which.files = &byFiles{hasWords: q.fileHasWords}
	which.files.mayMatch, which.files.narrowed, err = s.filesThatMayMatch(ctx, which, q.AsOf)
	return err
}

// narrow keeps the messages that may have a file with the words.
func (b *byFiles) narrow(ctx context.Context, c *candidates) {
	c.keep(tagFile)
	if !b.narrowed {
		return
	}
	c.narrow(ctx, len(b.mayMatch), func(visit func(string) bool) error {
		for file := range b.mayMatch {
			visit(sharedTag(file))
		}
		return nil
	})
}

// selects reports whether a message has a file with the words.
func (b *byFiles) selects(r row) bool {
	for id := range slices.Chunk(r.files, fileIDBytes) {
		if file := event.FileID(id); (!b.narrowed || b.mayMatch[file]) && b.hasWords(file) {
			return true
		}
	}
	return false
}

// fileIDBytes is the length of a GUID, as chat.ParseFileURI accepts it.
const fileIDBytes = 36

func sharedTag(file event.FileID) string { return tagShared + string(file) }

// addFiles adds the files of a message to its terms and to its row, where they precede the texts.
func (f *field) addFiles(links []event.Link) {
	var ids []byte
	for _, link := range links {
		if link.Kind != event.LinkFile {
			continue
		}
		if file, ok := chat.ParseFileURI(link.URI); ok {
			ids, f.terms[sharedTag(file)] = append(ids, file...), present
		}
	}
	if len(ids) > 0 {
		f.row = append(binary.AppendUvarint(append(f.row, sharedFiles), uint64(len(ids))), ids...)
	}
}
