package server

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
)

func TestRestartCheckQuotesNothingFromTheFile(t *testing.T) {
	for text, want := range map[string]string{
		"node: a\nbackup:\n  keep: hunter2":          "line 3, column 9: backup.keep has a wrong value",
		"feeds:\n- name: a\n  every: hunter2":        "line 3, column 10: feeds[0].every has a wrong value",
		"node: a\nfiles: hunter2":                    "line 2, column 8: files has a wrong value",
		"metrics:\n  token_sha256: {hunter2: a}":     "line 2",
		"node: a\nfiles: {s3: {access_key:hunter2}}": "line 2: an unknown key in files.s3",
		"node: a\nhunter2: a\nbackup: {keep: 1}":     "line 2: an unknown key in the file;",
		"node: a\nhunter2: a\nhunter2: b":            "line 3: not YAML",
		"metrics:\n  token_sha256: *hunter2":         "not YAML",
		"hunter2":                                    "line 1: not YAML",
		"metrics:\n  token_sha256_file: hunter2":     "metrics.token_sha256_file: the file cannot be read",
		"programs: [{command: [[hunter2]]}]":         "programs[0].command[0] has a wrong value",
	} {
		file := filepath.Join(t.TempDir(), "parley.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		a := runner{Shell: &shell.Shell{}}
		a.ConfigFile = file
		_, err := a.changesSince(&config.Config{}, nil)()
		if err == nil {
			t.Fatalf("%q was accepted", text)
		}
		said := err.Error()
		if strings.Contains(said, "hunter2") || !strings.Contains(said, want) || !strings.Contains(said, file) {
			t.Errorf("%q: %s; want %q", text, said, want)
		}
	}
}

func TestRestartCheckSeesEveryEditAtOnce(t *testing.T) {
	a := runner{Shell: &shell.Shell{}}
	a.ConfigFile = filepath.Join(t.TempDir(), "parley.yaml")
	write := func(organisation string, modified time.Time) {
		err := os.WriteFile(a.ConfigFile, []byte("organisation: "+organisation), 0o600)
		if err := errors.Join(err, os.Chtimes(a.ConfigFile, modified, modified)); err != nil {
			t.Fatal(err)
		}
	}
	old, recent := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	write("A", old)
	running, err := config.Load(config.Sources{File: a.ConfigFile})
	if err != nil {
		t.Fatal(err)
	}
	changes := a.changesSince(&running, nil)
	for _, edit := range []struct {
		organisation string
		modified     time.Time
	}{{"A", old}, {"longer", old}, {"A", old}, {"B", recent}, {"A", recent}} {
		write(edit.organisation, edit.modified)
		if changed, err := changes(); err != nil || (len(changed) == 0) != (edit.organisation == "A") {
			t.Errorf("%+v: %v, %v", edit, changed, err)
		}
	}
}
