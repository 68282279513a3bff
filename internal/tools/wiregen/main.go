// Wiregen writes the methods with which structs are stored (see parley/log/wire), from the tags of their fields.
// It does the whole module, and writes the file codec_gen.go in each package that has such structs:
//
//	go generate ./internal/tools/wiregen
//
// It only parses the source, so it also works while a package does not compile because a method is missing.
//
// If one field of a struct has one of these tags, all need one:
//
//	wire:"3"       the field has the number 3; `First, Last Offset` takes two numbers, wire:"3,4"
//	wire:"inline"  the fields of this struct are stored with their own numbers, as if they were declared here
//	wire:"-"       the field is not stored
//	wirebody:"1"   like wire, for the method codeBody of an event
//
// Fields are written in the order of their numbers. The method is Code for an exported type, and code for an
// unexported type and for an event. A struct that the tags cannot describe has none, and a handwritten method.
//
// The comment of a type can have these lines:
//
//	//wiregen:method NAME  gives the method another name
//	//wiregen:kind 29      makes the type an event of parley/log/event, which gets its constant and its method Kind
package main

//go:generate go run . ../../..

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const generatedFile = "codec_gen.go"

var tagOrDirective = regexp.MustCompile(`wire(body)?:"|//wiregen:`)

func main() {
	root := "."
	if len(os.Args) > 1 {
		root = os.Args[1]
	}
	if err := update(root); err != nil {
		fmt.Fprintln(os.Stderr, "wiregen:", err)
		os.Exit(1)
	}
}

// update brings the generated files of the module in the directory root up to date.
func update(root string) error {
	files, err := outdated(os.DirFS(root))
	if err != nil {
		return err
	}
	for name, content := range files {
		if content == nil {
			err = os.Remove(filepath.Join(root, name))
		} else {
			err = os.WriteFile(filepath.Join(root, name), content, 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// outdated returns the right content of each generated file that differs from it. Nil means that the file must go.
func outdated(tree fs.FS) (map[string][]byte, error) {
	dirs, err := candidates(tree)
	if err != nil {
		return nil, err
	}
	source := &module{tree: tree, packages: map[string]map[string]*declaration{}}
	files := map[string][]byte{}
	for dir := range dirs {
		want, err := source.generate(dir)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		}
		name := path.Join(dir, generatedFile)
		have, err := fs.ReadFile(tree, name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if !bytes.Equal(have, want) {
			files[name] = want
		}
	}
	return files, nil
}

// candidates returns the directories that have a generated file, or source that seems to have tags.
func candidates(tree fs.FS) (map[string]bool, error) {
	dirs := map[string]bool{}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		base := entry.Name()
		if entry.IsDir() && (base == "testdata" || base == "node_modules" || name != "." && base[0] == '.') {
			return fs.SkipDir
		}
		if entry.IsDir() || !strings.HasSuffix(base, ".go") || strings.HasSuffix(base, "_test.go") {
			return nil
		}
		content, err := fs.ReadFile(tree, name)
		if base == generatedFile || tagOrDirective.Match(content) {
			dirs[path.Dir(name)] = true
		}
		return err
	})
	return dirs, err
}
