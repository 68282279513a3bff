package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"

	"parley/internal/testutil/suite"
)

// The types of the release. They are either in package a, or in an internal package with aliases in a.
const (
	releasedTypes = `
type Room struct{ Name string; Size int }
func (*Room) Rename(string) {}
func (*Room) Close() {}
type Left struct{ N int }
type Right struct{ N int }
type Code string
`
	aliases = `
import "parley/a/internal/x"
type Room = x.Room
type Left = x.Left
type Right = x.Right
type Code = x.Code
`
	functions = `
const Invalid Code = "invalid"
func Open(Code) *Room { return nil }
`
	client = `
import "parley/a"
func Enter(*a.Room, a.Left) {}
`
)

type importer map[string]*types.Package

func (i importer) Import(path string) (*types.Package, error) { return i[path], nil }

// moduleOf returns a module with the source of the packages a/internal/x, a and b.
func moduleOf(t *testing.T, x, a, b string) *apidiff.Module {
	t.Helper()
	return moduleWith(t, "parley/a/internal/x", x, a, b)
}

// moduleWith is moduleOf with another path for the internal package.
func moduleWith(t *testing.T, internal, x, a, b string) *apidiff.Module {
	t.Helper()
	module := &apidiff.Module{Path: modulePath}
	checked := importer{}
	files := token.NewFileSet()
	for _, p := range []struct{ path, source string }{{internal, x}, {"parley/a", a}, {"parley/b", b}} {
		file, err := parser.ParseFile(files, p.path, "package "+path.Base(p.path)+"\n"+p.source, 0)
		if err != nil {
			t.Fatal(err)
		}
		checked[p.path], err = (&types.Config{Importer: checked}).Check(p.path, files, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		module.Packages = append(module.Packages, checked[p.path])
	}
	return module
}

func TestIncompatibleChanges(t *testing.T) {
	cases := []struct{ name, old, new, want string }{
		{"nothing changed", "", "", ""},
		{"added field", "Size int", "Size int; Topic string", ""},
		{"removed function", "func Open(", "func open(", "Open: removed"},
		{"removed type", "Right", "Other", "Right: removed"},
		{"removed field", "; Size int", "", "Room.Size: removed"},
		{"changed field", "Size int", "Size int64", "Room.Size: changed"},
		{"removed method", "func (*Room) Close() {}", "", "Close: removed"},
		{"changed method", "Rename(string)", "Rename(Code)", "Rename: changed"},
		{"changed function", "Open(Code)", "Open(string)", "Open: changed"},
		{"changed function of another package", "a.Left", "a.Right", "Enter: changed"},
		{"changed constant", `"invalid"`, `"wrong"`, "Invalid: value changed"},
		{"lost comparability", "Size int", "Size int; members []string", "Room: old is comparable, new is not"},
		{"two types in one", "type Right struct{ N int }", "type Right = Left", "have become one type"},
	}
	for _, c := range cases {
		edit := func(source string) string { return strings.ReplaceAll(source, c.old, c.new) }
		for layout, current := range map[string]*apidiff.Module{
			"stayed": moduleOf(t, "", edit(releasedTypes+functions), edit(client)),
			"moved":  moduleOf(t, edit(releasedTypes), edit(aliases+functions), edit(client)),
		} {
			released := moduleOf(t, "type Hidden int", releasedTypes+functions, client)
			got := strings.Join(incompatibleChanges(released, current), "\n")
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("%s, types %s: got %q, want %q", c.name, layout, got, c.want)
			}
		}
	}
}

func TestGenericAliases(t *testing.T) {
	const pair = "type Pair[K, V any] struct{ Key K; Value V }"
	for _, c := range []struct {
		moved, alias string
		compatible   bool
	}{
		{pair, "type Pair[K, V any] = x.Pair[K, V]", true},
		{pair, "type Pair[K, V any] = x.Pair[V, K]", false},
		{pair, "type Pair[K comparable, V any] = x.Pair[K, V]", false},
		{"type Pair[K, V any] struct{ Key K }", "type Pair[K, V any] = x.Pair[K, V]", false},
	} {
		current := moduleOf(t, c.moved, `import "parley/a/internal/x"; `+c.alias, "")
		if got := incompatibleChanges(moduleOf(t, "", pair, ""), current); (len(got) == 0) != c.compatible {
			t.Errorf("%s, %s: got %q", c.moved, c.alias, got)
		}
	}
}

func TestExposedInternalTypes(t *testing.T) {
	const (
		former   = "parley/internal/postings"
		internal = `
type Index struct{ Pages []Page; cache Cache }
func (*Index) Find(string) {}
type Page struct{ Number int }
type Cache struct{ Size int }
func Open() {}
`
	)
	module := func(path, source string) *apidiff.Module {
		return moduleWith(t, path, source, `import x "`+path+`"; type Config struct{ Index *x.Index }`, "")
	}
	for _, c := range []struct{ old, new, want string }{
		{"", "", ""},
		{"Size int", "", ""},
		{"func Open() {}", "", ""},
		{"Find(string)", "Find(int)", "Find: changed"},
		{"Number int", "", "Page.Number: removed"},
	} {
		for _, path := range []string{renamedInternal[former], "parley/a/internal/x"} {
			released := module("parley/a/internal/x", internal)
			if path == renamedInternal[former] {
				released = module(former, internal)
			}
			current := module(path, strings.Replace(internal, c.old, c.new, 1))
			got := strings.Join(incompatibleChanges(released, current), "\n")
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("%s with %q for %q: got %q, want %q", path, c.new, c.old, got, c.want)
			}
		}
	}
}

// Each release is compared with the module as it is, not as the comparison with an earlier release saw it.
func TestSeveralReleases(t *testing.T) {
	current := moduleOf(t, releasedTypes, aliases+functions, client)
	beforeMove := moduleOf(t, "", releasedTypes+functions, client)
	afterMove := moduleOf(t, releasedTypes, aliases+functions, client)
	for i, released := range []*apidiff.Module{beforeMove, afterMove} {
		if got := incompatibleChanges(released, current); len(got) > 0 {
			t.Errorf("release %d: %q", i, got)
		}
	}
}

func TestReleasesAreRead(t *testing.T) {
	suite.Long(t)
	files, err := filepath.Glob("../released/testdata/*.api")
	if err != nil || len(files) == 0 {
		t.Fatalf("no releases: %v", err)
	}
	for _, file := range files {
		released, err := readRelease(file)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(incompatibleChanges(released, &apidiff.Module{Path: modulePath}), "\n")
		if want := "parley/projections/chat: removed"; !strings.Contains(got, want) {
			t.Errorf("%s against an empty module: got %q, want %q", file, got, want)
		}
		exposed := "parley/internal/views/auditindex: removed"
		if filepath.Base(file) == "0.3.0.api" && !strings.Contains(got, exposed) {
			t.Errorf("%s against an empty module: got %q, want %q", file, got, exposed)
		}
	}
}
