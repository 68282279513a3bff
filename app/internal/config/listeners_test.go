package config

import (
	"net/netip"
	"testing"
)

func TestListenersOfOneNodeCollide(t *testing.T) {
	for _, c := range []struct {
		a, b    string
		collide bool
	}{
		{"127.0.0.1:15015", "127.0.0.1:15015", true},
		{":15015", "10.0.1.11:15015", true},
		{"0.0.0.0:15015", "[::1]:15015", true},
		{"[::]:15015", "127.0.0.1:15015", true},
		{"127.0.0.1:15015", "127.0.0.1:015015", true},
		{"[::ffff:127.0.0.1]:15015", "127.0.0.1:15015", true},
		{"[2001:DB8:0::1]:15015", "[2001:db8::1]:15015", true},
		{"localhost:15015", "127.0.0.1:15015", true},
		{"Chat.invalid.:15015", "chat.invalid:15015", true},
		{"127.0.0.1:15015", "127.0.0.2:15015", false},
		{"127.0.0.1:15015", "[::1]:15015", false},
		{":15015", ":15016", false},
		{":0", ":0", false},
	} {
		withACME := Config{Listen: Listen{HTTPS: c.a}, TLS: TLS{ACME: ACME{Directory: "https://ca.test", HTTP: c.b}}}
		for _, cfg := range []Config{{Listen: Listen{Metrics: c.a, Admin: c.b}}, withACME} {
			if problems, warnings := cfg.collisions(); (len(problems) == 1) != c.collide || len(warnings) > 0 {
				t.Errorf("%+v: %v %q", c, problems, warnings)
			}
		}
	}
}

func TestListenersOfTwoNodesCollide(t *testing.T) {
	hosts := Hosts{known: map[string]netip.Addr{
		"a.test": netip.MustParseAddr("192.0.2.1"), "b.test": netip.MustParseAddr("192.0.2.2"),
		"unknown1.test": {}, "unknown2.test": {},
	}}
	for _, c := range []struct {
		hostA, a, hostB, b string
		collide            bool
	}{
		{"a.test", ":15015", "b.test", ":15015", false},
		{"a.test", "127.0.0.1:15015", "b.test", "127.0.0.1:15015", false},
		{"unknown1.test", ":15015", "unknown2.test", ":15015", false},
		{"unknown1.test", ":15015", "unknown1.test", "127.0.0.1:15015", true},
		{"a.test", ":15015", "192.0.2.1", "0.0.0.0:15015", true},
		{"a.test", "127.0.0.1:15015", "a.test", "localhost:15015", true},
		{"a.test", "10.0.0.1:15015", "a.test", "10.0.0.2:15015", true},
		{"a.test", "127.0.0.1:15015", "a.test", "127.0.0.2:15015", false},
		{"127.0.0.1", ":15015", "127.0.0.2", "127.0.0.2:15015", true},
		{"127.0.0.1", "127.0.0.1:15015", "127.0.0.2", "127.0.0.2:15015", false},
	} {
		a := Config{Host: c.hostA, Listen: Listen{Peer: ":15013", Ops: c.a}}
		b := Config{Host: c.hostB, Listen: Listen{Peer: ":15023", Metrics: c.b}}
		if problems := hosts.Collisions(&a, &b); (len(problems) == 1) != c.collide {
			t.Errorf("%+v: %v", c, problems)
		}
	}
}
