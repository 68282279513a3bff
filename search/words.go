package search

import (
	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/registry"
	"github.com/blevesearch/bleve/v2/search/query"

	"parley/internal/text/words"
)

// tokenizerName is the name of the tokenizer in Bleve's registry.
const tokenizerName = "parley_words"

func init() {
	if err := registry.RegisterTokenizer(tokenizerName, func(map[string]any, *registry.Cache) (analysis.Tokenizer, error) {
		return words.Tokenizer{}, nil
	}); err != nil {
		panic(err) // the name is taken
	}
}

// word is a words.Word that can be searched.
type word []string

// tokenize returns the words of a text as they are indexed.
func tokenize(text string) (out []word) {
	for _, w := range words.Of(text) {
		out = append(out, word(w))
	}
	return out
}

// in returns a query for the word in a field with positions.
func (w word) in(field string) query.Query {
	if len(w) > 1 {
		return bleve.NewPhraseQuery(w, field)
	}
	t := bleve.NewTermQuery(w[0])
	t.SetField(field)
	return t
}

// beginning returns a query for words that begin with the word.
func (w word) beginning(field string) query.Query {
	if len(w) > 1 {
		return w.in(field)
	}
	p := bleve.NewPrefixQuery(w[0])
	p.SetField(field)
	return p
}

// part returns a query for words that contain the word.
func (w word) part(field string) query.Query {
	if len(w) > 1 {
		return w.in(field)
	}
	return &partsQuery{field: field, parts: w}
}
