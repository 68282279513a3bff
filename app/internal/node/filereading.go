package node

import (
	"context"

	"parley/app/internal/node/filereading"
	"parley/internal/base/jobs"
	"parley/projections"
)

// fileReadingJobs returns the jobs that read the contents of shared files.
func (n *Node) fileReadingJobs() []jobs.Job {
	return filereading.Jobs(filereading.Config{
		Pool: n.agent, List: n.views.Files.Rows, Open: n.files.Checked, Read: n.fileReader.Read,
		Lexicons: n.agent.Policies.BlockingLexicons,
		Listed:   n.views.Files.Offset,
		Settle: func(ctx context.Context) error {
			if err := n.Settle(ctx); err != nil {
				return err
			}
			return n.views.Files.WaitFor(ctx, n.views.State().Offset())
		},
		IndexLags: func() bool { return n.views.Search.Lag() > projections.DefaultRun },
	})
}
