package drill

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
)

// restoreUnderLostHold restores a backup from before a legal hold. The repair follows the manual.
func (s *scene) restoreUnderLostHold() {
	s.archive()
	s.green()
	old, backup, archive := s.box, filepath.Join(s.box.Dir(), "by-hand"), s.archives()
	secret := passphraseFile(old.Dir())
	s.parley("backup", "create", backup, "--passphrase-file", secret)
	s.parley("hold", "set", "case 7", "--reason", "a letter")
	s.must(s.pool.until(s.t.Context(), "the hold is archived", func() bool {
		files, err := filepath.Glob(filepath.Join(archive, "archive-*.jsonl"))
		return err == nil && len(files) > 0 && strings.Contains(s.readAll(files), "case 7")
	}))
	s.must(old.kill())
	s.open(SandboxOptions{Restore: func(dir string, o pooldir.Options) (*pooldir.Pool, error) {
		s.must(old.run(s.t.Context(), "backup", "restore", backup, "--dir", dir, "--nodes", strconv.Itoa(o.Nodes),
			"--base-port", strconv.Itoa(o.BasePort), "--passphrase-file", secret,
			"--signing-key", filepath.Join(old.Pool.Dir, "n1", "pool.key"),
			"--closed=false")) // a closed pool would be a second fault
		return pooldir.Open(dir)
	}}, backupSetting)
	s.began = time.Now()
	s.undo = func() error { return s.repeatLostHold(archive) }
}

func (s *scene) readAll(files []string) (text string) {
	for _, file := range files {
		text += s.read(file)
	}
	return text
}

func (s *scene) repeatLostHold(archive string) error {
	lost, err := exec.Command(s.program, "log", "lost", archive, "--dir", s.box.Pool.Dir).CombinedOutput()
	if err != nil || !strings.Contains(string(lost), `hold="case 7"`) {
		return errors.Join(err, fmt.Errorf("the lost hold is not listed: %s", lost))
	}
	stale, err := exec.Command(s.program, "pool", "resume", "--reapply", "protections", "--seen", "1",
		"--dir", s.box.Pool.Dir).CombinedOutput()
	if err == nil || !strings.Contains(string(stale), "paused again meanwhile") {
		return fmt.Errorf("a pause after the preview was not noticed: %s", stale)
	}
	s.parley("hold", "get", "case 7")
	printed, err := exec.Command(s.program, "pool", "resume", "--json", "--dir", s.box.Pool.Dir).Output()
	var resumed adminapi.PoolResumed
	if err := errors.Join(err, json.Unmarshal(printed, &resumed)); err != nil || len(resumed.Ended) != 1 {
		return errors.Join(err, fmt.Errorf("no pause was ended: %s", printed))
	}
	s.parley("feed", "resume", "archive")
	return nil
}
