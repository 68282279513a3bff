package syslog

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"parley/compliance"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
)

// receiver is where a feed sends its records.
type receiver struct {
	compliance.SyslogServer
	linger   time.Duration // for which the receiver must keep the connection open after it has all records
	patience time.Duration // for each step of a delivery
}

// chunkBytes is how much must be written within the patience.
const chunkBytes = 64 << 10

var errClosedEarly = errors.New("it closed the connection before the end of the delivery")

// send writes a batch to a new connection. It returns nil only if all of this has happened, in this order:
//
//  1. The receiver's machine has acknowledged every byte.
//  2. The connection has stayed open for r.linger. So the close in step 3 is an answer, and not a shutdown that
//     crossed the records. The receiver has also had time to store them.
//  3. This side has closed its direction, and the receiver has closed the other one without a reset. TCP resets a
//     connection that a program closes with unread bytes (RFC 1122, section 4.2.2.13).
func (r *receiver) send(ctx context.Context, batch []byte) error {
	dialer := net.Dialer{Timeout: r.patience}
	dialed, err := dialer.DialContext(ctx, "tcp", r.Address)
	if err != nil {
		return err
	}
	defer dialed.Close()
	defer context.AfterFunc(ctx, func() { _ = dialed.Close() })() // which ends a read or write with an error
	socket, ok := dialed.(*net.TCPConn)
	if !ok {
		return fmt.Errorf("internal error: the connection is a %T", dialed)
	}
	stream, err := r.secure(ctx, socket)
	if err != nil {
		return err
	}
	if err := r.write(ctx, stream, batch); err != nil {
		return fmt.Errorf("cannot send: %w", orClosedEarly(err))
	}
	if err := r.awaitAcknowledged(ctx, socket); err != nil {
		return orClosedEarly(err)
	}
	switch err := readToEnd(stream, r.linger); {
	case err == nil:
		return errClosedEarly
	case !errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("%w: %w", errClosedEarly, err)
	}
	if err := r.closeOrderly(stream, socket); err != nil {
		return fmt.Errorf("it did not answer the end of the connection, so it may not have all records: %w", err)
	}
	return nil
}

// orClosedEarly makes the error about a connection that the receiver has reset an errClosedEarly.
func orClosedEarly(err error) error {
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		return fmt.Errorf("%w: %w", errClosedEarly, err)
	}
	return err
}

// secure returns the connection with TLS, if the receiver uses TLS.
func (r *receiver) secure(ctx context.Context, socket net.Conn) (net.Conn, error) {
	if r.TLS == nil {
		return socket, nil
	}
	config, err := r.TLS()
	if err != nil {
		return nil, err
	}
	config.ServerName, _, err = net.SplitHostPort(r.Address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.patience)
	defer cancel()
	stream := tls.Client(socket, config)
	if err := stream.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("TLS handshake: %w", withPinAdvice(err))
	}
	return stream, nil
}

func (r *receiver) write(ctx context.Context, stream net.Conn, batch []byte) error {
	for chunk := range slices.Chunk(batch, chunkBytes) {
		if err := stream.SetWriteDeadline(time.Now().Add(r.patience)); err != nil {
			return err
		}
		if _, err := stream.Write(chunk); err != nil {
			return err
		}
		takeover.Advance(ctx)
	}
	return nil
}

// awaitAcknowledged waits until no byte is on its way. It gives up if none is acknowledged within the patience.
func (r *receiver) awaitAcknowledged(ctx context.Context, socket *net.TCPConn) error {
	before := 0
	var deadline time.Time
	for {
		left, err := unacknowledged(socket)
		if err != nil || left == 0 {
			return err
		}
		if left != before {
			before = left
			takeover.Advance(ctx)
			deadline = time.Now().Add(r.patience)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("it has not taken the last %d bytes for %v", left, r.patience)
		}
		if err := wait.Sleep(ctx, 10*time.Millisecond); err != nil {
			return err
		}
	}
}

// closeOrderly ends this side's direction, and waits until the receiver has ended the other one.
func (r *receiver) closeOrderly(stream net.Conn, socket *net.TCPConn) error {
	if secured, ok := stream.(*tls.Conn); ok {
		if err := secured.CloseWrite(); err != nil {
			return err
		}
	}
	if err := socket.CloseWrite(); err != nil {
		return err
	}
	if err := readToEnd(stream, r.patience); err != nil {
		return err
	}
	return readToEnd(socket, r.patience) // a reset can follow the closing alert of TLS
}

// readToEnd discards what the receiver sends. It returns nil if the receiver closes the connection in time.
func readToEnd(stream net.Conn, within time.Duration) error {
	if err := stream.SetReadDeadline(time.Now().Add(within)); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, stream)
	return err
}
