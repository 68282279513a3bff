package drill

import (
	"context"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"parley/internal/testutil/manual"
	"parley/log/event"
)

const twoSitesGuide = "docs/operate/two-sites.md"

// mostPoolCommands is how many commands a failover or a failback may need besides the one on each machine.
const mostPoolCommands = 3

// forEachMachine matches the commands that the guide has the operator run on each machine.
var forEachMachine = regexp.MustCompile(`^parley pool (recover|rejoin)\b`)

// guideCommands returns the commands of a section of the guide, in their order.
func (s *scene) guideCommands(heading string) (commands []string) {
	page := manual.Read(s.t, twoSitesGuide)
	_, page.Text, _ = strings.Cut(page.Text, "\n## "+heading+"\n")
	page.Text, _, _ = strings.Cut(page.Text, "\n## ")
	for _, code := range page.Code() {
		if code.Language == "sh" {
			commands = append(commands, strings.Split(strings.TrimSpace(code.Text), "\n")...)
		}
	}
	if len(commands) == 0 {
		s.t.Fatalf("%s has no commands under %q", twoSitesGuide, heading)
	}
	return commands
}

// procedure returns the command that a section gives for each machine, and the commands for the pool that follow it.
func (s *scene) procedure(heading string) (onMachine string, forPool []string) {
	commands := s.guideCommands(heading)
	onMachine, forPool = commands[0], commands[1:]
	if !forEachMachine.MatchString(onMachine) || slices.ContainsFunc(forPool, forEachMachine.MatchString) ||
		len(forPool) > mostPoolCommands {
		s.t.Fatalf("%q should need one command on each machine, and at most %d for the pool: %q",
			heading, mostPoolCommands, commands)
	}
	return onMachine, forPool
}

// typeForPool runs commands as an administrator who has the pool's directory. Each must succeed at the first attempt.
func (s *scene) typeForPool(commands ...string) (printed string) {
	s.t.Helper()
	for _, command := range commands {
		out, err := s.shell(command, "--dir", s.box.Pool.Dir)
		s.t.Logf("$ %s\n%s", command, out)
		s.must(err)
		printed += out
	}
	return printed
}

// typeOn runs a command on the machine of a node, which has no packages. The operator confirms with the domain.
func (s *scene) typeOn(id event.NodeID, command string) (printed string) {
	s.t.Helper()
	err := s.box.machines.within(number(id), func() (err error) {
		printed, err = s.shell(command, "--config", s.box.configFile(id))
		return err
	})
	s.t.Logf("%s$ %s\n%s", id, command, printed)
	s.must(err)
	return printed
}

// shell runs a line in the sandbox's directory. The program `parley` gets some further options there.
func (s *scene) shell(line string, options ...string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), *faultWithin)
	defer cancel()
	const define = `options=("$@"); parley() { "$0" "$@" "${options[@]}"; }; `
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-c", define + line, s.program}, options...)...)
	cmd.Dir, cmd.Env, cmd.Stdin = s.box.Dir(), s.box.env, strings.NewReader(s.pool.domain+"\n")
	out, err := cmd.CombinedOutput()
	return string(out), err
}
