package health

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/projections/chat"
	"parley/webfront/ops"
)

func TestSymptomsRelateEachPartAlone(t *testing.T) {
	full := fmt.Errorf("a: %w", syscall.ENOSPC)
	fullText := NameShortage(full).Error()
	jobs := errors.Join(full, fmt.Errorf("b: %w", chat.ErrUnavailable), errors.New("c"))
	for _, c := range []struct {
		problem error
		want    []adminapi.Symptom
	}{
		{errors.New("it says nothing more"), nil},
		{NameShortage(ops.Warning(jobs)), []adminapi.Symptom{
			{Check: "jobs", Text: fullText, Follows: "disk"},
			{Check: "jobs", Text: "b: " + chat.ErrUnavailable.Error(), Follows: "leader"},
			{Check: "jobs", Text: "c"},
		}},
		// A full share is not the data disk.
		{NameShortage(symptom.Tag(full, symptom.About{Destination: "/mnt/a"})), []adminapi.Symptom{
			{Check: "jobs", Text: fullText, Destination: "/mnt/a"},
		}},
	} {
		if got := Symptoms(maps.All(map[string]error{"jobs": c.problem})); !slices.Equal(got, c.want) {
			t.Errorf("%v:\n%+v, want\n%+v", c.problem, got, c.want)
		}
	}
}
