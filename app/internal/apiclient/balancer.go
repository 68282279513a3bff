package apiclient

import (
	"context"
	"errors"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
)

// A node before version 0.4 redirects some requests to the node that must serve them. A client outside a load balancer
// may not reach that node, or not trust its certificate. It then asks the balancer again until another node answers.

const (
	askAgainWithin = 5 * time.Second // a balancer takes some seconds to notice that a node is ready again
	askAgainEvery  = 50 * time.Millisecond
	balancerProbes = 10
)

// deadEnd is the error of a redirect to an address that the request has not reached, so that nothing was done.
type deadEnd struct{ error }

func (d deadEnd) Unwrap() error { return d.error }

var errRedirected = errors.New("redirected again")

// sendUntilServed is sendToNode, also for the address of a load balancer.
func (c *Client) sendUntilServed(ctx context.Context, h *http.Client, base string, r Request,
	body []byte) (*http.Response, error) {
	resp, first := c.sendToNode(ctx, h, base, r, body)
	if len(c.urls) > 1 || !errors.As(first, new(deadEnd)) {
		return resp, first
	}
	staying := *h
	staying.CheckRedirect = func(*http.Request, []*http.Request) error { return errRedirected }
	for began := time.Now(); time.Since(began) < c.askAgainWithin; {
		if err := wait.Sleep(ctx, askAgainEvery); err != nil {
			return nil, err
		}
		h.CloseIdleConnections() // some balancers choose a node for each connection
		if resp, err := c.sendToNode(ctx, &staying, base, r, body); !errors.Is(err, errRedirected) {
			return resp, err
		}
	}
	return nil, first
}

// Balanced reports whether the client has only one address, and several nodes were seen to answer there.
func (c *Client) Balanced(ctx context.Context) bool {
	if len(c.urls) != 1 {
		return false
	}
	var first adminapi.NodeStatus
	for range balancerProbes {
		var answering adminapi.NodeStatus
		c.http.CloseIdleConnections()
		switch err := c.Do(ctx, Get(nil, "node"), &answering); {
		case err != nil: // a balancer may refuse a request just after a node has restarted
			continue
		case first.Node == "":
			first = answering
		case first.Node != answering.Node:
			return true
		}
	}
	return false
}
