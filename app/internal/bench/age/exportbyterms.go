package age

import (
	"context"
	"errors"
	"os"

	"parley/app/internal/bench/consolepages"
	"parley/internal/base/wait"
)

const (
	exportOfPool  = "export of the whole pool"
	exportByTerms = "export of the whole pool by terms"
)

// compareExportByTerms exports all messages of the pool, first by terms, so that no cache favours that export.
func (t *trial) compareExportByTerms(ctx context.Context) error {
	if err := errors.Join(t.settle(ctx), wait.Sleep(ctx, min(t.options.Rest, archivesCheckedAfter))); err != nil {
		return err
	}
	out := t.path("pool.zip")
	terms := consolepages.RareWord + ` OR "side letter" OR (wire NEAR/5 offshore)`
	culled, err := t.writeProof(ctx, out, "case", "export", "--filter", terms)
	if err != nil {
		return err
	}
	if err := os.Remove(out); err != nil {
		return err
	}
	whole, err := t.writeProof(ctx, out, "case", "export")
	if err != nil {
		return err
	}
	wholeWall, wholeCPU, wholePeak := whole.figures(exportOfPool)
	wall, cpu, peak := culled.figures(exportByTerms)
	wall.Baseline, wall.Against, wall.RatioAtMost = wholeWall.Value, wall.Unit+", without terms", 1
	t.add(whole.size(exportOfPool), wholeWall, wholeCPU, wholePeak, culled.size(exportByTerms), wall, cpu, peak)
	return os.Remove(out)
}
