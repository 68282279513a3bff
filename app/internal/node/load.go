package node

import (
	"parley/internal/front/admission"
	"parley/internal/front/delivery"
)

// peopleWaiting tells indexes and feeds when to yield.
type peopleWaiting struct{ queue *admission.Queue }

// Busy reports whether many people are signing in, or a message is on its way to a large room.
func (p peopleWaiting) Busy() bool { return delivery.CrowdsWait() || p.queue.Busy() }
