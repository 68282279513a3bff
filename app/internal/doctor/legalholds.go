package doctor

import (
	"context"

	"parley/app/internal/apiclient"
	"parley/internal/admin/objects"
)

func askHolds(ctx context.Context, c *apiclient.Client) ([]objects.Hold, error) {
	var active []objects.Hold
	err := c.Do(ctx, apiclient.Get(nil, "holds"), &active)
	return active, err
}

// legalHolds reports holds that no longer cover whom their names suggest, such as after an account was made again.
func legalHolds(f Facts, out *findings) {
	for _, hold := range f.Holds {
		for _, note := range hold.Notes {
			out.bad("holds", "", "legal hold %q: %s (`parley hold set`)", hold.Hold, note)
		}
	}
}
