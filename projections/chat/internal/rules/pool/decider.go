// Package pool decides the commands about the pool itself: its nodes, format and keys, its policies and configuration,
// add-ins and archive feeds.
package pool

import "parley/projections/chat/internal/rules"

// Decider has a method for each command of this package. The table in package chat says who may give the command.
type Decider struct{ *rules.Decider }
