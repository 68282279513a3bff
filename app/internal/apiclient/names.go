package apiclient

import (
	"context"
	"net/url"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
)

// namesWithin limits each request for names. Output can do without them, so it does not wait for a busy pool.
const namesWithin = 10 * time.Second

// Names returns the names of objects by their ids, without those that the caller may not see.
func (c *Client) Names(ctx context.Context, ids []string) (map[string]string, error) {
	unrecorded := *c
	unrecorded.purpose = "" // only recorded reads take one
	names := map[string]string{}
	for chunk := range slices.Chunk(ids, adminapi.MaxNames) {
		var found []adminapi.Name
		limited, cancel := context.WithTimeout(ctx, namesWithin)
		err := unrecorded.Do(limited, Get(url.Values{"id": chunk}, "names"), &found)
		cancel()
		if err != nil {
			return nil, err
		}
		for _, name := range found {
			names[name.ID] = name.Name
		}
	}
	return names, nil
}
