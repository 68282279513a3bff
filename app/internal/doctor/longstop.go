package doctor

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/node/deletion"
	"parley/internal/admin/adminapi"
)

// longestUsualStop is the longest gap between events that is more likely a stop than a wrong clock.
const longestUsualStop = 30 * 24 * time.Hour

// isPauseAfterStop reports whether the problem of a node is a pause of deletion after a stop, without an objection.
func isPauseAfterStop(problem string) bool {
	gap, isGap := deletion.Gap(problem)
	return isGap && gap <= longestUsualStop && strings.HasPrefix(problem, "deletion: ") &&
		!strings.Contains(problem, deletion.AlsoSeparator)
}

// askResumePreview returns what `parley pool resume` would do after a stop. Without a preview, the pause is a problem.
func askResumePreview(ctx context.Context, c *apiclient.Client, nodes []adminapi.NodeStatus) *adminapi.PoolResumed {
	paused := func(n adminapi.NodeStatus) bool { return slices.ContainsFunc(n.Problems, isPauseAfterStop) }
	if !slices.ContainsFunc(nodes, paused) {
		return nil
	}
	request := apiclient.Request{Method: http.MethodPost, Path: []string{"resume"}, Body: adminapi.ResumePool{},
		Query: url.Values{"what_if": {"true"}}}
	preview := new(adminapi.PoolResumed)
	if c.Do(ctx, request, preview) != nil {
		return nil
	}
	return preview
}

// pauseDelaysNothing reports whether the pool has a single pause, and nothing to delete.
func (f Facts) pauseDelaysNothing() bool {
	p := f.Resume
	if p == nil || p.Due == nil || len(p.Ended) != 1 || p.Opened || p.Clock != nil {
		return false
	}
	return p.Due.Messages+p.Due.Files+p.Due.Contents+len(p.Due.Backups)+len(p.Due.Uncounted) == 0
}

func longStop(f Facts, out *findings) {
	if f.pauseDelaysNothing() {
		*out = append(*out, Finding{Check: "deletion", OK: true, Advice: true,
			Text: f.Resume.Ended[0].Text + ". Then run `parley pool resume`. Until then, automatic deletion is " +
				"paused (nothing is due yet), and exports do not prove the time since the stop"})
	}
}
