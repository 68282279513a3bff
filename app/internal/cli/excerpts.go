package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"parley/app/internal/cli/verbs"
	"parley/internal/text/excerpt"
)

// excerptsOf returns the files in which a search has found a message, each with its excerpt.
// What it cannot decode, it returns as the node has sent it.
func excerptsOf(hit map[string]json.RawMessage) string {
	var excerpts []excerpt.OfFile
	if err := json.Unmarshal(hit["excerpts"], &excerpts); err != nil {
		return string(hit["excerpts"]) // empty for most hits
	}
	var parts []string
	for _, found := range excerpts {
		parts = append(parts, fmt.Sprintf("%q: %q", found.Name, found.Text))
	}
	return strings.Join(parts, ", ")
}

// withExcerptColumn adds the column FOUND-IN to a table of hits and to its rows, if a hit has an excerpt.
func withExcerptColumn(columns []verbs.Column, hits []map[string]json.RawMessage) []verbs.Column {
	const key = "found_in"
	text := slices.IndexFunc(columns, func(c verbs.Column) bool { return c.Key == "text" })
	hasExcerpt := func(hit map[string]json.RawMessage) bool { return hit["excerpts"] != nil }
	if text < 0 || !slices.ContainsFunc(hits, hasExcerpt) {
		return columns
	}
	for _, hit := range hits {
		hit[key], _ = json.Marshal(excerptsOf(hit)) // a string always encodes
	}
	return slices.Insert(slices.Clone(columns), text+1, verbs.Column{Head: "FOUND-IN", Key: key})
}
