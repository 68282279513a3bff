package eml

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/smtp"
	"net/textproto"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"parley/compliance"
	"parley/internal/storage/takeover"
)

// The time limits of RFC 5321 section 4.5.3.2.
const (
	limitCommand = 5 * time.Minute  // greeting, MAIL, RCPT and others
	limitData    = 2 * time.Minute  // until the server wants the message
	limitBlock   = 3 * time.Minute  // for a part of the message
	limitEnd     = 10 * time.Minute // until the server has taken the message
	block        = 64 << 10
)

// connection is a connection to a server that has greeted.
type connection struct {
	*smtp.Client
	conn   net.Conn
	failed bool // the server has not taken the last message, and may remember its sender
	// fileRefused asks for a new connection, because servers hang up after a virus, or after some refusals in a row.
	fileRefused bool

	advance func()      // notes that the server has answered
	release func() bool // ends the watch over the context
}

// close ends the connection. Errors do not matter any more.
func (c *connection) close() {
	c.release()
	c.Close()
}

// quit ends the session after all messages are answered, so an error does not matter.
func (c *connection) quit() {
	_ = c.within(limitCommand, c.Quit)
	c.close()
}

// within does a step with a time limit.
func (c *connection) within(d time.Duration, step func() error) error {
	if err := c.conn.SetDeadline(time.Now().Add(d)); err != nil {
		return err
	}
	if err := step(); err != nil {
		return err
	}
	c.advance()
	return nil
}

// connect opens a connection, which ends with the context.
func (a *SMTP) connect(ctx context.Context) (*connection, error) {
	conn, err := a.dial(ctx, a.cfg.Server.Address)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	c, err := a.greet(ctx, conn)
	if err != nil {
		stop()
		conn.Close()
		return nil, err
	}
	c.release = stop
	return c, nil
}

// greet begins the session on a connection.
func (a *SMTP) greet(ctx context.Context, conn net.Conn) (*connection, error) {
	server := &a.cfg.Server
	host, port, err := net.SplitHostPort(server.Address)
	if err != nil {
		return nil, err
	}
	conf, err := trust(server, host)
	if err != nil {
		return nil, err
	}
	c := &connection{conn: conn, advance: func() { takeover.Advance(ctx) }}
	implicit := !server.NoTLS && (server.ImplicitTLS || port == implicitPort)
	if implicit {
		conn = tls.Client(conn, conf)
	}
	if err = c.within(limitCommand, func() (err error) { c.Client, err = smtp.NewClient(conn, host); return err }); err != nil {
		return nil, err
	}
	if err = c.within(limitCommand, func() error { return c.Hello(cmp.Or(server.Hello, literal(conn.LocalAddr()))) }); err != nil {
		return nil, fmt.Errorf("EHLO: %w", err)
	}
	if server.NoTLS {
		return c, nil
	}
	if !implicit {
		if err = c.within(limitCommand, func() error { return c.StartTLS(conf) }); err != nil {
			return nil, fmt.Errorf("STARTTLS: %w", err)
		}
	}
	if err = c.within(limitCommand, func() error { return signIn(ctx, c.Client, server) }); err != nil {
		return nil, fmt.Errorf("sign in as %s: %w", server.User, err)
	}
	return c, nil
}

// implicitPort is where mail is submitted with TLS from the first byte (RFC 8314 section 3.3).
const implicitPort = "465"

// trust returns the settings of TLS for a server.
func trust(server *compliance.MailServer, host string) (*tls.Config, error) {
	conf := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if server.CA == nil || server.NoTLS {
		return conf, nil
	}
	pem, err := server.CA()
	if err != nil {
		return nil, err
	}
	conf.RootCAs = x509.NewCertPool()
	if !conf.RootCAs.AppendCertsFromPEM(pem) {
		return nil, errors.New("ca_file has no certificate in PEM format")
	}
	return conf, nil
}

// literal returns an address in the form of RFC 5321 section 4.1.3, for a machine without a name.
func literal(a net.Addr) string {
	at, err := netip.ParseAddrPort(a.String())
	if err != nil {
		return "localhost"
	}
	if ip := at.Addr().Unmap().WithZone(""); ip.Is4() {
		return "[" + ip.String() + "]"
	} else {
		return "[IPv6:" + ip.String() + "]"
	}
}

// limit returns the size of the largest message that the server takes (RFC 1870), 0 if it does not tell.
func (c *connection) limit() uint64 {
	_, size := c.Extension("SIZE")
	n, err := strconv.ParseUint(size, 10, 63)
	if err != nil {
		return 0
	}
	return n
}

// message sends one message.
func (c *connection) message(ctx context.Context, from string, to []string, m *message) error {
	if n := c.limit(); n > 0 && m.size() > n {
		const text = "5.3.4 the message has %d bytes, and the server takes %d (not sent)"
		return &textproto.Error{Code: 552, Msg: fmt.Sprintf(text, m.size(), n)}
	}
	if c.failed {
		if err := c.within(limitCommand, c.Reset); err != nil {
			return fmt.Errorf("RSET: %v", err) // not an answer to this message
		}
	}
	c.failed = true
	if err := c.envelope(from, to, m); err != nil {
		return err
	}
	var w io.WriteCloser
	if err := c.within(limitData, func() (err error) { w, err = c.Data(); return err }); err != nil {
		return err
	}
	if err := m.write(ctx, blocks{c, w}); err != nil { // without its end, the server drops what it has
		return err
	}
	if err := c.within(limitEnd, w.Close); err != nil { // waits for the server's 250, which takes the message
		return afterData{err}
	}
	c.failed = false
	return nil
}

// envelope names the sender and the recipients of the next message.
func (c *connection) envelope(from string, to []string, m *message) error {
	international := needsSMTPUTF8(from, to, m)
	if err := c.within(limitCommand, func() error { return c.mail(from, m.size(), international) }); err != nil {
		return err
	}
	for _, r := range to {
		if err := c.within(limitCommand, func() error { return c.Rcpt(r) }); err != nil {
			return atRecipient{fmt.Errorf("recipient %s: %w", r, err)}
		}
	}
	return nil
}

// blocks writes the data of a message with a time limit for each block.
type blocks struct {
	connection *connection
	data       io.Writer
}

// Write implements io.Writer.
func (b blocks) Write(p []byte) (int, error) {
	for part := range slices.Chunk(p, block) {
		err := b.connection.within(limitBlock, func() error {
			_, err := b.data.Write(part)
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

// needsSMTPUTF8 reports whether the envelope or the header of a message is not ASCII. Other messages must not declare
// the extension, because a relay bounces them if the next server lacks it (RFC 6531 section 3.4).
func needsSMTPUTF8(from string, to []string, m *message) bool {
	isNotASCII := func(r rune) bool { return r > unicode.MaxASCII }
	header, _, _ := bytes.Cut(m.data, []byte("\r\n\r\n"))
	return strings.ContainsFunc(from+strings.Join(to, ""), isNotASCII) || bytes.ContainsFunc(header, isNotASCII)
}

// mail is Mail of package smtp, with the size of the message (RFC 1870 section 6).
func (c *connection) mail(from string, size uint64, international bool) error {
	line := "MAIL FROM:<" + from + ">"
	if offered, _ := c.Extension("8BITMIME"); offered {
		line += " BODY=8BITMIME"
	}
	if offered, _ := c.Extension("SMTPUTF8"); offered && international {
		line += " SMTPUTF8"
	}
	if offered, _ := c.Extension("SIZE"); offered {
		line += fmt.Sprintf(" SIZE=%d", size)
	}
	id, err := c.Text.Cmd("%s", line)
	if err != nil {
		return err
	}
	c.Text.StartResponse(id)
	defer c.Text.EndResponse(id)
	_, _, err = c.Text.ReadResponse(250)
	return err
}
