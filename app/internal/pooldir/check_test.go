package pooldir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestSettingsDiffer(t *testing.T) {
	p, err := Init(t.TempDir(), Options{Nodes: 3, Domain: "a.test", BasePort: 20000}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	const proxied = "forwarded_header: Forwarded\nproxy_protocol: none\n"
	for i, more := range []string{
		"public_url: https://chat.a.test\ntrusted_proxies: [192.0.2.1]\n" + proxied,
		"public_url: https://Chat.a.test/\ntrusted_proxies: [192.0.2.2]\nbackup: {dir: here}\n" + proxied,
		"public_url: https://talk.a.test\nbackup: {dir: there}\n",
	} {
		b, err := os.ReadFile(p.Nodes[i].Config)
		if err == nil {
			err = os.WriteFile(p.Nodes[i].Config, append(b, more...), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	found, err := p.Check(time.Now())
	var got []string
	for _, f := range found {
		got = append(got, f.Warning)
	}
	if err != nil || !slices.Equal(got, []string{
		"backup.dir is not set on n1 but set on n2, n3; give all nodes the same",
		"forwarded_header is forwarded on n1, n2 but not set on n3; give all nodes the same",
		"proxy_protocol is [none] on n1, n2 but not set on n3; give all nodes the same",
		"public_url is https://chat.a.test on n1, n2 but https://talk.a.test on n3; give all nodes the same",
		"trusted_proxies is set on n1, n2 but not set on n3; give all nodes the same",
	}) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAddedNodeLacksSettings(t *testing.T) {
	for _, demo := range []bool{false, true} {
		p, err := Init(t.TempDir(), Options{Nodes: 1, Domain: "a.test", BasePort: 20000, Demo: demo}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		n, _, err := p.AddNode("n2", "", "", time.Now())
		if err != nil || p.Lacking(n) != nil {
			t.Fatal(err, p.Lacking(n))
		}
		b, err := os.ReadFile(p.Nodes[0].Config)
		if err == nil {
			err = os.WriteFile(p.Nodes[0].Config, []byte(strings.Replace(string(b), "tls:\n", "backup: {dir: b}\ntls:\n  public_cert: chat.pem\n", 1)), 0o600)
		}
		const lacking = "n1 has: backup.dir, tls.public_cert;"
		if got := p.Lacking(n); err != nil || len(got) != 1 || !strings.Contains(got[0], lacking) {
			t.Error(got, err)
		}
	}
}

func TestFilesOfAnotherPool(t *testing.T) {
	var pools [2]*Pool
	for i := range pools {
		var err error
		if pools[i], err = Init(t.TempDir(), Options{Nodes: 1, Domain: "a.test", BasePort: 20000}, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{CAFile, "cert.pem", "key.pem"} {
		if err := os.Rename(filepath.Join(pools[1].Dir, "n1", name), filepath.Join(pools[0].Dir, "n1", name)); err != nil {
			t.Fatal(err)
		}
	}
	if found, err := pools[0].Check(time.Now()); err != nil || len(found) != 1 || !strings.Contains(found[0].Warning, "another pool") {
		t.Error(found, err)
	}
}
