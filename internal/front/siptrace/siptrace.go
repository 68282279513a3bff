// Package siptrace has what the nodes, the admin API and the command line exchange for a trace of SIP messages. The
// texts in a Record are redacted by the node that saw the message: see sipfront/internal/trace.
package siptrace

import (
	"context"
	"fmt"
	"strings"
	"time"

	"parley/log/event"
)

// Limits of a trace.
const (
	DefaultDuration = 10 * time.Minute
	MaxDuration     = time.Hour
	MaxBytes        = 64 << 20 // of all records, as text
	KeyBytes        = 32
	// AliveEvery is the longest time between two records of a stream, so that proxies keep it open.
	AliveEvery = 10 * time.Second
)

// Request says whose messages are traced: those of a user, or those of an IP address.
type Request struct {
	User    string `json:"user,omitempty" doc:"address of the user, who needs no account"`
	Address string `json:"address,omitempty" doc:"IP address of the client, instead of user"`
	Seconds int    `json:"seconds,omitempty" doc:"duration, at most 3600; default: 600"`
}

// NodeRequest is a Request that is on record, for one node. All nodes of a trace get the same key, so that their
// pseudonyms agree. The key is never stored, and no administrator gets it.
type NodeRequest struct {
	Request
	Key []byte `json:"key" doc:"random key of the pseudonyms"`
}

// Source traces one node until ctx ends, the time is over or emit fails. Its first record is Started, and its last
// one is Ended if the time is over.
type Source func(ctx context.Context, r NodeRequest, emit func(Record) error) error

// Kind is the kind of a Record.
type Kind string

// The kinds.
const (
	Started  Kind = "started"  // the node traces from now on
	Untraced Kind = "untraced" // the node does not trace; Text says why
	Ended    Kind = "ended"    // the node has traced until the end
	Full     Kind = "full"     // the trace ends, because it has MaxBytes
	Warning  Kind = "warning"  // the trace runs, but may not be the one that was meant; Text says why
	Alive    Kind = "alive"    // nothing has happened
	Dropped  Kind = "dropped"  // Count records are missing; Text says why
	Received Kind = "received" // Text is a message of the client
	Sent     Kind = "sent"     // Text is a message to the client
	Refused  Kind = "refused"  // Text is why a request or a connection was refused, or a TLS handshake failed
	Closed   Kind = "closed"   // Text is why the connection ended
)

// Record is one entry of a trace.
type Record struct {
	At        string       `json:"at" doc:"by the node's clock"`
	Node      event.NodeID `json:"node"`
	Kind      Kind         `json:"kind" doc:"such as received, sent, refused or closed; alive: nothing happened"`
	Transport string       `json:"transport,omitempty" doc:"TCP, TLS or UDP"`
	Peer      string       `json:"peer,omitempty" doc:"pseudonym of the peer's IP address, and its port"`
	Anonymous bool         `json:"anonymous,omitempty" doc:"the connection named no user, so it may be anybody's"`
	Text      string       `json:"text,omitempty" doc:"the redacted message, or a cause"`
	Ignored   []string     `json:"ignored,omitempty" doc:"the parts of a received message that parley does not read"`
	Count     int          `json:"count,omitempty" doc:"number of dropped records"`
}

// Time formats the time of a record.
func Time(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// String returns the record as it is in the file of a trace.
func (r Record) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "=== %s %s %s", r.At, r.Node, r.Kind)
	if r.Peer != "" {
		fmt.Fprintf(&b, " %s %s", r.Transport, r.Peer)
	}
	if r.Anonymous {
		b.WriteString(" (user unknown)")
	}
	if r.Count > 0 {
		fmt.Fprintf(&b, " %d", r.Count)
	}
	switch {
	case r.Kind == Received || r.Kind == Sent:
		b.WriteString("\n" + strings.TrimRight(r.Text, "\n"))
	case r.Text != "":
		b.WriteString(": " + r.Text)
	}
	for _, part := range r.Ignored {
		b.WriteString("\n!!! ignored: " + part)
	}
	return b.String() + "\n\n"
}
