package consolepages

import (
	"context"
	"io"
	"net/url"
	"time"

	"parley/app/internal/apiclient"
)

// RareTerms are terms for an eDiscovery export. They find only the messages with RareWord.
const RareTerms = RareWord + ` OR "side letter" OR (wire NEAR/5 offshore)`

// TimeExport downloads an eDiscovery export of the whole pool as the console does, and returns how many seconds that
// took. Empty terms export all messages.
func TimeExport(ctx context.Context, api *apiclient.Client, terms string) (float64, error) {
	query := url.Values{}
	if terms != "" {
		query.Set("filter", terms)
	}
	began := time.Now()
	err := api.Download(ctx, apiclient.Get(query, "case", "zip"), io.Discard)
	return time.Since(began).Seconds(), err
}
