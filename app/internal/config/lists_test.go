package config

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func loadWithVariable(t *testing.T, variable string) (Config, error) {
	file := filepath.Join(t.TempDir(), "parley.yaml")
	if err := os.WriteFile(file, []byte("sip: {proxies: [192.0.2.9]}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return Load(Sources{File: file, Environ: []string{variable}, Warn: func(warning string) { t.Error(warning) }})
}

func TestVariablesSetLists(t *testing.T) {
	for _, value := range []string{
		"10.0.0.0/8,2001:db8::1", "10.0.0.0/8, 2001:db8::1", "10.0.0.0/8 2001:db8::1",
		`["10.0.0.0/8", "2001:db8::1"]`, "- 10.0.0.0/8\n- 2001:db8::1",
	} {
		c, err := loadWithVariable(t, "PARLEY_SIP_PROXIES="+value)
		if err != nil || !slices.Equal(c.SIP.Proxies, []string{"10.0.0.0/8", "2001:db8::1"}) {
			t.Errorf("%q: %q, %v", value, c.SIP.Proxies, err)
		}
	}
	c, err := loadWithVariable(t, "PARLEY_PEERS=[{id: n2, addr: 'host:15013'}]")
	if err != nil || len(c.Peers) != 1 || c.Peers[0].Addr != "host:15013" {
		t.Errorf("peers: %+v, %v", c.Peers, err)
	}
}

func TestInvalidListsNameTheirVariable(t *testing.T) {
	for _, variable := range []string{"PARLEY_PEERS=n2,n3", "PARLEY_PEERS=[{id: n2", `PARLEY_SIP_PROXIES=["a" "b]`,
		"PARLEY_FEEDS=[{nme: x}]"} {
		name, _, _ := strings.Cut(variable, "=")
		if _, err := loadWithVariable(t, variable); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", variable, err)
		}
	}
}

func TestEveryKeyHasAVariable(t *testing.T) {
	for _, entry := range Reference() {
		if entry.Env == "" && entry.Type != "section" && !strings.Contains(entry.Key, "[]") {
			t.Errorf("%s (%s) has no variable", entry.Key, entry.Type)
		}
	}
}

func TestBlockedExtensionsHaveOneSpellingOrAWarning(t *testing.T) {
	c, err := loadWithVariable(t, "PARLEY_FILES_BLOCKED=*.EXE,.bat *.* text/html")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.Values()["files.blocked"], `["*.*", bat, exe, text/html]`; got != want {
		t.Errorf("the setting is %s, want %s", got, want)
	}
	warnings := c.Warnings(time.Now())
	if len(warnings) != 2 || !strings.HasPrefix(warnings[0], "files.blocked: `*.*` has no effect") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestBlockedFileNameGetsAWarningAndStaysAnExtension(t *testing.T) {
	c, err := loadWithVariable(t, "PARLEY_FILES_BLOCKED=setup.exe,TAR.gz,.d.ts,*.user.js")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.Values()["files.blocked"], `[d.ts, setup.exe, tar.gz, user.js]`; got != want {
		t.Errorf("the setting is %s, want %s", got, want)
	}
	warnings := c.Warnings(time.Now())
	if len(warnings) != 1 || !strings.HasPrefix(warnings[0], "files.blocked: `setup.exe` does not block a file of") {
		t.Errorf("the warnings are %q", warnings)
	}
}
