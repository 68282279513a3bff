package admin

import (
	"context"
	"net/http"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) overviewRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/findings", Right: roles.PoolRead, Summary: "What parley doctor finds, with what to do",
			Out: []adminapi.Finding{}, Handle: a.getFindings},
		{Method: "GET", Path: "/pulse", Right: roles.PoolRead, Out: []adminapi.Minute{}, Handle: core.Show(a.minutes),
			Summary: "Posts, waits and people of the last hour, by minute, since the node that answers has started"},
		{Method: "GET", Path: "/upkeep", Right: roles.PoolRead, Summary: "The last backup and drill",
			Out: adminapi.Upkeep{}, Handle: a.getUpkeep},
	}
}

func (a *API) getFindings(w http.ResponseWriter, r *http.Request) error {
	if a.Examine == nil {
		return answer.JSON(w, http.StatusOK, []adminapi.Finding{})
	}
	var nodes []adminapi.NodeStatus
	var feeds []adminapi.FeedStatus
	var wg panics.WaitGroup
	wg.Go(func() { nodes = a.statuses(r.Context()) })
	wg.Go(func() { feeds = append([]adminapi.FeedStatus{}, a.core.FeedList(r.Context())...) })
	machines := a.machines(r.Context())
	wg.Wait()
	pool := core.Examined{Nodes: nodes, Machines: machines, Feeds: feeds, Regulated: a.regulated(a.Pool.State())}
	if core.CallerOf(r).May(roles.AdminRead) == nil {
		pool.FactorRule = new(a.factorRule(false))
	}
	if core.CallerOf(r).May(roles.UserRead) == nil {
		pool.Guests = guestsWhoMayChat(a.Pool.State())
	}
	found := a.Examine(pool)
	found = append(found, a.upgradeFindings(r, nodes)...)
	found = append(found, a.core.SubjectProblems(r)...)
	found = append(found, a.core.WithoutFiles(r)...)
	if core.CallerOf(r).May(roles.SupervisionRead) == nil {
		found = append(found, a.core.ReviewSummary(r).Findings()...)
	}
	if core.CallerOf(r).May(roles.WallRead) == nil {
		for _, x := range walls.Findings(walls.List(a.Pool.State(), walls.Few)) {
			found = append(found, adminapi.Finding{Check: "walls", OK: x.OK, Text: x.Text})
		}
	}
	return answer.JSON(w, http.StatusOK, found)
}

func guestsWhoMayChat(s *chat.State) (guests []adminapi.Guest) {
	for account := range s.Users() {
		if account.Info.GuestUntil != 0 && s.Enabled(account.URI) {
			guests = append(guests, adminapi.Guest{
				User: account.URI, Until: account.Info.GuestUntil.UTC(),
				PasswordSet: !directory.NoSecret(&account.Secret), MailRefused: s.MailRecord(account.URI).Refusal,
			})
		}
	}
	return guests
}

func (a *API) minutes() []adminapi.Minute {
	if a.Minutes == nil {
		return []adminapi.Minute{}
	}
	return a.Minutes()
}

const upkeepWithin = 90 * 24 * time.Hour

// upkeep remembers what was found in the log, so that each request reads only what is new.
type upkeep struct {
	mu    panics.Mutex
	found adminapi.Upkeep
	upTo  event.Offset
}

func (a *API) getUpkeep(w http.ResponseWriter, r *http.Request) error {
	found, err := a.lastUpkeep(r.Context())
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, found)
}

func (a *API) lastUpkeep(ctx context.Context) (adminapi.Upkeep, error) {
	u := &a.upkeep
	u.mu.LockLong()
	defer u.mu.Unlock()
	before, err := a.Log.At(a.Now() - event.Time(upkeepWithin))
	if err != nil {
		return adminapi.Upkeep{}, err
	}
	first, last := max(before, u.upTo)+1, a.Pool.State().Offset()
	events := auditindex.Range(first, last)
	if a.Index != nil {
		events = a.Index.Find(first, last, auditindex.All{auditindex.Kinds(event.KindAdminRead, event.KindCategoryCreated)})
	}
	err = events.Each(ctx, a.Log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.AdminRead:
			scheduled := strings.HasPrefix(string(e.By), string(event.NodePrincipal("")))
			if v.What == string(roles.BackupRun) && !scheduled {
				u.found.BackupAt, u.found.BackupBy = e.At.String(), e.By
			}
		case *event.CategoryCreated: // drills begin with one of their own (docs/operate/drills.md)
			if strings.HasPrefix(v.Info.Name, "drill-") && strings.HasSuffix(v.Info.Name, "-category") {
				u.found.DrillAt, u.found.DrillBy = e.At.String(), e.By
			}
		}
		u.upTo = e.Offset
		return nil
	})
	if err == nil {
		u.upTo = max(u.upTo, last)
	}
	return u.found, err
}
