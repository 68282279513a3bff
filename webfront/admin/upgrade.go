package admin

import (
	"context"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/upgrade"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) upgradeRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/upgrade", Right: roles.PoolRead, Out: adminapi.Upgrade{}, Handle: a.getUpgrade,
			Summary: "Whether the upgrade is finished, what prevents that, and whose access it has widened"},
		{Method: "POST", Path: "/upgrade/finish", Right: roles.PoolChange, Out: adminapi.Upgrade{},
			Params:  []core.Param{core.WhatIf},
			Handle:  a.finishUpgrade,
			Summary: "Make the pool write the newest format; afterwards no node can go back to an earlier release"},
	}
}

func (a *API) getUpgrade(w http.ResponseWriter, r *http.Request) error {
	var nodes []adminapi.NodeStatus
	if !usesNewestFormat(a.Pool.State()) {
		nodes = a.statuses(r.Context())
	}
	u, err := a.upgradeStatus(r.Context(), core.CallerOf(r), nodes)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, u)
}

func (a *API) finishUpgrade(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	if s := a.Pool.State(); !usesNewestFormat(s) {
		// The log learns only after some seconds that a node is down, so the nodes are asked too.
		if obstacles := adminapi.UpgradeObstacles(a.statuses(r.Context())); len(obstacles) > 0 {
			return chat.RefuseUpgrade(obstacles)
		}
	}
	c := &chat.FinishUpgrade{Format: chat.NewestFormat()}
	for _, m := range a.Pool.Members() {
		c.Members = append(c.Members, m.ID)
	}
	return a.core.Submit(w, r, o, c, func(chat.Outcome) error {
		if err := a.core.CompleteHolds(r.Context()); err != nil {
			a.Logger.Warn("legal holds could not be completed with the upgrade; the leader does it later",
				core.KeyErr, chat.AsRefusal(err).Code) // the text can name a hold
		}
		return a.getUpgrade(w, r)
	})
}

// holdsToWiden returns the legal holds that get a wider reach, or former members, when the upgrade is finished.
func (a *API) holdsToWiden(ctx context.Context, s *chat.State) ([]string, error) {
	names := []string{}
	for _, widening := range s.HoldWidenings() {
		names = append(names, widening.Hold)
	}
	groups := a.core.Recipients().Memberships(ctx, s)
	for hold := range s.Holds().All() {
		if hold.Released {
			continue
		}
		missing, err := groups.MissingIn(&hold)
		if err != nil {
			return nil, err
		}
		if len(missing) > 0 {
			names = append(names, hold.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

func usesNewestFormat(s *chat.State) bool { return s.Format() == chat.NewestFormat() }

// upgradeStatus needs nodes, the status of all members, only while the upgrade is not finished.
func (a *API) upgradeStatus(ctx context.Context, c core.Caller, nodes []adminapi.NodeStatus) (adminapi.Upgrade, error) {
	s := a.Pool.State()
	u := adminapi.Upgrade{Format: s.Format(), NewestFormat: chat.NewestFormat(), Finished: usesNewestFormat(s),
		OldestRelease: chat.NewestFormat(), Obstacles: []string{}, Widened: []upgrade.Account{},
		HoldsToWiden: []string{}}
	if !u.Finished {
		u.Obstacles = adminapi.UpgradeObstacles(nodes)
	}
	if !u.Finished && c.May(roles.HoldRead) == nil {
		var err error
		if u.HoldsToWiden, err = a.holdsToWiden(ctx, s); err != nil {
			return u, err
		}
	}
	if !u.Finished && c.May(roles.UserRead) == nil {
		u.LostWaysIn = adminapi.LostWaysIn(s, a.Now())
	}
	if l, ok := a.Log.(upgrade.Log); ok { // otherwise no way back is promised
		var err error
		if u.OldestRelease, err = upgrade.OldestRelease(s, l); err != nil {
			return u, err
		}
	}
	widened, err := upgrade.Widened(ctx, s, a.Log, a.Index, a.Now())
	u.WidenedCount = len(widened)
	if c.May(roles.AdminRead) == nil {
		u.Widened = append(u.Widened, widened...)
	}
	return u, err
}

// upgradeFindings returns the console's findings about the upgrade.
func (a *API) upgradeFindings(r *http.Request, nodes []adminapi.NodeStatus) []adminapi.Finding {
	u, err := a.upgradeStatus(r.Context(), core.CallerOf(r), nodes)
	if err != nil {
		return []adminapi.Finding{{Check: "upgrade", Text: err.Error()}}
	}
	return u.Findings()
}
