//go:build !linux

package flow

import "time"

func (c *Conn) waited() time.Duration { return time.Since(c.opened) }
