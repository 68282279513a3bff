package cli

import (
	"cmp"
	"context"
	"fmt"

	"parley/app/internal/apiclient"
	"parley/internal/admin/dirimport"
	"parley/log/event"
)

// poolGroups tells an import which groups the pool has.
type poolGroups struct {
	client       *apiclient.Client
	byID, byName map[string]*dirimport.PoolGroup // nil until the file has a posixGroup
}

// find is a dirimport.FindGroup.
func (p *poolGroups) find(ctx context.Context, id, name string) (dirimport.PoolGroup, error) {
	if p.byID == nil {
		var groups []*dirimport.PoolGroup
		if err := p.client.Do(ctx, apiclient.Get(nil, "groups"), &groups); err != nil {
			return dirimport.PoolGroup{}, fmt.Errorf("read the groups of the pool: %w", err)
		}
		p.byID, p.byName = map[string]*dirimport.PoolGroup{}, map[string]*dirimport.PoolGroup{}
		for _, group := range groups {
			p.byID[group.ID] = group
			p.byName[event.FoldName(group.Name)] = group
		}
	}
	return *cmp.Or(p.byID[id], p.byName[event.FoldName(name)], &dirimport.PoolGroup{}), nil
}
