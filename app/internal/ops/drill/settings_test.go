package drill

import (
	"strings"
	"syscall"
	"time"

	"parley/app/internal/pooldir"
)

// editSettings changes the configuration file of a node; back restores it.
func (s *scene) editSettings(old, changed string) {
	file := s.file(s.one, pooldir.ConfigFile)
	s.write(file, strings.Replace(s.read(file), old, changed, 1))
}

// keepAllBackupsOnOne starts one node with another backup.keep than the others.
func (s *scene) keepAllBackupsOnOne() {
	s.editSettings("backup: {", "backup: {keep: 0, ")
	s.restartWith(s.program, s.one)
	s.began = time.Now()
}

func (s *scene) backAndRestart() {
	s.back()
	s.restartWith(s.program, s.one)
}

// changeAndReload changes a setting, and does what `systemctl reload` does.
func (s *scene) changeAndReload() {
	s.editSettings("backup: {", "backup: {every: 1h, ")
	s.signal(syscall.SIGHUP, s.one)
}
