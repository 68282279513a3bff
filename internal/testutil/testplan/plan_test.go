package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

//suite:core any new test can break it

func treeOf(t *testing.T, sources map[string]string) *tree {
	t.Helper()
	files := fstest.MapFS{}
	for name, source := range sources {
		files[name] = &fstest.MapFile{Data: []byte("package x\n" + source)}
	}
	tree, err := load(files)
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func wantPlan(t *testing.T, tree *tree, kind, want string) {
	t.Helper()
	lines, err := tree.plan(kind, "")
	if got := strings.Join(lines, "; "); err != nil || got != want {
		t.Errorf("%s: %q, %v; want %q", kind, got, err, want)
	}
}

func TestConcurrentPackagesAreRaced(t *testing.T) {
	for source, want := range map[string]string{
		`func f() { go f() }`:                        "./a TestA",
		`func f() { group.Go(f) }`:                   "./a TestA",
		`func f() { time.AfterFunc(1, f) }`:          "./a TestA",
		`import "sync"; var m sync.RWMutex`:          "./a TestA",
		`import locks "sync"; var m locks.Mutex`:     "./a TestA",
		`import "sync/atomic"; var n atomic.Int64`:   "./a TestA",
		`import "sync"; var f = sync.OnceValue(nil)`: "",
		`import "sync"; var p sync.Pool`:             "",
		`func f() {} // go f() with a sync.Mutex`:    "",
	} {
		t.Run(source, func(t *testing.T) {
			tree := treeOf(t, map[string]string{"a/a.go": source, "a/a_test.go": `func TestA() { go f() }`})
			wantPlan(t, tree, "race", want)
		})
	}
}

func TestInternalPackagesAreRacedThroughTheirParent(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"a/a_test.go":       "func TestA() {}",
		"a/internal/x/x.go": "func f() { go f() }",
		"b/b_test.go":       "func TestB() {}",
		"b/public/x.go":     "func f() { go f() }",
	})
	wantPlan(t, tree, "race", "./a TestA")
}

func TestPropertyTestsRunInFull(t *testing.T) {
	tree := treeOf(t, map[string]string{"a/a_test.go": `import "pgregory.net/rapid"
		func TestProperty() { rapid.Check(t, nil) }
		func TestOther() {}`})
	wantPlan(t, tree, "long", "./a TestProperty")
}

func TestCoreHasMarkedTestsAndThoseOfStoredData(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"a/a_test.go": "//suite:core it is cheap\n\nfunc TestA() {}\nfunc TestB() {}",
		"b/b_test.go": "// A comment.\n//\n//suite:core it starts a browser\nfunc TestA() {}\nfunc TestB() {}",
		"c/c_test.go": `func TestStoredRows() {}; func TestRowGoldens() {}; func TestLogsOfReleases() {}
			func TestHoldIsReleased() {}`,
		"c/released_test.go": "func TestDirectory() {}",
	})
	wantPlan(t, tree, "core",
		"./c TestDirectory TestLogsOfReleases TestRowGoldens TestStoredRows; ./a TestA TestB; ./b TestA")
	wantPlan(t, tree, "other", "./c TestHoldIsReleased; ./b TestB")
}

func TestLongTestsOfUpgradesAndStoredDataAreNotInTheRotation(t *testing.T) {
	const tests = `import "testing"
		func TestUpgrade() { testing.Short() }
		func TestStoredLog() { testing.Short() }
		func TestShortUpgrade() {}
		func TestLong() { testing.Short() }`
	tree := treeOf(t, map[string]string{"a/a_test.go": "//suite:slow it starts pools\n" + tests, "b/b_test.go": tests})
	wantPlan(t, tree, "upgrade", "./a TestStoredLog TestUpgrade; ./b TestStoredLog")
	wantPlan(t, tree, "long", "./a TestLong; ./b TestLong TestUpgrade")
}

func TestWrongDirectivesAreRefused(t *testing.T) {
	for _, directive := range []string{"cor it is cheap", "core", "cost", "cost race=much", "cost long=0", "cost x=1"} {
		files := fstest.MapFS{"a/a_test.go": {Data: []byte("package a\n//suite:" + directive)}}
		if _, err := load(files); err == nil || !strings.Contains(err.Error(), "a/a_test.go") {
			t.Errorf("%s: %v, want an error that names the file", directive, err)
		}
		if _, err := parse(files); err != nil {
			t.Errorf("%s in an earlier commit: %v", directive, err)
		}
	}
}

func TestSlowPackagesAreSpreadOverTheFirstHalf(t *testing.T) {
	got := strings.Join(interleave(strings.Fields("X Y"), strings.Fields("a b c d e f g h")), " ")
	if want := "X a b Y c d e f g h"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestPackagesFollowTheirDirectives(t *testing.T) {
	const concurrent = `func f() { go f() }`
	tree := treeOf(t, map[string]string{
		"a/a.go":               concurrent,
		"a/a_test.go":          "func TestA() {}\nfunc BenchmarkA() {}",
		"a/memory_test.go":     "//go:build !race\nfunc TestMemory() {}",
		"a/testdata/x_test.go": "this is no Go",
		"b/b.go":               concurrent,
		"b/b_test.go":          "//suite:norace it measures\nfunc TestB() {}",
		"c/c.go":               concurrent,
		"c/c_test.go":          "//suite:slow it starts pools\nfunc FuzzC() {}",
		"untested/u.go":        concurrent,
		"module/go.mod":        "",
		"module/m_test.go":     "func TestM() {}",
	})
	wantPlan(t, tree, "other", "./c FuzzC; ./a TestA TestMemory; ./b TestB")
	wantPlan(t, tree, "quick", "./a; ./b")
	wantPlan(t, tree, "race", "./c FuzzC; ./a TestA")
	wantPlan(t, tree, "benchmarks", "./a")
	if _, err := tree.plan("slow", ""); err == nil {
		t.Error("an unknown kind of run has a plan")
	}
}

func TestLongTestsAreFoundThroughHelpers(t *testing.T) {
	const imports = `import ("testing"; "parley/helper"; "parley/` + suiteDir + `")` + "\n"
	tree := treeOf(t, map[string]string{
		suiteDir + "/suite.go": `import "testing"; func SlowWithRace() { testing.Short() }`,
		"helper/helper.go":     imports + `func Seeds() { testing.Short() }; func (World) Run() { Seeds() }`,
		"a/a_test.go": imports + `
			func TestDirect() { testing.Short() }
			func TestLong() { suite.Long(t) }
			func TestFunction() { start() }
			func TestMethod() { p.cases() }
			func TestTable() { run(table) }
			func TestPackage() { helper.Seeds() }
			func TestForeignMethod() { world.Run() }
			func TestRace() { suite.SlowWithRace(t) }
			func TestWhole() { p.start() }
			func start() { suite.Long(t) }
			func (pool) cases() { suite.Size(1, 2) }
			var table = []func(){start}`,
		"b/b_test.go": `func TestOther() { start() }; func start() {}`,
		"c/c_test.go": imports + `func TestMain() { testing.Short() }; func TestAfterMain() {}`,
	})
	wantPlan(t, tree, "long",
		"./a TestDirect TestForeignMethod TestFunction TestLong TestMethod TestPackage TestTable; ./c TestAfterMain")
	wantPlan(t, tree, "slow-with-race", "./a TestRace")
}

func TestChangedTestsAreSelected(t *testing.T) {
	const slow = "//suite:slow it starts pools\n"
	earlier := treeOf(t, map[string]string{
		"a/a_test.go": `
			func TestSame() { start(1) }
			func TestMoved() { start(2) }
			func TestEdited() { start(1 + 2) }
			func TestTable() { run(table) }
			func start(int) {}
			var table = []int{1}`,
		"same/s_test.go": "func TestSame() {}",
	})
	now := treeOf(t, map[string]string{
		"a/a_test.go": `
			// A comment changes nothing.
			func TestSame() {
				start(1)
			}
			func TestEdited() { start(1 - 2) }
			func TestTable() { run(table) }
			func start(int) { wait() }
			var table = []int{1, 2}`,
		"a/moved_test.go": "func TestMoved() { start(2) }",
		"new/n_test.go":   slow + "func TestNew() {}",
		"same/s_test.go":  "func TestSame() {}",
	})
	const want = "./new TestNew; ./a TestEdited TestTable"
	if got := strings.Join(now.testLines(now.changedSince(earlier)), "; "); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
