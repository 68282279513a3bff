package apiclient

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/class"
	"parley/log/event"
)

// Failing returns a client whose requests all fail with err.
func Failing(err error) *Client { return &Client{broken: err} }

// Get returns the request that reads a resource.
func Get(q url.Values, path ...string) Request {
	return Request{Method: http.MethodGet, Path: path, Query: q}
}

// Numbers returns a query with those of the numbers that are not 0.
func Numbers(all map[string]uint64) url.Values {
	q := url.Values{}
	for name, n := range all {
		if n != 0 {
			q.Set(name, strconv.FormatUint(n, 10))
		}
	}
	return q
}

// Each returns a function for Stream that decodes each line.
func Each[T any](use func(T) error) func([]byte) error {
	return func(line []byte) error {
		var v T
		if err := decodeLine(line, &v); err != nil {
			return err
		}
		return use(v)
	}
}

func decodeLine(line []byte, out any) error {
	if err := json.Unmarshal(line, out); err != nil {
		return fmt.Errorf("read the answer of the node: %w", err)
	}
	return nil
}

// SigningKey returns the public key that signs checkpoints, "" if the pool names none.
func (c *Client) SigningKey(ctx context.Context) (string, error) {
	var keys []objects.Key
	err := c.Do(ctx, Get(nil, "keys"), &keys)
	if i := slices.IndexFunc(keys, func(k objects.Key) bool { return k.State == objects.KeySigns }); i >= 0 {
		return keys[i].Key, err
	}
	return "", err
}

// Verify has a node verify its log.
func (c *Client) Verify(ctx context.Context, q url.Values, progress func(done, total event.Offset)) (res adminapi.VerifyResult, err error) {
	type line struct {
		adminapi.VerifyResult
		adminapi.VerifyProgress
	}
	err = c.Stream(ctx, Get(q, "log", "verify"), Each(func(l line) error {
		if res = l.VerifyResult; !res.OK {
			progress(l.Done, l.Total)
		}
		return nil
	}))
	if err == nil && !res.OK {
		err = class.Errorf(ErrUnavailable, "the node ended its answer without a result; try again")
	}
	return res, err
}

// State gets the state of the pool at an offset or a time, as lines of JSON. With a room, it gets only that, with its last messages.
func (c *Client) State(ctx context.Context, at, room string, messages int, progress func(done, total event.Offset), show func([]byte) error) error {
	q := url.Values{"at": {at}, "messages": {strconv.Itoa(messages)}}
	if room != "" {
		q.Set("room", room)
	}
	return c.Stream(ctx, Get(q, "log", "state"), func(line []byte) error {
		if bytes.HasPrefix(line, []byte(`{"done":`)) {
			return Each(func(v adminapi.VerifyProgress) error { progress(v.Done, v.Total); return nil })(line)
		}
		return show(line)
	})
}
