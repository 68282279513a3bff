package pooltest

import "strings"

// MustRun runs a command of parley on the node's machine, with its configuration. It ends the test unless the command
// succeeds.
func (n *Node) MustRun(arguments ...string) Result {
	t := n.pool.t
	t.Helper()
	result := n.pool.Exec(n.Program, append([]string{"--config", n.configFile()}, arguments...)...)
	if !result.OK() {
		t.Fatalf("parley %s, on %s: %v", strings.Join(arguments, " "), n.ID, result)
	}
	return result
}
