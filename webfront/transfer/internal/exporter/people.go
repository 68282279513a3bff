package exporter

import (
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// exportedID returns the id of an account. A pool that may have nodes of version 0.2 writes files that they can read.
func (e *exporter) exportedID(user event.Principal) event.UserID {
	if !e.s.Uses(event.Format03) {
		return ""
	}
	return e.s.People().ID(user)
}

func (e *exporter) formerAddresses() error {
	if !e.s.Uses(event.Format03) {
		return nil
	}
	for o := range e.s.People().Former() {
		if err := e.w.Put(&exportformat.FormerAddress{User: o.Address, Until: o.Until.String(), ID: o.ID, DisplayName: o.Name}); err != nil {
			return err
		}
	}
	return nil
}
