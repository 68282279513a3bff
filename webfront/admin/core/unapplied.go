package core

import (
	"fmt"
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/policy"
)

// warnOfUnappliedSettings names the settings of Microsoft's server in a command that parley only stores.
func warnOfUnappliedSettings(w http.ResponseWriter, s *chat.State, c chat.Command) {
	var scope event.Scope
	var remedy string
	switch c := c.(type) {
	case *chat.SetPolicy:
		scope = c.Scope
		remedy = "; for the people of a site, grant a policy user:NAME to their group or unit (`parley policy grant`)"
	case *chat.SetConfiguration:
		scope = c.Scope
	case *chat.SetCompliance:
		scope = c.Scope
		if c.Info.CustomConfiguration != "" {
			AddWarning(w, "the stylesheet is stored but not applied, so the archive gets plain XML; "+
				"for another format, use `parley feed set` with a template")
		}
		if _, archives := chat.ArchivingOf(&c.Info); !archives && c.Info.AdapterType != "" {
			AddWarning(w, "this configuration archives nothing: only the XML adapter with an output directory does")
		}
	default:
		return
	}
	if policy.IsUser(scope) || scope == policy.Global || scope == policy.Pool(s.Domain()) {
		return
	}
	if scope != policy.Site(s.Site()) {
		AddWarning(w, fmt.Sprintf("the settings for %s are stored but not applied: users have no site or pool of "+
			"their own, and only the scopes of this pool count (`parley pool set --site`)%s", scope, remedy))
	}
}
