package apiclient

import (
	"maps"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// namedNode is the node that shall answer the requests of a client, whichever node gets them.
type namedNode struct {
	id       event.NodeID // empty: any
	optional bool         // a node before version 0.7, which cannot pass the request on, may answer itself
}

func (n namedNode) addTo(r Request) Request {
	if n.id != "" {
		query := url.Values{adminapi.NodeParam: {string(n.id)}}
		maps.Copy(query, r.Query)
		r.Query = query
	}
	return r
}

// OfNode returns a client whose requests are answered by one node, also behind a load balancer. It is only for routes
// with adminapi.NodeParam. An empty id means any node.
func (c *Client) OfNode(id event.NodeID) *Client {
	named := *c
	named.node = namedNode{id: id}
	return &named
}

// StayWith is OfNode for the node that has answered the first request of a command, so that a load balancer does not
// spread the other requests.
func (c *Client) StayWith(id event.NodeID) *Client {
	if c.node.id != "" || !c.oneServer {
		return c
	}
	staying := *c
	staying.node = namedNode{id: id, optional: true}
	return &staying
}
