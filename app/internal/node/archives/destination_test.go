package archives

import (
	"context"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"testing"

	"parley/compliance"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// unreadableLog keeps a guard from updating a mark.
type unreadableLog struct{ destination.Log }

func (unreadableLog) Head() (destination.Position, error) {
	return destination.Position{}, errors.ErrUnsupported
}

type workingAdapter struct{ compliance.Adapter }

func (workingAdapter) Deliver(
	context.Context, compliance.Cut, iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	return compliance.Receipt{Name: "delivered"}, nil
}

func TestFailedProbeStopsNeitherDeliveryNorPreview(t *testing.T) {
	// Even root fails the probe: it follows no link out of the directory, and its file's name contains the node's.
	a := &Archives{Destinations: &destination.Guard{Log: unreadableLog{}, Node: "no/name"}}
	dir, mark := t.TempDir(), filepath.Join(t.TempDir(), "mark")
	err := errors.Join(os.WriteFile(mark, nil, 0o600), os.Symlink(mark, filepath.Join(dir, destination.MarkName)))
	if probe := a.Destinations.Check(t.Context(), a.use("arc", dir)); err != nil || !destination.IsUnwritable(probe) {
		t.Fatal(err, probe)
	}
	adapter := markedDirectory{workingAdapter{}, a, dir}
	if receipt, err := adapter.Deliver(t.Context(), compliance.Cut{Feed: "arc"}, nil); receipt.Name != "delivered" {
		t.Errorf("no receipt: %v", err)
	}
	if err := a.checkDirectory(dir, true); err != nil {
		t.Errorf("the preview has tried to write: %v", err)
	}
}
