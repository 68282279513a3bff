package flow

import "parley/internal/base/panics"

// recorderOf returns the result of the handler's optional method Panics. Without a recorder, a panic ends the process.
func recorderOf(h Handler) *panics.Recorder {
	if contains, ok := h.(interface{ Panics() *panics.Recorder }); ok {
		return contains.Panics()
	}
	return nil
}

// Contain runs work for the flow, on any goroutine, and reports whether it has returned. After a panic it closes the
// flow, because what the application knows of it may be half changed. That holds for a flow that users share, too.
//
// Handler.Message and the functions of After and AsReader are contained. Opened and Closed are not: they change what
// all flows share, and a flow whose Closed has failed would keep its sessions for ever.
func (c *Conn) Contain(work func()) (returned bool) {
	err := c.panics.Run(panics.Place{Kind: panics.SIP}, work)
	if err != nil {
		c.panicked.Store(true)
		c.Close(ClosedPanic)
	}
	return err == nil
}

// Panicked reports whether Contain has closed the flow.
func (c *Conn) Panicked() bool { return c.panicked.Load() }

// containAsReader is Contain for the reader goroutine. It still does what earlier requests have left to After.
func (c *Conn) containAsReader(work func()) (returned bool) {
	returned = c.Contain(work)
	for done := returned; !done; {
		done = c.Contain(c.runAfter)
	}
	return returned
}
