package cli

import (
	"context"
	"maps"
	"net/url"
	"slices"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/verbs"
)

// sendForPeople is send, but output for people includes the texts that are no messages even without --all-texts.
// Output in JSON does not, because scripts take each entry for a message.
func (r *verbRun) sendForPeople(ctx context.Context, req apiclient.Request) error {
	key := verbs.AllTexts.Key()
	hasOption := slices.ContainsFunc(r.v.Options, func(o verbs.Option) bool { return o.Key() == key })
	if !hasOption || r.a.JSON || req.Query.Has(key) {
		return r.send(ctx, req)
	}
	wider := req
	wider.Query = url.Values{key: {"true"}}
	maps.Copy(wider.Query, req.Query)
	err := r.send(ctx, wider)
	if apiclient.IsUnknownParameter(err, key) { // a node of release 0.3 or earlier
		return r.send(ctx, req)
	}
	return err
}
