package transfer

import "parley/log/event"

// FormerAddress says who had an address up to a time: what was written under it until then is by that person.
type FormerAddress struct {
	Row         string          `json:"row"`
	User        event.Principal `json:"user" doc:"SIP address"`
	Until       string          `json:"until" doc:"time, included"`
	ID          event.UserID    `json:"id,omitempty" doc:"of the person, who may have an account; empty: it follows from the address and the name"`
	DisplayName string          `json:"display_name,omitempty" doc:"of a person without an account"`
}
