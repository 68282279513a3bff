package core

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/policy"
)

// checkApplied refuses the settings of Microsoft's server that would have no effect. The rules accept them, because
// imports have them.
func checkApplied(s *chat.State, c chat.Command) error {
	switch c := c.(type) {
	case *chat.SetPolicy:
		return checkScope(s, c.Scope,
			". For the people of a site, grant a policy user:NAME to their group or unit (`parley policy grant`)")
	case *chat.SetConfiguration:
		return checkScope(s, c.Scope, "")
	case *chat.SetCompliance:
		if err := checkScope(s, c.Scope, ""); err != nil {
			return err
		}
		stored, _ := s.Policies().Compliance(c.Scope)
		return checkAdapter(&stored.Info, &c.Info)
	}
	return nil
}

// checkScope refuses another site or pool.
func checkScope(s *chat.State, scope event.Scope, remedy string) error {
	isOurs := scope == policy.Global || scope == policy.Pool(s.Domain()) || scope == policy.Site(s.Site())
	if isOurs || policy.IsUser(scope) {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid, "settings for %s would have no effect, because users have no site or pool of "+
		"their own. If that is this pool's site, run `parley pool set --site` first%s", scope, remedy)
}

// checkAdapter refuses a new stylesheet, and a new adapter that parley does not have or that has no directory.
func checkAdapter(stored, next *event.ComplianceInfo) error {
	if next.CustomConfiguration != "" && next.CustomConfiguration != stored.CustomConfiguration {
		return chat.Refuse(chat.CodeInvalid, "a stylesheet would have no effect, because the archive gets plain XML; "+
			"for another format, use `parley feed set` with a template").InField("custom_configuration")
	}
	_, isXML := chat.ArchivingOf(&event.ComplianceInfo{AdapterType: next.AdapterType, OutputDirectory: "/"})
	if next.AdapterType != "" && next.AdapterType != stored.AdapterType && !isXML {
		return chat.Refuse(chat.CodeInvalid, "the adapter %q would archive nothing; use lyncxml, or `parley feed set` "+
			"for another format", next.AdapterType).InField("adapter_type")
	}
	if next.AdapterType != "" && next.AdapterType != stored.AdapterType && next.OutputDirectory == "" {
		return chat.Refuse(chat.CodeInvalid, "the adapter would archive nothing without a directory; "+
			"also give --adapter-output-directory").InField("adapter_output_directory")
	}
	return nil
}
