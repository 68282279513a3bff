package ediscovery

import (
	"context"
	"encoding/json"
	"io/fs"
	"maps"
	"net/url"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/log/event"
)

// covering returns what a report under a checkpoint of some size needs for its verdict. Until the upgrade is finished,
// reports stay readable for the previous release.
func (p *Prover) covering(ctx context.Context, size int64, wanted bool) (proof.Covering, error) {
	losses, err := disclosure.Losses(ctx, p, p.Index, event.Offset(size))
	return proof.Covering{Cover: wanted && p.Views.State().Uses(event.Format06), Losses: losses}, err
}

// downloadReport gets the report on a barrier or a supervision, with its cover unless the query declines it, or the
// node is too old for that.
func downloadReport(ctx context.Context, c *apiclient.Client, query url.Values, collection, name, out string,
	read func(fs.FS) error,
) error {
	asked := url.Values{"cover": {"true"}}
	maps.Copy(asked, query)
	err := download(ctx, c, apiclient.Get(asked, collection, name, "proof"), out, read)
	if apiclient.IsUnknownParameter(err, "cover") {
		asked.Del("cover")
		return download(ctx, c, apiclient.Get(asked, collection, name, "proof"), out, read)
	}
	return err
}

// hasVerdictCover reports whether a proof of any kind has the cover that verifiers before 0.6 refuse.
func hasVerdictCover(dir fs.FS) bool {
	var statement struct{ Case proof.Case }
	content, err := fs.ReadFile(dir, proof.FileProof)
	return err == nil && json.Unmarshal(content, &statement) == nil && statement.Case.HasVerdictCover()
}
