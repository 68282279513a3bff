package apiclient

import (
	"maps"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// withNode adds to a request the node that shall answer it, whichever node gets it.
func (c *Client) withNode(r Request) Request {
	if c.node != "" {
		query := url.Values{adminapi.NodeParam: {string(c.node)}}
		maps.Copy(query, r.Query)
		r.Query = query
	}
	return r
}

// OfNode returns a client whose requests are answered by one node, also behind a load balancer. It is only for routes
// with adminapi.NodeParam. An empty id means any node.
func (c *Client) OfNode(id event.NodeID) *Client {
	named := *c
	named.node = id
	return &named
}

// StayWith is OfNode for the node that has answered the first request of a command, so that a load balancer does not
// spread the other requests.
func (c *Client) StayWith(id event.NodeID) *Client {
	if c.node != "" || !c.oneServer {
		return c
	}
	return c.OfNode(id)
}
