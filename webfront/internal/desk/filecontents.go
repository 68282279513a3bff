package desk

import (
	"context"
	"errors"
	"slices"

	"parley/internal/front/filesearch"
	"parley/internal/text/excerpt"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/search"
)

// SearchFiles returns the search for the words of a query in the contents of files. It returns nil if there are no
// words, or if this node has no files.
func (d *Desk) SearchFiles(ctx context.Context, q event.Query) (*filesearch.Search, error) {
	if d.Files == nil {
		return nil, nil
	}
	withoutNames := *d
	withoutNames.Names = nil // files mention nobody
	compiled, err := withoutNames.Compile(ctx, q)
	if err != nil || compiled.Size() == 0 {
		return nil, err
	}
	query := filesearch.Query{Typed: q.Text, AsOf: d.State.Offset(),
		Matches: func(text string) bool { return compiled.Finds(text) }}
	if d.Search != nil {
		inIndex := search.MessageQuery{AsOf: query.AsOf}
		inIndex.SetCompliance(compiled)
		candidates, narrowed, err := d.Search.FilesThatMayMatch(ctx, inIndex)
		if err != nil && !errors.Is(err, search.ErrInvalidQuery) { // more words than the index takes
			return nil, err
		}
		if narrowed {
			query.MayMatch = func(id event.FileID) bool { return candidates[id] }
			if query.Matching, err = d.Search.FilesThatMatch(ctx, compiled); err != nil {
				return nil, err
			}
		}
	}
	return filesearch.New(ctx, d.Files, d.Log, query)
}

// FoundBy reports whether the text is an upload with the words of a search, which may be nil.
func (t *OtherText) FoundBy(in *filesearch.Search) bool {
	return slices.ContainsFunc(t.Files, func(file SharedFile) bool { return in.Finds(file.ID) })
}

// AddExcerpts adds excerpts to the hits whose files have the words, and returns these files for the search's record.
func AddExcerpts(ctx context.Context, hits []SearchHit, in *filesearch.Search) (shown []event.FileHit, err error) {
	for i := 0; i < len(hits) && in != nil; i++ {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		hit := &hits[i]
		for _, file := range hit.Files {
			hit.Excerpts = in.AppendExcerpt(hit.Excerpts, file.ID, file.Name)
		}
		shown = AppendFileHits(shown, hit.Excerpts, in)
	}
	return shown, in.Err()
}

// AppendFileHits adds the files of some excerpts to the record of a search, each once.
func AppendFileHits(shown []event.FileHit, excerpts []excerpt.OfFile, in *filesearch.Search) []event.FileHit {
	for _, e := range excerpts {
		file, _ := in.File(e.File)
		if hit := (event.FileHit{Room: file.Room, File: e.File}); !slices.Contains(shown, hit) {
			shown = append(shown, hit)
		}
	}
	return shown
}

// addExcerpts notes who caused an event, if it has shown excerpts of the subject's files.
func (t *tally) addExcerpts(e *event.Envelope, h how) {
	if shown := event.ExcerptsShownBy(e.Event); slices.ContainsFunc(shown, t.mayHaveFile) {
		h.way, h.perhaps = Excerpt, !slices.ContainsFunc(shown, t.hasFile)
		t.add(e.By, e.At, h)
	}
}

func (t *tally) hasFile(hit event.FileHit) bool {
	return t.files[hit.File] || t.wholeRoom() && hit.Room == t.ID
}

func (t *tally) mayHaveFile(hit event.FileHit) bool {
	return t.hasFile(hit) || t.possibleFiles[hit.File]
}

// mayHaveFoundByFile reports whether a search that lists no hits may have found the subject by one of its files.
func (t *tally) mayHaveFoundByFile(ctx context.Context, scope *event.Disclosure, at event.Offset) (bool, error) {
	for id := range t.files {
		if found, err := t.mayHaveFoundFile(ctx, scope, id, at); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// mayHaveFoundFile reports whether the words of a search are in a text that a file had by then. If either is erased,
// they may be.
func (t *tally) mayHaveFoundFile(ctx context.Context, scope *event.Disclosure, id event.FileID, at event.Offset,
) (bool, error) {
	if t.Files == nil {
		return false, nil
	}
	file, exists, err := t.Files.Get(id)
	if err != nil || !hadText(&file, at) {
		return false, err
	}
	if !exists || scope.Words == "" {
		return true, nil
	}
	withoutIndex := *t.Desk
	withoutIndex.Search = nil
	in, err := withoutIndex.SearchFiles(ctx, event.Query{Text: scope.Words, Match: scope.Match})
	if errors.Is(err, chat.ErrInvalid) {
		return true, nil // a recorded list that is too long for one query may have found anything
	}
	if err != nil {
		return false, err
	}
	return in.Finds(id), in.Err()
}

func hadText(file *files.File, at event.Offset) bool {
	return file.Read != 0 && file.Read < at && (file.Removed == 0 || at < file.Removed)
}
