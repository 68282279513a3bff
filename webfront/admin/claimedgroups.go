package admin

import (
	"net/http"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// acceptedGroups is the answer to POST /users/{user}/accept-groups.
type acceptedGroups struct {
	User   event.Principal `json:"user"`
	Offset event.Offset    `json:"offset"`
}

func (a *API) acceptGroups(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	user, err := account(a.Pool.State(), r)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chatcmd.AcceptGroups{User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, acceptedGroups{User: user, Offset: out.Offset})
	})
}
