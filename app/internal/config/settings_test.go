package config_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/config"
)

func loaded(t *testing.T, text string) *config.Config {
	t.Helper()
	c, err := config.Load(config.Sources{File: write(t, text)})
	if err != nil {
		t.Fatal(err)
	}
	return &c
}

func TestEveryKeyIsLocalOrPoolWide(t *testing.T) {
	scopes := []config.Scope{config.Local, config.PoolWide, config.Presence, config.Secret, config.SecretFile}
	for _, e := range config.Reference() {
		if (e.Type == "section") == slices.Contains(scopes, e.Scope) {
			t.Errorf("%s has the scope %q; each key needs one of %q in its tag, and a section none", e.Key, e.Scope,
				scopes)
		}
		if strings.HasSuffix(e.Key, "_file") && e.Scope == config.PoolWide {
			t.Errorf("%s is a path, so only its presence or its file can be pool-wide", e.Key)
		}
	}
}

func TestDifferences(t *testing.T) {
	const feedA, feedB = "{name: a, adapter: lyncxml, dir: x, every: 1s}", "{name: b, dir: y}"
	for _, c := range []struct {
		one, other, want string
		deletes          bool
	}{
		{one: "node: a\nsite: x\nlisten: {sip: ':1'}\nlog_level: debug", other: "node: b"},
		{one: "backup: {keep: 4, every: 1 day, at: '2:00'}"},
		{one: "files: {blocked: [.EXE, bat], clamd: /a}", other: "files: {blocked: [bat, exe], clamd: 'av:3310'}"},
		{one: "proxy_protocol: []\npublic_url: https://A.test:443/",
			other: "proxy_protocol: none\npublic_url: https://a.test"},
		{one: "feeds: [" + feedA + ", " + feedB + "]", other: "feeds: [" + feedB + ", " + feedA + "]"},
		{one: "backup: {keep: 0}", want: "backup.keep is 0 on n1 but 4 on n2", deletes: true},
		{one: "retention: {every: 10m}", want: "retention.every is 10m on n1 but 15m on n2", deletes: true},
		{one: "feeds: [" + feedA + "]", want: "feeds is [a] on n1 but not set on n2", deletes: true},
		{one: "feeds: [" + feedA + "]", other: "feeds: [" + strings.Replace(feedA, "1s", "1h", 1) + "]",
			want: "feeds[a].every is 1s on n1 but 1h on n2"},
		{one: "files: {clamd: /a}", want: "files.clamd is set on n1 but not set on n2"},
		{one: "sip: {digest_md5: false}", want: "sip.digest_md5 is false on n1 but true on n2"},
		{one: "sip: {authentication: [ntlm, digest]}", other: "sip: {authentication: [digest, ntlm]}",
			want: "sip.authentication is [ntlm, digest] on n1 but [digest, ntlm] on n2"},
		{one: "backup: {dir: a, s3: {endpoint: 'https://s'}}", other: "backup: {dir: b, s3: {endpoint: 'https://s'}}",
			want: "backup.dir is a on n1 but b on n2"},
		{one: "metrics: {token_sha256: aa}", other: "metrics: {token_sha256: bb}",
			want: "metrics.token_sha256 is one secret on n1 but another secret on n2"},
	} {
		key := []byte("key")
		found := config.Differences(map[string]config.Settings{
			"n1": loaded(t, c.one).PoolWide(key), "n2": loaded(t, c.other).PoolWide(key)})
		deletes := slices.ContainsFunc(found, config.Difference.GovernsDeletion)
		if got := fmt.Sprint(found); got != "["+c.want+"]" || deletes != c.deletes {
			t.Errorf("%q and %q: %s, governs a deletion: %v", c.one, c.other, got, deletes)
		}
	}
}

func TestSecretFilesAreCompared(t *testing.T) {
	settings := func(section, file string) config.Settings {
		return loaded(t, fmt.Sprintf(section, file)).PoolWide([]byte("key"))
	}
	for key, section := range map[string]string{
		"backup.passphrase_file":                   "backup: {passphrase_file: %q}",
		"oidc.client_secret_file":                  "oidc: {client_secret_file: %q}",
		"tls.acme.hmac_key_file":                   "tls: {acme: {hmac_key_file: %q}}",
		"mail_servers[m].password_file":            "mail_servers: [{name: m, password_file: %q}]",
		"mail_servers[m].oauth.client_secret_file": "mail_servers: [{name: m, oauth: {client_secret_file: %q}}]",
	} {
		first := settings(section, write(t, "hunter2\n"))
		if strings.Contains(fmt.Sprint(first), "hunter2") {
			t.Errorf("%s is revealed: %v", key, first)
		}
		for file, want := range map[string]string{
			write(t, "hunter2\r\na remark"): "[]",
			"unreadable":                    "[]",
			write(t, "hunter3\n"):           "[" + key + " is one secret on n1 but another secret on n2]",
		} {
			found := config.Differences(map[string]config.Settings{"n1": first, "n2": settings(section, file)})
			if got := fmt.Sprint(found); got != want {
				t.Errorf("%s: %s, want %s", key, got, want)
			}
		}
	}
}

func TestWhatCannotBeComparedDoesNotDiffer(t *testing.T) {
	c := loaded(t, "metrics: {token_sha256: aa}")
	newer := c.PoolWide([]byte("another key"))
	newer["key.of.a.newer.version"] = "1"
	all := map[string]config.Settings{"n1": c.PoolWide([]byte("key")), "n2": newer, "n3": c.PoolWide(nil)}
	if found := config.Differences(all); found != nil {
		t.Error(found)
	}
}

func TestPoolWideSettingsHaveNoSecrets(t *testing.T) {
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte("hunter2")))
	c := loaded(t, fmt.Sprintf(`
metrics: {token_sha256: %s}
admin: {credentials: [{name: a, sha256: %[1]s}]}
programs: [{name: p, command: [/bin/true, --password, hunter2]}]
tracing: {collector: "https://u:hunter2@traces.test"}
oidc: {issuer: "https://login.test/?key=hunter2", client_secret_file: hunter2}
files: {s3: {endpoint: "https://s3.test", access_key: hunter2}}
`, hash))
	one, other := c.PoolWide([]byte("key")), c.PoolWide([]byte("another key"))
	if text := fmt.Sprint(one, c.PoolWide(nil)); strings.Contains(text, "hunter2") || strings.Contains(text, hash[:8]) {
		t.Error(text)
	}
	for _, key := range []string{"metrics.token_sha256", "admin.credentials[a].sha256", "programs[p].command"} {
		_, mac, _ := strings.Cut(one[key], ":")
		if mac == "" || strings.Contains(other[key], mac) {
			t.Errorf("%s does not depend on the secret key: %s, %s", key, one[key], other[key])
		}
	}
}

func TestChangedKeys(t *testing.T) {
	running, file := config.Default(), config.Default()
	file.LogLevel, file.PoolExists, file.Peers = "debug", true, []config.Peer{{ID: "n1", Addr: "a:1"}}
	if keys := running.ChangedKeys(&file); keys != nil {
		t.Errorf("these need no restart: %q", keys)
	}
	running.Files.Clamd, file.Files.Clamd, file.Listen.SIP = "/a", "/b", ":1"
	if keys := running.ChangedKeys(&file); !slices.Equal(keys, []string{"files.clamd", "listen.sip"}) {
		t.Error(keys)
	}
}

func TestSettingsAreWrittenAsTheyWereRead(t *testing.T) {
	from := loaded(t, `
organisation: "null"
other_pools: [{name: "A].b, \"c\"", public_url: "https://a.test"}]
files: {blocked: []}
backup: {keep: 0, every: 90m}
oidc: {claim: "", scopes: [openid, "a: b"]}
programs: [{name: p, command: [/bin/echo, "", "é #", "null"]}]
mail_servers: [{name: m, oauth: {scope: s}}]
sip: {digest_md5: false}
`)
	const file = "sip:\n  loopback_without_challenge: true # a comment\n"
	keys := config.KeysToCarry(from.PoolWide(nil), loaded(t, file).PoolWide(nil))
	text, err := config.WithSettings([]byte(file), from.Values(), keys, "n1")
	if err != nil {
		t.Fatal(err)
	}
	if got := loaded(t, string(text)).Values(); !maps.Equal(got, from.Values()) {
		t.Errorf("%s\nhas %v", text, got)
	}
	// A script that appends a section adds to the carried one.
	if b := loaded(t, string(text)+"backup: {dir: /b, every: 1h}\n").Backup; b.Keep != 0 || b.Every.Hours() != 1 {
		t.Errorf("%+v", b)
	}
}
