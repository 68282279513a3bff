package doctor

import (
	"context"
	"slices"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
)

func (f *Facts) askMachines(ctx context.Context, c *apiclient.Client) error {
	before := time.Now()
	err := c.Do(ctx, apiclient.Get(nil, "machines"), &f.Machines)
	f.Within = time.Since(before) / 2
	f.Now = before.Add(f.Within)
	return optional(err)
}

// askMissingMachines asks the nodes that run, but have not told the asked node about their machines.
func (f *Facts) askMissingMachines(ctx context.Context, c *apiclient.Client) {
	known := f.known()
	// Clocks are compared through a node that both this machine and the asked node have heard.
	reference := sync.OnceValues(func() (m adminapi.Machine, err error) {
		err = c.Do(ctx, apiclient.Get(nil, "node", "machine"), &m)
		m.AskedMS = time.Now().UnixMilli()
		return m, err
	})
	var wg sync.WaitGroup
	for i, missing := range f.Machines {
		row := slices.IndexFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Node == missing.Node })
		if missing.Error == "" || row < 0 || f.Nodes[row].Version == "" {
			continue
		}
		wg.Go(func() {
			var m adminapi.Machine
			if c.AskNode(ctx, f.Nodes[row], apiclient.Get(nil, "node", "machine"), &m) != nil {
				return
			}
			m.AskedMS = time.Now().UnixMilli() // a node reads its clock last
			direct, err := reference()
			listed := slices.IndexFunc(known, func(k adminapi.Machine) bool { return k.Node == direct.Node })
			if err != nil || listed < 0 || m.Node != missing.Node {
				return
			}
			aheadOfReference := (m.ClockMS - m.AskedMS) - (direct.ClockMS - direct.AskedMS)
			m.ClockMS, m.AskedMS = known[listed].ClockMS+aheadOfReference, known[listed].AskedMS
			f.Machines[i] = m
		})
	}
	wg.Wait()
}
