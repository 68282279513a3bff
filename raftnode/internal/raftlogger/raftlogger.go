// Package raftlogger writes the log messages of hashicorp/raft to the server log.
package raftlogger

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Logger writes raft's log messages to a slog.Logger. Errors become warnings, because those that end the node go to
// Config.Fatal. Routine messages are written only at the level debug.
type Logger struct {
	hclog.Logger // discards; implements the methods that raft does not use
	to           *slog.Logger
	name         string
	implied      []any
}

// routine has the beginnings of what raft logs at each restart of a node and each election. The node reports the same
// events in its own words: that a member does not answer, and who leads.
var routine = []string{
	"failed to contact", "failed to heartbeat to", "failed to appendEntries to", "failed to pipeline appendEntries",
	"failed to start pipeline replication to", "failed to make requestVote RPC", "failed to decode incoming command",
	"failed to flush response", "failed to get previous log", "appendEntries rejected", "previous log term mis-match",
	"heartbeat timeout reached", "Election timeout reached", "rejecting vote request", "rejecting pre-vote request",
	"duplicate requestVote", "peer has newer term", "new leader elected",
	"pipelining replication", "aborting pipeline replication",
	"clearing log suffix", // entries of an earlier leader that were never committed
}

func isRoutine(msg string) bool {
	if strings.HasPrefix(msg, "failed to contact quorum") { // why a leader steps down
		return false
	}
	return slices.ContainsFunc(routine, func(start string) bool { return strings.HasPrefix(msg, start) })
}

// readable returns a value of a log message in a form for people.
func readable(value any) any {
	switch v := value.(type) {
	case hclog.Format:
		if len(v) > 0 {
			return fmt.Sprintf(fmt.Sprint(v[0]), v[1:]...)
		}
	case raft.Server:
		return string(v.ID)
	case error:
		return v
	case fmt.Stringer: // such as durations, and the Raft node itself
		return v.String()
	}
	return value
}

// New returns a logger whose lines have the attribute part=name.
func New(to *slog.Logger, name string) *Logger {
	return &Logger{Logger: hclog.NewNullLogger(), to: to, name: name}
}

// Log implements hclog.Logger.
func (l *Logger) Log(level hclog.Level, msg string, args ...any) {
	to := slog.LevelDebug
	switch level {
	case hclog.Info:
		to = slog.LevelInfo
	case hclog.Warn, hclog.Error:
		to = slog.LevelWarn
	}
	if isRoutine(msg) {
		to = slog.LevelDebug
	}
	ctx := context.Background()
	if !l.to.Enabled(ctx, to) {
		return
	}
	attrs := []any{"part", l.name}
	for i, a := range append(l.implied[:len(l.implied):len(l.implied)], args...) {
		if i%2 == 0 && slices.Contains([]any{slog.TimeKey, slog.LevelKey, slog.MessageKey, "node", "part"}, a) { // each line has them
			a = fmt.Sprint("raft-", a)
		}
		attrs = append(attrs, readable(a))
	}
	l.to.Log(ctx, to, "raft: "+msg, attrs...)
}

// The methods of hclog.Logger that raft calls.
func (l *Logger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *Logger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *Logger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *Logger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *Logger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }
func (l *Logger) IsTrace() bool                 { return false }
func (l *Logger) IsDebug() bool                 { return l.to.Enabled(context.Background(), slog.LevelDebug) }
func (l *Logger) IsInfo() bool                  { return l.to.Enabled(context.Background(), slog.LevelInfo) }
func (l *Logger) IsWarn() bool                  { return l.to.Enabled(context.Background(), slog.LevelWarn) }
func (l *Logger) IsError() bool                 { return l.IsWarn() }
func (l *Logger) ImpliedArgs() []any            { return l.implied }
func (l *Logger) Name() string                  { return l.name }
func (l *Logger) SetLevel(hclog.Level)          {}
func (l *Logger) GetLevel() hclog.Level         { return hclog.Debug }
func (l *Logger) With(args ...any) hclog.Logger {
	c := *l
	c.implied = append(l.implied[:len(l.implied):len(l.implied)], args...)
	return &c
}
func (l *Logger) Named(name string) hclog.Logger { return l.ResetNamed(l.name + "." + name) }
func (l *Logger) ResetNamed(name string) hclog.Logger {
	c := *l
	c.name = name
	return &c
}
