// Package diskscan looks for words in the files of a node, including the compressed files of its stores.
package diskscan

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	zap "github.com/blevesearch/zapx/v17"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Find returns the files below a directory that have a word in their content or path. words and the result have the
// same keys. The paths are relative to the directory, in which a node may be running.
func Find(t testing.TB, dir string, words map[string]string) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if path == filepath.Join(dir, "reserve") { // large, and has only zeros
			return nil
		}
		var content []byte
		if err == nil && !entry.IsDir() {
			content, err = os.ReadFile(path)
		}
		if errors.Is(err, fs.ErrNotExist) && path != dir { // the node has removed it meanwhile
			return nil
		}
		if err != nil || entry.IsDir() {
			return err
		}
		content = slices.Concat([]byte(path), content, unpack(path))
		for key, word := range words {
			if bytes.Contains(content, []byte(word)) {
				found[key] = append(found[key], path[len(dir)+1:])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// unpack returns all rows of a table of Pebble, or all words of a segment of Bleve, even those that count as deleted.
// It returns nothing of a file that is still being written, so a test must check that it finds words in both kinds.
func unpack(path string) []byte {
	defer func() { _ = recover() }() // the libraries panic on some incomplete files
	switch filepath.Ext(path) {
	case ".sst":
		return unpackTable(path)
	case ".zap":
		return unpackSegment(path)
	}
	return nil
}

var tableSchema = colblk.DefaultKeySchema(sstable.DefaultComparer, 16)

func unpackTable(path string) (rows []byte) {
	file, err := vfs.Default.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return nil
	}
	options := sstable.ReaderOptions{KeySchemas: sstable.MakeKeySchemas(&tableSchema)}
	table, err := sstable.NewReader(context.Background(), readable, options)
	if err != nil {
		return nil
	}
	defer table.Close()
	cursor, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return nil
	}
	defer cursor.Close()
	for row := cursor.First(); row != nil; row = cursor.Next() {
		value, _, _ := row.Value(nil) // a value that cannot be read is empty
		rows = append(append(rows, row.K.UserKey...), value...)
	}
	return rows
}

func unpackSegment(path string) (words []byte) {
	segment, err := new(zap.ZapPlugin).Open(path)
	if err != nil {
		return nil
	}
	defer segment.Close()
	for _, field := range segment.Fields() {
		dictionary, err := segment.Dictionary(field)
		if err != nil {
			continue
		}
		cursor := dictionary.AutomatonIterator(nil, nil, nil)
		for word, _ := cursor.Next(); word != nil; word, _ = cursor.Next() {
			words = append(words, word.Term...)
		}
	}
	return words
}
