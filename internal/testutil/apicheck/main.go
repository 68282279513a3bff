// Apicheck reports the changes of exported names that would break a program written for a release:
//
//	go run ./internal/testutil/apicheck internal/testutil/released/testdata/*.api
//
// Each file has the exported names of a release, as `go tool apidiff -m -w` writes them.
//
// The comparison is that of golang.org/x/exp/apidiff. Its own command does not do, because it identifies a type by
// the package that declares it. If a type moves to another package and an alias stays behind, programs still compile,
// but apidiff reports the type and every use of it, and stops comparing its fields and methods. Apicheck compares such
// a type as if it had not moved. It also compares the fields and methods of the internal types that exported names
// lead to, and lets their packages be renamed (see renamedInternal). Nothing else of internal packages is compared.
package main

import (
	"archive/zip"
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

const modulePath = "parley"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(files []string) error {
	if len(files) == 0 {
		return errors.New("name the files with the exported names of the releases")
	}
	current, err := loadModule()
	if err != nil {
		return err
	}
	compatible := true
	for _, file := range files {
		released, err := readRelease(file)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		for _, change := range incompatibleChanges(released, current) {
			fmt.Fprintf(os.Stderr, "%s: %s\n", file, change)
			compatible = false
		}
	}
	if !compatible {
		return errors.New("programs of a release use these names: keep them, and add new ones")
	}
	return nil
}

// loadModule returns the types of all packages of the module in the working directory.
func loadModule() (*apidiff.Module, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes}, modulePath+"/...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, errors.New("the module does not compile")
	}
	module := &apidiff.Module{Path: modulePath}
	for _, p := range loaded {
		module.Packages = append(module.Packages, p.Types)
	}
	return module, nil
}

// readRelease reads a file of apidiff: a zip archive with the export data of each package in the entry PATH.x.
func readRelease(file string) (*apidiff.Module, error) {
	archive, err := zip.OpenReader(file)
	if err != nil {
		return nil, err
	}
	defer archive.Close()

	module := &apidiff.Module{Path: modulePath}
	for _, entry := range archive.File {
		path, isPackage := strings.CutSuffix(entry.Name, ".x")
		if !isPackage {
			continue
		}
		p, err := readPackage(archive, path)
		if err != nil {
			return nil, fmt.Errorf("package %s: %w", path, err)
		}
		module.Packages = append(module.Packages, p)
	}
	if len(module.Packages) == 0 {
		return nil, errors.New("it contains no package")
	}
	return module, nil
}

func readPackage(archive fs.FS, path string) (*types.Package, error) {
	data, err := archive.Open(path + ".x")
	if err != nil {
		return nil, err
	}
	defer data.Close()
	return gcexportdata.Read(data, token.NewFileSet(), map[string]*types.Package{}, path)
}
