// Package takeover has what the nodes need to move an archive feed from one owner to the next: what they tell each
// other, who is next, and the watch over a delivery that may hang. Package compliance has the steps.
//
// The notices only choose a node. The epoch in the audit log decides who owns a feed, so a notice that is lost or old
// costs time, and nothing else.
package takeover

import (
	"cmp"
	"context"
	"slices"
)

// Node is a node, as the takeover of its feeds uses it.
type Node interface {
	// Probe finds out whether this node could deliver a feed now. The error says why the result is below Unprovable.
	// It may hang.
	Probe(ctx context.Context, feed string) (Reach, error)
	// Server identifies the server to which this node would deliver a feed, as its configuration has it. It is 0 for a
	// directory.
	Server(feed string) uint32
	// CatchUp returns when this node's state has all that the pool had committed before the call.
	CatchUp(ctx context.Context) error
	// Tell replaces the notice of this node about a feed.
	Tell(feed string, notice Notice)
	// Told returns the last notice of another node about a feed.
	Told(node, feed string) Notice
	// IsDrained reports whether a node is drained. That may be this node.
	IsDrained(node string) bool
}

// Server is an adapter that delivers to a server which has nothing of the feed to show but its address.
type Server interface {
	ServerAddress() string
	// ProbeServer does all that a delivery does, but sends no event.
	ProbeServer(ctx context.Context, poolURI string) error
}

// Reach is what a node has shown about the destination of a feed. Greater is better. The numbers are in notices.
type Reach uint8

// The results of a probe.
const (
	Unknown     Reach = iota
	Unreachable       // it cannot reach the destination, or cannot write to it
	Different         // it has something else under the name of the destination, such as an old copy
	Chosen            // it can write to a place that lacks the last delivery, but that an operator has chosen
	Unprovable        // the adapter cannot show where it delivers
	Same              // it can write to the destination that has the feed's deliveries
)

// Offer is why an owner wants to give its feed away. The numbers are in notices.
type Offer uint8

// The reasons of an offer.
const (
	NoOffer Offer = iota
	Drained
	Failing
	Hung
)

// Notice is what a node tells the others about one feed. The zero value says nothing.
type Notice struct {
	Epoch uint64 // of the ownership that the notice is about

	// From the owner.
	Offer     Offer
	Server    uint32 // see Node.Server
	Successor string // the node that may claim the feed now; the owner has stopped delivering

	// From the other nodes.
	Reach Reach
}

// Candidate is a node that might get a feed.
type Candidate struct {
	ID      string
	Reach   Reach
	Drained bool
}

// Best returns the candidate that should get a feed, among those that have shown at least a Reach. All nodes that have
// the same notices choose the same one.
func Best(candidates []Candidate, least Reach) (best Candidate, found bool) {
	qualified := slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool { return c.Reach < least })
	if len(qualified) == 0 {
		return Candidate{}, false
	}
	return slices.MinFunc(qualified, func(a, b Candidate) int {
		switch {
		case a.Reach != b.Reach:
			return cmp.Compare(b.Reach, a.Reach)
		case a.Drained == b.Drained:
			return cmp.Compare(a.ID, b.ID)
		case a.Drained:
			return 1
		}
		return -1
	}), true
}
