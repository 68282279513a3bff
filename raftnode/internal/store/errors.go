package store

import (
	"errors"
	"fmt"

	"parley/log/event"
)

// ErrDamagedDB says that raft.db is damaged. It is of class event.ErrCorrupt, and has the same text.
var ErrDamagedDB = fmt.Errorf("%w", event.ErrCorrupt)

// Errors of a log that does not fit what this node or its pool has stored.
var (
	// ErrShortLog says that the log lacks entries that this node had stored. It is of class event.ErrCorrupt.
	ErrShortLog = fmt.Errorf("the log lacks entries that this node had stored: %w", event.ErrCorrupt)
	// ErrOtherLog says that the log has other entries than this node had stored. It is of class event.ErrCorrupt.
	ErrOtherLog = fmt.Errorf("the log has other entries than this node had stored: %w", event.ErrCorrupt)
	// ErrDisputed says that this node and its pool have committed different events.
	ErrDisputed = errors.New("this node has committed other events than its pool")
)
