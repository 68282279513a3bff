package auditlog

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
)

// fatalPanics lets a test recover the message of Fatalf.
type fatalPanics struct{ testing.TB }

func (fatalPanics) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

func TestAwaitExactly(t *testing.T) {
	for n, want := range map[int]string{1: "has 2 such events, want 1", 2: "", 3: "has 2 of 3 expected events"} {
		synctest.Test(t, func(t *testing.T) {
			defer func() {
				failure, _ := recover().(string)
				if !strings.Contains(failure, want) || want == "" && failure != "" {
					t.Errorf("awaiting %d events fails with %q, want %q", n, failure, want)
				}
			}()
			reads := 0
			lateDump := func() string {
				reads++
				if reads < 5 {
					return "joined alice\n"
				}
				return "joined alice\nposted alice\nposted bob\nposted alice\n"
			}
			Lines(fatalPanics{t}, lateDump, "posted", "alice").AwaitExactly(n)
		})
	}
}
