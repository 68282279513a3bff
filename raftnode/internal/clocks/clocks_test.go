package clocks

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestMiddle(t *testing.T) {
	for _, c := range []struct {
		others string
		want   time.Duration
	}{{"", 0}, {"0", 0}, {"5", 0}, {"-5", 0}, {"5 5", 5}, {"-5 -5", -5}, {"-5 5", 0}, {"0 5", 0}, {"0 5 5", 0}, {"4 5 6", 4}, {"-6 -5 -4", -4}, {"0 0 5 5", 0}, {"0 5 5 5", 5}} {
		var others []ahead
		for _, f := range strings.Fields(c.others) {
			var by time.Duration
			if _, err := fmt.Sscan(f, (*int64)(&by)); err != nil {
				t.Fatal(err)
			}
			others = append(others, ahead{by: by})
		}
		if got := middle(others); got != c.want {
			t.Errorf("%q: %d, want %d", c.others, got, c.want)
		}
	}
}
