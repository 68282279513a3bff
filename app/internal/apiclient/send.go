package apiclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// sendToNode is send, also to the address that the node had before listen.admin.
func (c *Client) sendToNode(ctx context.Context, h *http.Client, base string, r Request, body []byte) (*http.Response, error) {
	resp, err := c.send(ctx, h, base, r, body)
	if before := c.before[base]; before != "" && isSilent(err) {
		if resp, err := c.send(ctx, h, before, r, body); !isSilent(err) && !errors.Is(err, ErrElsewhere) {
			return resp, err
		}
	}
	return resp, err
}

// namesInQuery moves the names that a proxy may refuse or rewrite from the path of a request into its query.
func namesInQuery(r Request) Request {
	query := url.Values{}
	maps.Copy(query, r.Query)
	r.Path, r.Query = slices.Clone(r.Path), query
	for i, name := range r.Path {
		if answer.UnsafeInPath(name) {
			r.Path[i] = answer.Placeholder
			query.Add(answer.InPath, name)
		}
	}
	return r
}

// send sends the request to one address. It returns only successful answers; the caller must close the body.
func (c *Client) send(ctx context.Context, h *http.Client, base string, r Request,
	body []byte) (*http.Response, error) {
	r = namesInQuery(c.withNode(r))
	segments := make([]string, len(r.Path))
	for i, s := range r.Path {
		segments[i] = answer.EscapeSegment(s)
	}
	u := base + adminapi.Prefix + "/" + strings.Join(segments, "/")
	if c.purpose != "" && r.Method == http.MethodGet {
		query := url.Values{"purpose": {c.purpose}}
		maps.Copy(query, r.Query)
		r.Query = query
	}
	if len(r.Query) > 0 {
		u += "?" + r.Query.Encode()
	}
	var content io.Reader = bytes.NewReader(body)
	if r.Upload != nil {
		file, err := r.Upload()
		if err != nil {
			return nil, err
		}
		content = file // the transport closes it
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, u, content)
	if err != nil {
		return nil, err
	}
	if r.Upload != nil {
		req.Header.Set("Content-Type", "application/x-ndjson")
		req.Header.Set("Expect", "100-continue")
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if r.Key != "" {
		req.Header.Set(adminapi.KeyHeader, r.Key)
	}
	resp, err := h.Do(req)
	if err != nil {
		return nil, c.classify(base, err)
	}
	if resp.StatusCode < 300 {
		c.passWarnings(resp.Header)
		if nodes := resp.Header.Get(adminapi.UnconfirmedHeader); nodes != "" && r.Unconfirmed != nil {
			r.Unconfirmed(nodes)
		}
		for _, next := range resp.Header.Values(adminapi.MoreHeader) {
			if r.More != nil {
				r.More(next)
			}
		}
		return resp, nil
	}
	defer resp.Body.Close() //nolint:errcheck // the body was read
	p := &adminapi.Problem{}
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxProblem)).Decode(p); err != nil || p.Detail == "" {
		if resp.StatusCode == http.StatusRequestEntityTooLarge {
			return nil, fmt.Errorf("%s answered %s: a proxy limits the size of requests; "+
				"name a node itself with --server, or see 'parley manual operate/reverse-proxy#large-requests'",
				base, resp.Status)
		}
		if resp.StatusCode >= http.StatusBadGateway && resp.StatusCode <= http.StatusGatewayTimeout {
			why := "a proxy answered " + resp.Status + " in the place of a node"
			return nil, &unavailable{host: req.URL.Host, why: why, answered: true}
		}
		return nil, fmt.Errorf("%s answered %s, which is not an answer of the admin API; give the HTTPS address of a node (listen.https)", base, resp.Status)
	}
	if errors.Is(p, chat.ErrUnavailable) {
		pause := time.Duration(p.RetryAfter) * time.Second
		return nil, &unavailable{host: req.URL.Host, why: p.Detail, answered: true, pause: pause}
	}
	if err := explainUnknown(req.URL.Host, p); err != nil {
		return nil, err
	}
	if p.Cause == chat.CauseOtherAddress {
		return nil, class.Errorf(ErrElsewhere, "%s: %s, with which the node was started", req.URL.Host, p.Detail)
	}
	if p.Status == http.StatusUnauthorized {
		return nil, class.Errorf(p, "%s does not accept the credential: it is unknown, expired or revoked; give another one with --credentials FILE", base)
	}
	return nil, p
}
