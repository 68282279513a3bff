package admin

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"parley/internal/answer"
	"parley/internal/upgrade"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Upgrade says how far the upgrade of a pool is.
type Upgrade struct {
	Format        string `json:"format" doc:"format of the data that the pool writes, such as 0.3"`
	NewestFormat  string `json:"newest_format" doc:"format that the version of the answering node can write"`
	Finished      bool   `json:"finished" doc:"the pool writes the newest format"`
	OldestRelease string `json:"oldest_release" doc:"oldest release that a node can still be started with"`

	Obstacles []string `json:"obstacles" doc:"the nodes that prevent finishing the upgrade, each with the reason"`

	WidenedCount int               `json:"widened_count" doc:"number of accounts whose access the upgrade has widened"`
	Widened      []upgrade.Account `json:"widened" doc:"these accounts; empty without the right admin.read"`
}

func (a *API) upgradeRoutes() []route {
	return []route{
		{method: "GET", path: "/upgrade", right: roles.PoolRead, out: Upgrade{}, handle: a.getUpgrade,
			summary: "Whether the upgrade is finished, what prevents that, and whose access it has widened"},
		{method: "POST", path: "/upgrade/finish", right: roles.PoolChange, out: Upgrade{}, params: []param{whatIf},
			handle:  a.finishUpgrade,
			summary: "Make the pool write the newest format; afterwards no node can go back to an earlier release"},
	}
}

func (a *API) getUpgrade(w http.ResponseWriter, r *http.Request) error {
	var nodes []NodeStatus
	if !usesNewestFormat(a.Pool.State()) {
		nodes = a.statuses(r.Context())
	}
	u, err := a.upgradeStatus(r.Context(), callerOf(r), nodes)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, u)
}

func (a *API) finishUpgrade(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	if s := a.Pool.State(); !usesNewestFormat(s) {
		// The log learns only after some seconds that a node is down, so the nodes are asked too.
		if obstacles := UpgradeObstacles(a.statuses(r.Context())); len(obstacles) > 0 {
			return chat.RefuseUpgrade(obstacles)
		}
	}
	c := &chat.FinishUpgrade{Format: chat.NewestFormat()}
	for _, m := range a.Pool.Members() {
		c.Members = append(c.Members, m.ID)
	}
	return a.submit(w, r, o, c, func(chat.Outcome) error { return a.getUpgrade(w, r) })
}

func usesNewestFormat(s *chat.State) bool { return s.Format() == chat.NewestFormat() }

// UpgradeObstacles describes each node whose status prevents finishing the upgrade to this version.
func UpgradeObstacles(nodes []NodeStatus) []string {
	obstacles := []string{}
	for _, n := range nodes {
		switch {
		case n.State == StateOutside:
		case n.State == StateDown:
			obstacles = append(obstacles, fmt.Sprintf("%s is down", n.Node))
		case n.Version == "":
			obstacles = append(obstacles, fmt.Sprintf("%s does not report its version", n.Node))
		case !event.Knows(n.Version, "v"+chat.NewestFormat()):
			obstacles = append(obstacles, fmt.Sprintf("%s runs version %s", n.Node, n.Version))
		}
	}
	return obstacles
}

// upgradeStatus needs nodes, the status of all members, only while the upgrade is not finished.
func (a *API) upgradeStatus(ctx context.Context, c caller, nodes []NodeStatus) (Upgrade, error) {
	s := a.Pool.State()
	u := Upgrade{Format: s.Format(), NewestFormat: chat.NewestFormat(), Finished: usesNewestFormat(s),
		OldestRelease: chat.NewestFormat(), Obstacles: []string{}, Widened: []upgrade.Account{}}
	if !u.Finished {
		u.Obstacles = UpgradeObstacles(nodes)
	}
	if l, ok := a.Log.(upgrade.Log); ok { // otherwise no way back is promised
		var err error
		if u.OldestRelease, err = upgrade.OldestRelease(s, l); err != nil {
			return u, err
		}
	}
	widened, err := upgrade.Widened(ctx, s, a.Log, a.Index, a.Now())
	u.WidenedCount = len(widened)
	if c.may(roles.AdminRead) == nil {
		u.Widened = append(u.Widened, widened...)
	}
	return u, err
}

// upgradeFindings returns the console's findings about the upgrade.
func (a *API) upgradeFindings(r *http.Request, nodes []NodeStatus) []Finding {
	u, err := a.upgradeStatus(r.Context(), callerOf(r), nodes)
	if err != nil {
		return []Finding{{Check: "upgrade", Text: err.Error()}}
	}
	return u.Findings()
}

// Findings returns what `parley doctor` and the console say about the upgrade.
func (u Upgrade) Findings() []Finding {
	found := []Finding{{Check: "upgrade", OK: u.Finished, Text: u.Summary()}}
	for _, account := range u.Widened {
		found = append(found, Finding{Check: "access", Text: account.Advice()})
	}
	if u.WidenedCount > len(u.Widened) {
		found = append(found, Finding{Check: "access", Text: fmt.Sprintf("the upgrade from 0.2 has opened the console "+
			"to accounts that have a role and no valid token (%d); an administrator or auditor gets their names with "+
			"`parley pool upgrade status`", u.WidenedCount)})
	}
	return found
}

// Summary says how far the upgrade is, and what to do next.
func (u Upgrade) Summary() string {
	if u.Finished {
		return fmt.Sprintf("the pool writes the newest format, %s; earlier releases cannot open its data", u.Format)
	}
	back := fmt.Sprintf("nodes can still go back to release %s", u.OldestRelease)
	if u.OldestRelease == u.NewestFormat {
		back = "earlier releases cannot open its data any more"
	}
	next := "When you want to keep this version"
	if len(u.Obstacles) > 0 {
		next = "Not all nodes are ready for the last step: " + strings.Join(u.Obstacles, "; ") + ". When they are"
	}
	return fmt.Sprintf("the upgrade to %s is not finished: the pool writes format %s, and %s. "+
		"%s, run `parley pool upgrade finish`", u.NewestFormat, u.Format, back, next)
}
