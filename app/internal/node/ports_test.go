package node

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"parley/app/internal/config"
)

func TestPortsOfNextStart(t *testing.T) {
	take := func(addr string) string {
		ln, err := net.Listen("tcp", addr)
		if err != nil {
			t.Skipf("this machine has no second loopback address: %v", err)
		}
		t.Cleanup(func() { _ = ln.Close() })
		return ln.Addr().String()
	}
	own := take("127.0.0.1:0")
	port := strings.TrimPrefix(own, "127.0.0.1:")
	neighbour := take("127.0.0.2:" + port)
	udp, err := net.ListenPacket("udp", "127.0.0.3:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	free := "127.0.0.4:" + port
	acme := config.TLS{ACME: config.ACME{Directory: "https://ca.test", HTTP: neighbour}}
	for _, c := range []struct {
		next config.Config
		want string
	}{
		{config.Config{Listen: config.Listen{HTTPS: "localhost:0" + port, SIP: free}}, "<nil>"},
		{config.Config{Listen: config.Listen{HTTPS: neighbour}}, "(listen.https)"},
		{config.Config{Listen: config.Listen{SIP: udp.LocalAddr().String()}}, "(listen.sip)"},
		{config.Config{Listen: config.Listen{Metrics: free, Admin: free}}, "(listen.admin)"},
		{config.Config{TLS: acme}, "(tls.acme.http)"},
	} {
		err := tryPorts(&config.Config{Listen: config.Listen{Peer: own}}, &c.next)
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v, want %s", c.next.Listen, err, c.want)
		}
	}
}
