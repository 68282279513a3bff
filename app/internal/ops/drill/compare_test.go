package drill

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// growingNode answers as GET /node/digest does, while its log grows at a steady rate.
type growingNode struct {
	id           event.NodeID
	began        time.Time
	perSecond    float64
	delay        time.Duration // of each request
	stopsAt      event.Offset
	chain, state string // an empty state is never hashed
}

func (n *growingNode) offset() event.Offset {
	return min(n.stopsAt, 100+event.Offset(time.Since(n.began).Seconds()*n.perSecond))
}

func (n *growingNode) committed(context.Context) (event.Offset, error) {
	time.Sleep(n.delay)
	return n.offset(), nil
}

func (n *growingNode) digest(_ context.Context, at event.Offset) (adminapi.Digest, error) {
	time.Sleep(n.delay)
	passed := n.offset() > at
	for asked := time.Now(); n.offset() < at && time.Since(asked) < 5*time.Second; {
		time.Sleep(50 * time.Millisecond)
	}
	d := adminapi.Digest{Node: n.id, Offset: min(at, n.offset())}
	d.Chain = fmt.Sprint(n.chain, d.Offset)
	if !passed && d.Offset == at && n.state != "" {
		d.State = fmt.Sprint(n.state, at)
	}
	return d, nil
}

func TestComparison(t *testing.T) {
	for name, c := range map[string]struct {
		change func(third *growingNode)
		want   string // in the error
	}{
		"equal":                  {func(*growingNode) {}, "<nil>"},
		"far away":               {func(n *growingNode) { n.delay = time.Second }, "<nil>"},
		"another state":          {func(n *growingNode) { n.state = "x" }, ": state s"},
		"another log":            {func(n *growingNode) { n.chain = "x" }, ": chain c"},
		"another log that stops": {func(n *growingNode) { n.chain, n.stopsAt = "x", 90 }, "n3 differ at event 90"},
		"stuck":                  {func(n *growingNode) { n.stopsAt = 90 }, "could not be compared"},
		"without a state":        {func(n *growingNode) { n.state = "" }, "could not be compared"},
	} {
		for _, rate := range []float64{0, 0.3, 3, 240, 20_000} {
			synctest.Test(t, func(t *testing.T) {
				node := func(id event.NodeID) *growingNode {
					return &growingNode{id: id, began: time.Now(), perSecond: rate, delay: 30 * time.Millisecond,
						stopsAt: 1 << 40, chain: "c", state: "s"}
				}
				third := node("n3")
				c.change(third)
				mark, err := comparison{node("n1"), node("n2"), third}.run(t.Context(), DefaultWithin)
				if !strings.Contains(fmt.Sprint(err), c.want) || err == nil && (mark.State == "" || mark.Offset < 100) {
					t.Errorf("%s at %v events a second: %+v, %v", name, rate, mark, err)
				}
			})
		}
	}
}
