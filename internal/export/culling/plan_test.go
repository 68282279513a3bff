package culling

import (
	"encoding/json"
	"reflect"
	"testing"

	"parley/log/event"
)

func TestPlanInJSON(t *testing.T) {
	plan := Plan{Terms: "falcon", Listed: AllExcept([]event.Offset{1, 4, 5, 7, 12}, 9),
		Withheld: []Withheld{{3, "privileged"}}}
	const want = `{"terms":"falcon","listed":["2-3","6-6","8-9"],"withheld":[{"offset":3,"reason":"privileged"}]}`
	got, err := json.Marshal(&plan)
	if err != nil || string(got) != want {
		t.Fatalf("%s, %v", got, err)
	}
	var read Plan
	if err := json.Unmarshal(got, &read); err != nil || !reflect.DeepEqual(read, plan) || read.Check() != nil {
		t.Fatalf("%+v, %v", read, err)
	}
	for offset, want := range map[event.Offset]Fate{1: IsProduced, 2: IsListed, 3: IsWithheld, 10: IsProduced} {
		if got := read.Fate(offset); got != want {
			t.Errorf("event %d has the fate %d, not %d", offset, got, want)
		}
	}
}

func TestMalformedPlans(t *testing.T) {
	for _, text := range []string{
		`{}`,
		`{"terms":"a","around":-1}`,
		`{"terms":"a","listed":["3"]}`,
		`{"terms":"a","listed":["0-3"]}`,
		`{"terms":"a","listed":["4-3"]}`,
		`{"terms":"a","listed":["1-3","3-4"]}`,
		`{"listed":["1-3"],"withheld":[{"offset":3,"reason":"r"}]}`,
		`{"withheld":[{"offset":3,"reason":" "}]}`,
		`{"withheld":[{"offset":3,"reason":"r"},{"offset":3,"reason":"r"}]}`,
	} {
		var plan Plan
		if json.Unmarshal([]byte(text), &plan) == nil && plan.Check() == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
