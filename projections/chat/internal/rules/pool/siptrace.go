package pool

import (
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// maxIPBytes is the length of the longest text of an IPv6 address.
const maxIPBytes = 45

func (d Decider) StartTrace(c *chatcmd.StartTrace) (rules.Decision, error) {
	switch {
	case (c.User == "") == (c.Address == ""):
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "trace: give either a user or an IP address")
	case len(c.Address) > maxIPBytes || strings.Trim(c.Address, "0123456789abcdef.:") != "":
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "trace: %q is not an IP address", c.Address)
	case c.User != "":
		if err := rules.CheckPrincipal("trace: user", c.User); err != nil {
			return rules.Decision{}, err
		}
	}
	return d.One("", &event.TraceStarted{User: c.User, Address: c.Address, Seconds: c.Seconds}, rules.Result{})
}
