package members

import (
	"encoding/json"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// The address at which others reach a node, with current configurations and those of the first version.
func TestReached(t *testing.T) {
	for name, c := range map[string]struct {
		host, listener, told, want string
	}{
		"a machine of its own":             {"10.0.0.1", "[::]:15013", "10.0.0.1:15013", "10.0.0.1:15013"},
		"the machine has moved":            {"10.0.0.9", "[::]:15013", "10.0.0.1:15013", "10.0.0.9:15013"},
		"IPv6":                             {"fd77::1", "[::]:15013", "", "[fd77::1]:15013"},
		"all on one machine":               {"", "127.0.0.1:15013", "127.0.0.1:15013", "127.0.0.1:15013"},
		"peers has another address":        {"", "172.17.0.2:15013", "10.0.0.1:15013", "10.0.0.1:15013"},
		"peers is older than the listener": {"", "127.0.0.1:15083", "127.0.0.1:15013", "127.0.0.1:15083"},
		"added later, without peers":       {"", "10.0.0.4:15043", "", "10.0.0.4:15043"},
		"any port":                         {"", "127.0.0.1:40000", "127.0.0.1:0", "127.0.0.1:40000"},
		"for operators":                    {"10.0.0.1", "127.0.0.1:15014", "", "127.0.0.1:15014"},
	} {
		if got := Reached(&config.Config{Host: c.host}, c.listener, c.told); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// A large pool in an outage has the longest notices, and needs them most.
func TestNoticeStaysWithinItsLimit(t *testing.T) {
	name := strings.Repeat("n", 63)
	address := name + ".parley-headless.collaboration.svc.cluster.local:15013"
	broken := adminapi.Link{Fault: adminapi.LinkLargePackets}
	member := adminapi.MemberView{Node: event.NodeID(name), Steady: true, Calls: true, Peer: broken, HTTPS: broken}
	for members, hasRoom := range map[int]bool{8: true, 20: false} {
		sent := notice{Drained: true, Feeds: strings.Repeat("f", 1280), Network: &adminapi.NetworkView{},
			Addresses: Addresses{address, address, address, address, address, address, address}}
		for range members {
			sent.Network.Members = append(sent.Network.Members, member)
		}
		var got notice
		encoded := sent.encode()
		err := json.Unmarshal(encoded, &got)
		if err != nil || len(encoded) > maxNotice || !got.Drained || (got.Network != nil) != hasRoom {
			t.Errorf("%d members: %d bytes, %+v, %v", members, len(encoded), got, err)
		}
	}
}
