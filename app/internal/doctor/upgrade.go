package doctor

import (
	"context"
	"errors"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// askUpgrade returns how far the pool's upgrade is. It returns nil if the node that answers is of an earlier release,
// or cannot answer now; other checks report such a node.
func askUpgrade(ctx context.Context, c *apiclient.Client) (*adminapi.Upgrade, error) {
	u := new(adminapi.Upgrade)
	err := c.Do(ctx, apiclient.Get(nil, "upgrade"), u)
	if errors.Is(err, chat.ErrNotFound) || errors.Is(err, apiclient.ErrUnavailable) {
		return nil, nil
	}
	return u, err
}

// upgrade reminds of an upgrade that is not finished, and names the accounts whose access it has widened.
func upgrade(f Facts, out *findings) {
	if f.Upgrade == nil {
		return
	}
	for _, x := range f.Upgrade.Findings() {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Text: x.Text})
	}
}
