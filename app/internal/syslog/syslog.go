// Package syslog is the adapter of feeds that send security events to a SIEM: sign-ins, administration and privileged
// reads, as RFC 5424 messages over TCP or TLS. It sends no message texts, so such a feed is no archive.
//
// Syslog has no acknowledgement. A delivery therefore uses a connection of its own, and succeeds only if the receiver
// answers the end of that connection. Otherwise the feed sends the whole batch again: a record can arrive twice.
package syslog

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"net"
	"strconv"
	"strings"
	"time"

	"parley/compliance"
	"parley/log/event"
	"parley/projections/chat/feeds"
)

// Kind describes the adapter. Its options are address (HOST:PORT) with tls, or server (the name of a receiver in the
// node's configuration), and fingerprint, framing and max_size.
var Kind = compliance.Kind{
	Name:    feeds.SyslogAdapter,
	Targets: []string{"address", "tls", "server", "fingerprint", "framing", "max_size"},
	New:     newAdapter,
}

// adapter implements compliance.Adapter.
type adapter struct {
	receiver receiver
	newline  bool // a line feed ends each record, instead of a length before it
	maxBytes int  // of a message
}

func newAdapter(env compliance.Env, options *compliance.Options) (compliance.Adapter, error) {
	if env.Dir != "" {
		return nil, fmt.Errorf("a syslog feed has no files: %w", compliance.ErrNoReplay)
	}
	framing := options.Text("framing", "octet-counting")
	if framing != "octet-counting" && framing != "newline" {
		options.Fail("option framing is %q; use octet-counting or newline", framing)
	}
	size := options.Text("max_size", strconv.Itoa(defaultMessageBytes))
	maxBytes, err := strconv.Atoi(size)
	if err != nil || maxBytes < leastMessageBytes || maxBytes > mostMessageBytes {
		options.Fail("option max_size is %q; use a number of bytes from %d to %d",
			size, leastMessageBytes, mostMessageBytes)
	}
	server, err := serverOf(env, options)
	if err != nil {
		return nil, err
	}
	if env.Check && server.TLS != nil {
		if _, err := server.TLS(); err != nil {
			return nil, err
		}
	}
	to := receiver{SyslogServer: server, linger: time.Second, patience: 30 * time.Second}
	return &adapter{receiver: to, newline: framing == "newline", maxBytes: maxBytes}, nil
}

// serverOf returns the receiver that the options name.
func serverOf(env compliance.Env, options *compliance.Options) (compliance.SyslogServer, error) {
	pins := readPins(options)
	if name := options.Text("server", ""); name != "" {
		if options.Has("address") || options.Has("tls") {
			return compliance.SyslogServer{}, fmt.Errorf("server %q has its own address and uses TLS; "+
				"remove the options address and tls, or the option server", name)
		}
		server, err := env.SyslogServer(name)
		if pins != nil {
			server.TLS = pinned(server.TLS, pins)
		}
		return server, cmp.Or(err, options.Err())
	}
	for _, file := range []string{"ca", "ca_file", "cert_file", "key_file"} {
		if options.Has(file) {
			options.Fail("option %s is not supported: define the receiver in the nodes' configuration "+
				"(syslog_servers) and set option server to its name", file)
		}
	}
	server := compliance.SyslogServer{Address: options.Need("address")}
	if !isHostPort(server.Address) {
		options.Fail("option address is %q; use HOST:PORT, such as siem.contoso.test:514", server.Address)
	}
	switch secure := options.Bool("tls"); {
	case pins != nil && !secure:
		options.Fail("option fingerprint needs tls=true")
	case pins != nil:
		server.TLS = pinned(nil, pins)
	case secure:
		server.TLS = func() (*tls.Config, error) { return &tls.Config{}, nil }
	}
	return server, options.Err()
}

func isHostPort(address string) bool {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || strings.ContainsAny(host, " /") {
		return false
	}
	number, err := strconv.ParseUint(port, 10, 16)
	return err == nil && number != 0
}

// Name implements compliance.Adapter.
func (*adapter) Name() string { return feeds.SyslogAdapter }

// ServerAddress implements takeover.Server.
func (a *adapter) ServerAddress() string { return a.receiver.Address }

// ProbeServer implements takeover.Server. It delivers a batch without records.
func (a *adapter) ProbeServer(ctx context.Context, _ string) error {
	if err := a.receiver.send(ctx, nil); err != nil {
		return fmt.Errorf("syslog receiver %s: %w", a.receiver.Address, err)
	}
	return nil
}

// receiptPrefix begins the name in a receipt. The offset of the last record that the feed has sent follows, so that
// the next delivery can name that record on any node.
const receiptPrefix = "last-record-"

// Deliver implements compliance.Adapter. It keeps the records of one batch in memory.
func (a *adapter) Deliver(ctx context.Context, cut compliance.Cut,
	run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	previous, err := lastRecord(cut.PreviousName())
	if err != nil {
		return compliance.Receipt{}, err
	}
	var batch bytes.Buffer
	for e, err := range run {
		if err != nil {
			return compliance.Receipt{}, err
		}
		e = event.AsMatch(e)
		if !isSecurityEvent(e.Event) {
			continue
		}
		at := position{pool: poolOf(cut, &e), feed: cut.Feed, timeline: cut.Timeline, previous: previous}
		message, err := format(&e, at, a.maxBytes)
		if err != nil {
			return compliance.Receipt{}, fmt.Errorf("cannot format event %d: %w", e.Offset, err)
		}
		if a.newline {
			batch.WriteString(message + "\n")
		} else {
			batch.WriteString(strconv.Itoa(len(message)) + " " + message)
		}
		previous = e.Offset
	}
	if batch.Len() > 0 {
		if err := a.receiver.send(ctx, batch.Bytes()); err != nil {
			return compliance.Receipt{}, fmt.Errorf("syslog receiver %s: %w", a.receiver.Address, a.withAdvice(err))
		}
	}
	receipt := compliance.Receipt{Name: fmt.Sprintf("%s%d", receiptPrefix, previous)}
	// No proof needs the size and the hash, and they would confirm a guess of a client's address after its erasure.
	if !cut.Salted() {
		receipt.Bytes, receipt.SHA256 = uint64(batch.Len()), sha256.Sum256(batch.Bytes())
	}
	return receipt, nil
}

// withAdvice adds the likely causes to the error about a receiver that has broken the connection off. A receiver that
// wants octet counting does that at the first record without a length, and some others do if no line ends.
func (a *adapter) withAdvice(err error) error {
	if !errors.Is(err, errClosedEarly) {
		return err
	}
	framing, security := "newline", "TLS (--option tls=true)"
	if a.newline {
		framing = "octet-counting"
	}
	if a.receiver.TLS != nil {
		security = "a client certificate"
	}
	return fmt.Errorf("%w; it may expect another framing (--option framing=%s) or %s, or be restarting",
		err, framing, security)
}

// lastRecord returns the offset in the name of a receipt, 0 if the feed has no receipt yet.
func lastRecord(name string) (event.Offset, error) {
	if name == "" {
		return 0, nil
	}
	offset, err := strconv.ParseUint(strings.TrimPrefix(name, receiptPrefix), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the last receipt of the feed does not name a record: %w", err)
	}
	return event.Offset(offset), nil
}

// poolOf returns the address of the pool. The state before the first event does not have it yet.
func poolOf(cut compliance.Cut, e *event.Envelope) string {
	uri := cut.State().PoolURI()
	if formed, ok := e.Event.(*event.PoolFormed); ok {
		uri = formed.PoolURI
	}
	return strings.TrimPrefix(uri, "sip:")
}
