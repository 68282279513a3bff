package bench

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

// One per cent of the company has a short day, and one in which the leader dies. The benchmark fails if a delivery is wrong.
func TestCompany(t *testing.T) {
	if testing.Short() {
		t.Skip("starts four nodes and 760 clients")
	}
	var out bytes.Buffer
	args := strings.Fields("company --scale 1 --for 4s --rate 40 --kill --contacts 80 --json --dir")
	if code := run(t.Context(), append(args, t.TempDir()), &out, testLog{t}); code != exitDone {
		t.Fatalf("exit %d", code)
	}
	got := map[string]float64{}
	for dec := json.NewDecoder(&out); dec.More(); {
		var f figure
		if err := dec.Decode(&f); err != nil {
			t.Fatal(err)
		}
		got[f.Name] = f.Value
	}
	for _, name := range []string{"the day: deliveries, none lost, doubled or out of order", "a killed leader: deliveries, none lost, doubled or out of order",
		"with 80 contacts, signing 760 people in: changes of presence that arrived; every list is right",
		"processor time of all nodes, the day, with / without", "the day: cores that the nodes use",
		"signing 760 people in: sign-in, p99", "the day: search, p50", "the day: processor time of the clients"} {
		if got[name] <= 0 {
			t.Errorf("%s: %v", name, got[name])
		}
	}
}
