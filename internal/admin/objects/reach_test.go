package objects

import (
	"fmt"
	"net/url"
	"testing"
)

func TestReachIn(t *testing.T) {
	const refused, written, direct, all = "refused", "{false false}", "{true false}", "{false true}"
	for query, want := range map[string][2]string{ // with people, and without
		"":                         {all, written},
		"with_rooms=true":          {all, refused},
		"with_rooms=false":         {written, written},
		"with_conversations=true":  {direct, refused},
		"with_conversations=false": {all, written},
		"with_rooms=false&with_conversations=false": {written, written},
		"with_rooms=false&with_conversations=true":  {direct, refused},
		"with_rooms=true&with_conversations=true":   {"{true true}", refused},
		"with_rooms=true&with_conversations=false":  {all, refused},
	} {
		for i, namesPeople := range []bool{true, false} {
			values, _ := url.ParseQuery(query)
			for _, form := range []string{"as given", "spelt out"} {
				reach, err := ReachIn(values, namesPeople)
				got := fmt.Sprint(reach)
				if err != nil {
					got = refused
				}
				if got != want[i] {
					t.Errorf("%q %s, with people %t: got %s, want %s", query, form, namesPeople, got, want[i])
				}
				SpellOutReach(values, namesPeople)
			}
		}
	}
}
