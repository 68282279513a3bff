package osuser

import (
	"errors"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"testing"
)

func TestAccountOfADirectory(t *testing.T) {
	programs := t.TempDir()
	for name, script := range map[string]string{
		"getent": `case $3 in svc-chat | 7654321) echo 'svc-chat:*:7654321:513::/:/bin/sh' ;; *) exit 2 ;; esac`,
		"id":     `[ "$3" = svc-chat ] && echo 513 700`,
	} {
		if err := os.WriteFile(filepath.Join(programs, name), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", programs)
	want := user.User{Username: "svc-chat", Uid: "7654321", Gid: "513"}
	if got, err := Lookup("svc-chat"); err != nil || *got != want {
		t.Errorf("by name: %+v, %v", got, err)
	}
	if got, err := LookupID(7654321); err != nil || *got != want {
		t.Errorf("by UID: %+v, %v", got, err)
	}
	if got, err := GroupIDs(&want); err != nil || !slices.Equal(got, []string{"513", "700"}) {
		t.Errorf("groups: %q, %v", got, err)
	}
	if _, err := Lookup("svc-other"); !errors.Is(err, user.UnknownUserError("svc-other")) {
		t.Errorf("an unknown account: %v", err)
	}
}

func TestLocalAccountNeedsNoPrograms(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	root, err := LookupID(0)
	if err != nil {
		t.Fatal(err)
	}
	if groups, err := GroupIDs(root); err != nil || !slices.Contains(groups, root.Gid) {
		t.Errorf("groups of %+v: %q, %v", root, groups, err)
	}
}
