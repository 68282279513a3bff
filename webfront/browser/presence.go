package browser

import (
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	maxObserved     = 100 // people whose presence one tab gets
	maxAddressBytes = 320
)

// observePresence sets the people whose presence the stream of a tab reports, on the node that has that stream.
func (c *call) observePresence() error {
	people, err := observedPeople(c.front.cfg.Pool.State(), c.r.URL.Query()["person"])
	if err != nil {
		return err
	}
	if c.tab() == "" {
		return chat.Refuse(chat.CodeInvalid, "tab is missing: send the name with which the stream was opened")
	}
	listens := c.front.listens(c.device)
	c.front.hub.Observe(&c.device.in, c.tab(), people)
	if c.sentAs() == question {
		return answer.JSON(c.w, http.StatusOK, holding{Listens: listens})
	}
	unsure := false
	for _, h := range c.ask(c.mayListen(listens)) {
		listens, unsure = listens || h.Listens, unsure || h.unsure
	}
	if unsure && !listens {
		return chat.Refuse(chat.CodeUnavailable, "the server that this browser listens to did not answer: try again")
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// observedPeople returns the users with some addresses, each once. It does not check that they exist.
func observedPeople(st *chat.State, addresses []string) ([]event.Principal, error) {
	if len(addresses) > maxObserved {
		return nil, chat.Refuse(chat.CodeInvalid, "ask for the presence of at most %d people", maxObserved)
	}
	people := make([]event.Principal, len(addresses))
	for i, address := range addresses {
		people[i] = event.UserPrincipal(address)
		if people[i] == "" || len(address) > maxAddressBytes {
			return nil, chat.Refuse(chat.CodeInvalid, "%.100q is not the address of a person", address)
		}
		if u, _ := st.User(people[i]); u.URI == people[i] {
			people[i] = u.URI // the stream keeps no copy of the text
		}
	}
	slices.Sort(people)
	return slices.Compact(people), nil
}

// setAway says whether the user of this browser is idle.
func (c *call) setAway() error {
	var in struct {
		Away bool `json:"away"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	publish := &chatcmd.PublishStatus{SignIn: c.in.SignIn}
	if in.Away {
		publish.Status.Detected = event.AvailabilityAway
	}
	if publish.Status != c.in.Status {
		if _, err := c.do(publish, event.CommandID{}); err != nil {
			return err
		}
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
