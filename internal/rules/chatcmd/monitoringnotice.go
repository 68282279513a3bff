package chatcmd

import "parley/log/event"

// SetMonitoringNotice sets the notice of monitoring. An empty text removes it.
type SetMonitoringNotice struct {
	Text string `wire:"1"`
}

// AcceptMonitoringNotice says that the caller accepts the notice of monitoring that they were shown.
type AcceptMonitoringNotice struct {
	Version event.Offset `wire:"1"`
}
