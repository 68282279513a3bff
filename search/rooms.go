package search

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/mapping"
	bsearch "github.com/blevesearch/bleve/v2/search"
	"github.com/blevesearch/bleve/v2/search/query"
	"github.com/blevesearch/bleve/v2/search/searcher"
	index_api "github.com/blevesearch/bleve_index_api"

	"parley/internal/text/words"
	"parley/log/event"
)

const (
	roomsName    = "rooms"
	roomsVersion = 5

	fieldName        = "name"
	fieldKey         = "key" // the whole name, folded, for sorting and for parts of words
	fieldDescription = "description"
)

func roomsKind() kind {
	return kind{
		name: roomsName, version: roomsVersion,
		mapping: func() (mapping.IndexMapping, error) {
			key := keywordField()
			key.DocValues = true
			description := wordsField()
			description.IncludeTermVectors = true // positions, for phrases; for names fieldKey is used
			return newMapping(map[string]*mapping.FieldMapping{
				fieldName: wordsField(), fieldKey: key, fieldDescription: description,
			})
		},
		fold: foldRoom,
	}
}

func foldRoom(b *bleve.Batch, e event.Envelope) (bool, error) {
	switch ev := e.Event.(type) {
	case *event.RoomCreated:
		return true, b.Index(string(e.Room), roomDocument(&ev.Info))
	case *event.RoomChanged:
		return true, b.Index(string(e.Room), roomDocument(&ev.Info))
	case *event.RoomRemoved:
		b.Delete(string(e.Room))
		return true, nil
	}
	return false, nil
}

func roomDocument(i *event.RoomInfo) map[string]any {
	name := words.Fold(i.Name)
	return map[string]any{fieldName: name, fieldKey: name, fieldDescription: words.Fold(i.Description)}
}

// Query selects rooms.
type Query struct {
	// Text has words separated by white space. Each must be part of the room's name, ignoring case. Rooms whose names
	// have words that begin with them come first. An empty text selects all rooms.
	Text string
	// Match may be AnyWord, so that one of the words is enough, or Phrase, to search for the whole text.
	Match Match
	// Descriptions searches for each word in the description too. Rooms that match by name come first.
	Descriptions bool
	Limit        int // 0: MaxRooms
}

// Rooms returns the matching rooms, the best first, equal ones by name. visible, if not nil, says which rooms the
// caller may see; it must exclude disabled rooms.
func (s *Search) Rooms(ctx context.Context, q Query, visible func(event.RoomID) bool) ([]event.RoomID, error) {
	if len(q.Text) > MaxQueryBytes {
		return nil, invalid("the words to find have %d bytes; the maximum is %d", len(q.Text), MaxQueryBytes)
	}
	given := strings.Fields(words.Fold(q.Text))
	slices.Sort(given)
	if given = slices.Compact(given); len(given) > maxWords {
		return nil, invalid("there are %d different words to find; the maximum is %d", len(given), maxWords)
	}
	limit := MaxRooms
	if q.Limit > 0 {
		limit = min(q.Limit, MaxRooms)
	}
	c := roomCollector{limit: limit, visible: visible, seen: map[string]bool{placeholder: true}}
	tiers := roomTiers(given, q.Descriptions)
	switch {
	case len(given) < 2: // one word matches the same in all ways
	case q.Match == Phrase:
		tiers = phraseTiers(strings.Join(strings.Fields(words.Fold(q.Text)), " "), q.Descriptions)
	case q.Match == AnyWord: // rooms with all words come first
		for _, w := range given {
			tiers = append(tiers, roomTiers([]string{w}, q.Descriptions)...)
		}
	}
	for _, tier := range tiers {
		if err := c.collect(ctx, s.rooms, tier); err != nil {
			return nil, err
		}
	}
	return c.found, nil
}

// roomTiers returns queries from the narrowest to the widest. Each finds what the one before it finds.
func roomTiers(given []string, descriptions bool) []query.Query {
	if len(given) == 0 {
		return []query.Query{bleve.NewMatchAllQuery()}
	}
	// Check parts and beginnings: for the analyzer "c++" is the word "c", but it must not find a room called "cinema".
	parts := &partsQuery{field: fieldKey, parts: given}
	begins := []query.Query{parts}
	var anywhere []query.Query
	for _, w := range given {
		tokens := tokenize(w)
		for _, t := range tokens {
			for _, t := range t {
				begins = append(begins, word{t}.beginning(fieldName)) // names have no positions
			}
		}
		var here query.Query = &partsQuery{field: fieldKey, parts: []string{w}}
		if len(tokens) > 0 { // otherwise there is only punctuation
			var inside []query.Query
			for _, t := range tokens {
				inside = append(inside, t.part(fieldDescription))
			}
			here = bleve.NewDisjunctionQuery(here, bleve.NewConjunctionQuery(inside...))
		}
		anywhere = append(anywhere, here)
	}
	tiers := []query.Query{bleve.NewConjunctionQuery(begins...), parts}
	if descriptions {
		tiers = append(tiers, bleve.NewConjunctionQuery(anywhere...))
	}
	return tiers
}

// phraseTiers finds a phrase in names, then in descriptions.
func phraseTiers(phrase string, descriptions bool) []query.Query {
	tiers := []query.Query{&partsQuery{field: fieldKey, parts: []string{phrase}}}
	if descriptions {
		p := bleve.NewMatchPhraseQuery(phrase)
		p.SetField(fieldDescription)
		tiers = append(tiers, p)
	}
	return tiers
}

// partsQuery finds the documents with a term that contains every part. It reads the terms of a field, of which there
// are about as many as rooms. Bleve's regular expressions take longer to compile than that, and have a limit that long
// words exceed.
type partsQuery struct {
	field string
	parts []string
}

// Searcher implements query.Query.
func (q *partsQuery) Searcher(ctx context.Context, r index_api.IndexReader, _ mapping.IndexMapping,
	o bsearch.SearcherOptions) (bsearch.Searcher, error) {
	dict, err := r.FieldDict(q.field)
	if err != nil {
		return nil, err
	}
	var terms []string
	for n := 0; ; n++ {
		if n%1000 == 0 && ctx.Err() != nil {
			return nil, errors.Join(ctx.Err(), dict.Close())
		}
		e, err := dict.Next()
		if err != nil {
			return nil, errors.Join(err, dict.Close())
		}
		if e == nil {
			break
		}
		if q.in(e.Term) {
			terms = append(terms, e.Term)
		}
	}
	if err := dict.Close(); err != nil {
		return nil, err
	}
	return searcher.NewMultiTermSearcher(ctx, r, terms, q.field, 1, o, false)
}

func (q *partsQuery) in(term string) bool {
	for _, p := range q.parts {
		if !strings.Contains(term, p) {
			return false
		}
	}
	return true
}

// roomCollector collects visible rooms without duplicates, in the order of the queries.
type roomCollector struct {
	limit   int
	visible func(event.RoomID) bool
	seen    map[string]bool
	found   []event.RoomID
}

func (c *roomCollector) collect(ctx context.Context, i *index, q query.Query) error {
	var after []string
	for size := 256; len(c.found) < c.limit; size = min(4*size, 1<<14) {
		r := bleve.NewSearchRequestOptions(q, size, 0, false)
		r.Score = "none"
		r.Sort = bsearch.SortOrder{
			&bsearch.SortField{Field: fieldKey, Type: bsearch.SortFieldAsString, Mode: bsearch.SortFieldMin, Missing: bsearch.SortFieldMissingFirst},
			&bsearch.SortDocID{},
		}
		r.SearchAfter = after
		res, err := i.search(ctx, r)
		if err != nil {
			return err
		}
		for _, h := range res.Hits {
			if c.seen[h.ID] {
				continue
			}
			c.seen[h.ID] = true
			id := event.RoomID(h.ID)
			if c.visible != nil && !c.visible(id) {
				continue
			}
			if c.found = append(c.found, id); len(c.found) == c.limit {
				return nil
			}
		}
		if len(res.Hits) < size {
			return nil
		}
		after = res.Hits[len(res.Hits)-1].Sort
	}
	return nil
}
