package backup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestRootGivesNewFilesToTheServer(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	const root, server = 0, 990
	for name, c := range map[string]struct{ directory, earlierFile, want int }{
		"the server's backup":                    {server, server, server},
		"root's backup in somebody's directory":  {server, root, root},
		"somebody's file in a directory of root": {root, server, root},
	} {
		dir := t.TempDir()
		earlier := filepath.Join(dir, "earlier"+extension)
		err := errors.Join(os.WriteFile(earlier, nil, 0o600), os.Chown(earlier, c.earlierFile, -1),
			os.Chown(dir, c.directory, -1))
		if err != nil {
			t.Fatal(err)
		}
		file, err := directory(dir).create(Mark{}, extension)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := file.commit(&Header{})
		if err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(stored)
		if err != nil {
			t.Fatal(err)
		}
		if got := int(owner(info).Uid); got != c.want {
			t.Errorf("%s: the new file belongs to user %d, want %d", name, got, c.want)
		}
	}
}
