package ownbuild

import (
	"context"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/app/e2e/ownbuild/testdata/lines"
	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
)

// Today's manual shows an adapter that is tested.
func TestAdapterOfTheManual(t *testing.T) {
	page, err1 := os.ReadFile("../../../docs/develop/extend.md")
	tested, err2 := os.ReadFile("testdata/lines/lines.go")
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	_, shown, _ := strings.Cut(string(page), "\npackage lines\n")
	shown, _, ok := strings.Cut(shown, "```")
	if !ok || !strings.Contains(string(tested), shown) {
		t.Error("docs/develop/extend.md shows another adapter than testdata/lines, which firms may have copied")
	}
}

// The adapter passes the suite for adapters, and a feed calls its Tidy.
func TestAdapterOfTheManualDelivers(t *testing.T) {
	adapter := func(fs compliance.FS, dir string, node event.NodeID) compliance.Adapter {
		a, err := lines.Kind.New(compliance.Env{Node: node, FS: fs, Dir: dir}, compliance.NewOptions(nil))
		if err != nil {
			panic(err)
		}
		return a
	}
	adaptertest.Run(t, adapter)

	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		d := adaptertest.NewDisk()
		run := func(n event.NodeID, a compliance.Adapter) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if err := compliance.NewFeed(compliance.FeedConfig{Name: "f", Adapter: a, Every: time.Second}, w.Node(n), w, nil).Run(ctx); err != nil {
				t.Fatal(err)
			}
		}
		run("n1", adapter(d, adaptertest.Dir, "n1"))
		delivered := d.Files(adaptertest.Dir)
		// n2 does not own the feed and delivers nothing, so only Tidy can delete what it left.
		plain := adapter(d, adaptertest.Dir, "n2")
		for _, a := range []compliance.Adapter{plain, compliance.WithContents(plain, d, adaptertest.Dir, "n2", nil)} {
			d.Plant(adaptertest.Dir+"/.f-00000000000000000122-00000000000000000128.txt.n2.tmp", "half")
			run("n2", a)
			if got := d.Files(adaptertest.Dir); len(got) == 0 || !maps.Equal(got, delivered) {
				t.Errorf("%T: there are %v, want %v", a, slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(delivered)))
			}
		}
	})
}
