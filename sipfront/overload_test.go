package sipfront

import (
	"testing"
	"time"
)

// During an overload only commands that leave a room are accepted, not texts that mention them.
func TestOnlyParts(t *testing.T) {
	const part = `<cmd id="cmd:part" seqid="1"><data><chanib uri="ma-chan://x.test/00000000-0000-4000-8000-000000000101"/></data></cmd>`
	const post = `<grpchat id="grpchat" seqid="1" chanUri="ma-chan://x.test/00000000-0000-4000-8000-000000000101" author="sip:a@x.test" ts="2026-01-02T03:04:05Z"><chat>cmd:part</chat></grpchat>`
	const ask = `<cmd id="cmd:requri" seqid="1"><data/></cmd>`
	for _, c := range []struct {
		items string
		want  bool
	}{{part, true}, {part + part, true}, {post, false}, {part + post, false}, {part + ask, false}, {"<!-- cmd:part -->", false}, {"cmd:part", false}} {
		if got := onlyParts([]byte(`<xccos ver="1" envid="1" xmlns="urn:parlano:xml:ns:xccos">` + c.items + `</xccos>`)); got != c.want {
			t.Errorf("%s: %v", c.items, got)
		}
	}
}

// A sweep looks at each device, but no time limit may go unnoticed for more than five seconds.
func TestSweepsAreRarerWithManyDevices(t *testing.T) {
	for devices, want := range map[int]time.Duration{
		0:       time.Second, // a ticker panics without an interval
		3_999:   time.Second,
		4_000:   2 * time.Second,
		10_000:  5 * time.Second,
		100_000: 5 * time.Second,
	} {
		if got := sweepEvery(devices); got != want {
			t.Errorf("with %d devices a sweep runs every %v, want %v", devices, got, want)
		}
	}
}
