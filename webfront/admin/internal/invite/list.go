package invite

import (
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

var statusFilter = core.Param{Name: "status", Doc: "only invitations with this status",
	Values: []string{adminapi.InviteeQueued, adminapi.InvitationSent, adminapi.InviteeFailed}}

// ListRoute returns the route that lists invitations.
func ListRoute(server *core.Server) core.Route {
	return core.Route{
		Method: "GET", Path: "/invitations", Right: roles.UserRead, Out: []adminapi.Invitation{},
		Params:  []core.Param{statusFilter, core.ResultSize, core.Skip},
		Summary: "The last mailed invitation of each account that cannot sign in yet, by account",
		Handle: func(w http.ResponseWriter, r *http.Request) error {
			all, status := invitationsIn(server.Pool.State()), r.URL.Query().Get(statusFilter.Name)
			all = slices.DeleteFunc(all, func(v adminapi.Invitation) bool { return status != "" && v.Status != status })
			from, to, err := core.PageOf(w, r, len(all))
			if err != nil {
				return err
			}
			return answer.JSON(w, http.StatusOK, all[from:to])
		},
	}
}

func invitationsIn(st *chat.State) []adminapi.Invitation {
	all := []adminapi.Invitation{}
	for account := range st.Users() {
		if owed, waits := st.OwedInvitation(account.URI); waits {
			all = append(all, adminapi.Invitation{
				User: owed.User, MailTo: owed.To, Status: adminapi.InviteeQueued, Since: owed.At.String(),
			})
			continue
		}
		record := st.MailRecord(account.URI)
		if record.Invitation == "" || canSignIn(st, &account) {
			continue
		}
		v := adminapi.Invitation{
			User: account.URI, MailTo: record.To, Status: adminapi.InvitationSent, Since: record.SettledAt.String(),
		}
		if v.Detail = endOfOwed(&record).failure(); v.Detail != "" {
			v.Status = adminapi.InviteeFailed
		}
		all = append(all, v)
	}
	return all
}
