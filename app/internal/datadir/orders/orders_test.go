package orders

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"parley/app/internal/datadir"
)

func give(t *testing.T, b Box) Order {
	t.Helper()
	o, err := b.Give(Order{Action: Recover}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestAnswerToAReplacedOrderLeavesTheNewOne(t *testing.T) {
	b := Commands(t.TempDir())
	first, second := give(t, b), give(t, b)
	if err := b.Answer(first, Report{State: Refused}); err != nil {
		t.Fatal(err)
	}
	if o, err := b.Order(); o == nil || o.ID != second.ID {
		t.Error(o, err)
	}
	if r, err := b.Report(second); r.State != "" || err != nil {
		t.Error(r, err)
	}
}

func TestFinishedOrderIsNotRepeatedAfterACrash(t *testing.T) {
	b := Commands(t.TempDir())
	o := give(t, b)
	if err := write(b.report, Report{Order: o.ID, State: Done}); err != nil {
		t.Fatal(err)
	}
	if again, err := b.Order(); again != nil || err != nil {
		t.Error(again, err)
	}
}

func TestDamagedFilesOrderNothingAndFormNoPool(t *testing.T) {
	for _, content := range []string{"", `{"id":"x","acti`, `[]`, `{"id":"x","given":7}`} {
		dir := t.TempDir()
		for _, name := range Files() {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if o, err := Commands(dir).Order(); o != nil || err != nil {
			t.Errorf("%q is the order %v (%v)", content, o, err)
		}
		if r, err := ReadRejoined(dir); r == nil || err != nil {
			t.Errorf("with %q the node forgets that its pool exists (%v)", content, err)
		}
	}
}

func TestOrderExpiresInBothDirections(t *testing.T) {
	o := Order{Given: time.Now()}
	for age, want := range map[time.Duration]bool{0: false, Lifetime: false, 2 * Lifetime: true, -2 * Lifetime: true} {
		if o.Expired(o.Given.Add(age)) != want {
			t.Errorf("after %v, expired is not %v", age, want)
		}
	}
}

func TestRootLeavesNoFilesOfItsOwn(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	const service = 4711
	dir := t.TempDir()
	if err := os.Chown(dir, service, service); err != nil {
		t.Fatal(err)
	}
	give(t, Commands(dir))
	if err := MarkRejoined(dir, nil); err != nil {
		t.Fatal(err)
	}
	names, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(names) != 2 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		if owner, _ := datadir.OwnerID(name); owner != service {
			t.Errorf("%s belongs to %d", name, owner)
		}
	}
}
