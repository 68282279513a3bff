package directories

import (
	"context"

	"parley/internal/base/ldapconn"
	"parley/internal/base/panics"
	"parley/projections/chat"
)

// unavailableServers says which servers of a directory cannot be used, and why. Without this check, failover would hide
// that a server is gone until the last one fails too. It does not bind, so it cannot lock the reading account.
func unavailableServers(ctx context.Context, src *chat.Source) []string {
	urls := src.Info.URLs()
	if len(urls) < 2 { // the sync itself fails if the only server is gone
		return nil
	}
	failures := make([]error, len(urls))
	var tried panics.WaitGroup
	for i, url := range urls {
		tried.Go(func() {
			c, err := ldapconn.Dial(ctx, ldapconn.Server{URL: url, CA: []byte(src.Info.CA)})
			if err != nil {
				failures[i] = err
				return
			}
			c.Close()
		})
	}
	tried.Wait()
	var causes []string
	for _, err := range failures {
		if err != nil {
			causes = append(causes, err.Error())
		}
	}
	return causes
}
