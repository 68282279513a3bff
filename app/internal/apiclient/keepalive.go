package apiclient

import (
	"context"
	"maps"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
)

// doKeptAlive is Do for a request with KeepAlive.
func (c *Client) doKeptAlive(ctx context.Context, r Request, out any) error {
	streamed := r
	streamed.Query = url.Values{adminapi.KeepAliveParam: {"true"}}
	maps.Copy(streamed.Query, r.Query)
	answered := false
	err := c.Stream(ctx, streamed, func(line []byte) error {
		if len(line) == 0 {
			return nil
		}
		answered = true
		if out == nil {
			return nil
		}
		return decodeLine(line, out)
	})
	if err == nil && !answered { // a proxy can turn a broken connection into an orderly end
		return class.Errorf(ErrBroken, "the answer ended without a result; see the node's server log, and try again")
	}
	return err
}
