package search

import (
	"fmt"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/analysis/analyzer/custom"
	"github.com/blevesearch/bleve/v2/analysis/token/lowercase"
	"github.com/blevesearch/bleve/v2/mapping"
)

// newMapping returns a mapping that indexes only the given fields.
func newMapping(fields map[string]*mapping.FieldMapping) (mapping.IndexMapping, error) {
	m := bleve.NewIndexMapping()
	err := m.AddCustomAnalyzer(wordsAnalyzer, map[string]any{
		"type": custom.Name, "tokenizer": tokenizerName, "token_filters": []string{lowercase.Name},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot set up the search for words: %w", err)
	}
	m.IndexDynamic, m.StoreDynamic, m.DocValuesDynamic = false, false, false
	doc := bleve.NewDocumentStaticMapping()
	for name, f := range fields {
		f.IncludeInAll = false
		doc.AddFieldMappingsAt(name, f)
	}
	m.DefaultMapping = doc
	m.DefaultAnalyzer = wordsAnalyzer
	return m, nil
}

func wordsField() *mapping.FieldMapping {
	f := bleve.NewTextFieldMapping()
	f.Analyzer = wordsAnalyzer
	f.Store, f.DocValues, f.IncludeTermVectors = false, false, false
	return f
}

func keywordField() *mapping.FieldMapping {
	f := bleve.NewKeywordFieldMapping()
	f.Store, f.DocValues, f.IncludeTermVectors = false, false, false
	return f
}
