package node

import (
	"context"
	"time"

	"parley/log/event"
)

// purgeableUpTo returns the offset up to which all feeds have delivered expired messages. It is 0 while the review
// queue is behind, because even the oldest message may have been reported.
func (n *Node) purgeableUpTo() event.Offset {
	st := n.views.State()
	ctx, cancel := context.WithTimeout(n.run, 10*time.Second)
	defer cancel()
	err := n.views.Reviews.WaitFor(ctx, st.Offset())
	if ctx.Err() != nil {
		return 0
	}
	if err != nil {
		n.logger.Warn("the review queue cannot be read, so expired messages are kept", keyError, err)
		return 0
	}
	return n.archives.Delivered()
}
