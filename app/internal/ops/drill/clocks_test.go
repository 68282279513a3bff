package drill

import (
	"slices"
	"syscall"

	"parley/log/event"
)

// openApart opens a pool like the common one, for a fault that stays in its log.
func (s *scene) openApart() {
	s.open(SandboxOptions{}, backupSetting)
	s.green()
}

// setAllClocks stops all nodes, and starts them with clocks that are off by the same time.
func (s *scene) setAllClocks(off string) {
	defer func(env []string) { s.box.env = env }(s.box.env)
	s.box.env = append(slices.Clone(s.box.env), clockOff+"="+off)
	all := []event.NodeID{s.leader, s.one, s.other}
	for _, id := range all {
		s.must(s.box.signal(id, syscall.SIGTERM))
	}
	for _, id := range all {
		s.must(s.box.start(id))
	}
	s.must(s.pool.whole(s.t.Context()))
}

func (s *scene) confirmClocks() { s.parley("pool", "resume") }
