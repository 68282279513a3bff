//go:build !unix

package bench

import "errors"

func (p *process) pause() error { return errors.New("this system cannot pause a process") }

func (p *process) resume() error { return nil }

func lowerPriority() error { return nil }
