package chatcmd

import (
	"parley/log/event"
)

// SetContentPolicy creates a content policy or replaces its definition.
type SetContentPolicy struct {
	Name     string                  `wire:"1"`
	Info     event.ContentPolicyInfo `wire:"2"` // a refusal names a bad term by its position, from 1
	Revision event.Offset            `wire:"3"` // 0 skips the check for a concurrent change
	Create   bool                    `wire:"4"` // fail if the policy exists
}

// RemoveContentPolicy ends a content policy.
type RemoveContentPolicy struct {
	Name string `wire:"1"`
}
