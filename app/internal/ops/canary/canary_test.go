package canary

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/projectionstest"
	"parley/webfront/past"
)

// A pool that shows the same is told from one that lacks a room, has another member, or another message.
func TestCompare(t *testing.T) {
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 3)
	life.Steps(300)
	l.CommitAll()
	s, err := past.State(t.Context(), l, l.Head().Offset, nil)
	if err != nil {
		t.Fatal(err)
	}
	pool := func(change func(string) string) Pool {
		return func(ctx context.Context, _ event.Offset, room string, messages int, line func([]byte) error) error {
			emit := func(v any) error {
				b, err := json.Marshal(v)
				if err != nil {
					return err
				}
				if b = []byte(change(string(b))); len(b) == 0 {
					return nil
				}
				return line(b)
			}
			if room != "" {
				return past.Detail(ctx, l, s, room, messages, emit)
			}
			return past.Lines(s, emit)
		}
	}
	replaced := func(from, to string) func(string) string {
		return func(line string) string { return strings.Replace(line, from, to, 1) }
	}
	for _, c := range []struct {
		name, want string // of the first difference
		change     func(string) string
	}{
		{"the same", "", func(line string) string { return line }},
		{"an older version lacks a field", "", replaced(`"add_in":"",`, ``)},
		{"a later erasure", "", replaced(`"body":"`, `"erased":true,"body":"`)},
		{"another hash of the state", "", replaced(`"state":"`, `"state":"0`)},
		{"another number of users", "the pool: users is ", replaced(`"users":`, `"users":1`)},
		{"a field that this version lacks", `is true in the pool, and missing with this version`, replaced(`"add_in":`, `"glow":true,"add_in":`)},
		{"another text", `body is "another `, replaced(`"body":"`, `"body":"another `)},
		{"no rooms", `the pool does not have it`, func(line string) string {
			if strings.Contains(line, `"add_in":`) && !strings.Contains(line, `"sights":`) {
				return ""
			}
			return line
		}},
	} {
		r, err := Compare(t.Context(), l, s, pool(c.change), 3, 50)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if r.Messages == 0 {
			t.Fatalf("%s: no messages were compared", c.name)
		}
		first := ""
		if len(r.Differences) > 0 {
			first = strings.Join(r.Differences, "\n")
		}
		if (first == "") != (c.want == "") || !strings.Contains(first, c.want) {
			t.Errorf("%s: %s", c.name, first)
		}
	}
}
