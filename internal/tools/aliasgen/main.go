// Aliasgen writes the aliases and forwarding functions that keep a public name after its code has moved into an
// internal package. For each file aliases.txt of the module, it writes aliases_gen.go beside it:
//
//	go generate ./internal/tools/aliasgen
//
// The list has one entry a line. Signatures and comments are taken from the declarations that it names.
//
//	# A comment.
//	[internal/admin/dump]  the folder of the package that declares the following names
//	Query            a type, constant, variable or function
//	State.Room       a method; the public type State has the internal one in a field that is named after the package
//
// Aliasgen only parses the source, so it also works while a package does not compile because an alias is missing.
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
)

const (
	listFile      = "aliases.txt"
	generatedFile = "aliases_gen.go"
	modulePrefix  = "parley/"
)

func main() {
	root := "."
	if len(os.Args) > 1 {
		root = os.Args[1]
	}
	if err := update(root); err != nil {
		fmt.Fprintln(os.Stderr, "aliasgen:", err)
		os.Exit(1)
	}
}

func update(root string) error {
	files, err := outdated(os.DirFS(root))
	if err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(root, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// outdated returns the right content of each generated file that differs from it.
func outdated(tree fs.FS) (map[string][]byte, error) {
	files := map[string][]byte{}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "node_modules" || entry.Name() == "testdata"):
			return fs.SkipDir
		case entry.Name() != listFile:
			return nil
		}
		targets, err := readList(tree, name)
		if err != nil {
			return err
		}
		want, err := generate(path.Base(path.Dir(name)), targets)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		generated := path.Join(path.Dir(name), generatedFile)
		have, err := fs.ReadFile(tree, generated)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if !bytes.Equal(have, want) {
			files[generated] = want
		}
		return nil
	})
	return files, err
}
