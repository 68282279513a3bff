package setup

import (
	"strings"
	"testing"
)

func TestKeepTakesWhatPeopleType(t *testing.T) {
	for text, want := range map[string]uint64{"7y": 2557, "7 years": 2557, "2555d": 2555, "1 year": 366, "6w": 42} {
		if got, err := (regulation{on: true, keep: text}).keepDays(); got != want || err != nil {
			t.Errorf("--keep %q is %d days, %v; want %d", text, got, err, want)
		}
	}
	for options, want := range map[regulation]string{
		{on: true}:                  "needs --keep",
		{keep: "7y"}:                "needs --regulated",
		{on: true, keep: "7"}:       "write 7y for years",
		{on: true, keep: "0"}:       "not a period",
		{on: true, keep: "0d"}:      "not a period",
		{on: true, keep: "-7y"}:     "not a period",
		{on: true, keep: "101y"}:    "not a period",
		{on: true, keep: "84m"}:     "not a period",
		{on: true, keep: "forever"}: "not a period",
	} {
		if _, err := options.keepDays(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v; want %q", options, err, want)
		}
	}
}
