package server

import (
	"strings"
	"testing"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

func TestWelcomeOffersSIPOnlyWithAListener(t *testing.T) {
	for _, c := range []struct{ sip, sips, want string }{
		{"localhost:31060", "localhost:31061", "SIP client at localhost:31060 as alice@"},
		{"", "localhost:31061", "SIP client at localhost:31061 as alice@"},
		{"", "", "Try: sign in to the chat as alice@"},
	} {
		var node config.Config
		node.Listen.SIP, node.Listen.SIPS = c.sip, c.sips
		var out strings.Builder
		a := &runner{Shell: &shell.Shell{Stdout: &out}}
		a.welcome(&pooldir.Pool{Dir: "box"}, []config.Config{node}, false)
		if !strings.Contains(out.String(), c.want) || strings.Contains(out.String(), "test message") != node.HasSIP() {
			t.Errorf("want %q in:\n%s", c.want, &out)
		}
	}
}
