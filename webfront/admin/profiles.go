package admin

import (
	"net/http"

	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// clearedProfile is the answer to DELETE /users/{user}/profile.
type clearedProfile struct {
	User   event.Principal `json:"user"`
	Offset event.Offset    `json:"offset"`
}

func (a *API) clearProfile(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	user, err := objects.Author(s, r.PathValue("user"))
	if err != nil {
		return err
	}
	people := s.People().Meant(user, s.At())
	if len(people) == 0 {
		return chat.Refuse(chat.CodeNotFound, "nobody has had the address %s", user.Address())
	}
	if len(people) > 1 {
		return chat.Refuse(chat.CodeConflict, "several people have had this address; give one of the ids %q", people)
	}
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chatcmd.ClearProfile{Person: people[0]}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, clearedProfile{User: user, Offset: out.Offset})
	})
}
