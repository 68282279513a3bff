package pooltest

import (
	"cmp"
	"crypto/rand"
	"net"
	"strings"

	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// A Device is a SIP client. It acts as a chat client after OpenChat, and otherwise as a softphone.
type Device struct {
	*siptest.Client
	Received   *Inbox // all bytes that the node has sent
	Registered bool   // the node has accepted the registration
}

// Device connects a SIP client to a node, and tries to register it. options.User may lack the domain. By default the
// client has the usual Password, and is a device that the pool has never seen.
func (p *Pool) Device(node *Node, options siptest.Options) *Device {
	d := &Device{Received: new(Inbox)}
	if !strings.Contains(options.User, "@") {
		options.User += "@" + Domain
	}
	if options.TLS != nil {
		options.TLS = options.TLS.Clone()
		options.TLS.RootCAs, options.TLS.ServerName = p.transport.TLSClientConfig.RootCAs, "127.0.0.1"
		options.Addr = cmp.Or(options.Addr, node.SIPS)
	}
	options.Addr = cmp.Or(options.Addr, node.SIP)
	options.Password = cmp.Or(options.Password, Password)
	options.Epid = cmp.Or(options.Epid, strings.ToLower(rand.Text()[:10]))
	options.Timeout = cmp.Or(options.Timeout, Patience)
	options.Wrap = func(conn net.Conn) net.Conn { return recordedConn{conn, d.Received} }
	options.OnEnd = d.Received.end
	d.Client = siptest.Dial(options)
	d.Received.close = d.Client.Close
	p.t.Cleanup(d.Received.Close)

	d.Register()
	d.Registered = d.Err() == nil
	d.ClearErr()
	return d
}

// recordedConn copies what it reads into an Inbox.
type recordedConn struct {
	net.Conn
	inbox *Inbox
}

func (c recordedConn) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	_, _ = c.inbox.Write(buffer[:n]) // an Inbox takes everything
	return n, err
}

// Do sends a request outside dialogs, and answers a challenge.
func (d *Device) Do(r siptest.Request) *siptest.Message { return d.DoWithCredentials(r) }

// OpenChat opens the dialog in which a chat client gives its commands, and reports whether the node has accepted it.
func (d *Device) OpenChat() bool {
	d.ClearErr()
	d.Invite("sip:parley@" + Domain)
	return d.Err() == nil
}

// Try gives a command of a chat client, and returns its reply. That is nil if the node has refused the SIP request.
func (d *Device) Try(command string, data *xccos.Data) *xccos.Item {
	d.ClearErr()
	defer d.ClearErr()
	return d.Command(command, data)
}

// Message sends an instant message as a softphone does, and returns the SIP status, or 0 if there was no answer.
func (d *Device) Message(to, text string) int {
	d.ClearErr()
	answer := d.DoWithCredentials(siptest.Request{
		Method: "MESSAGE", URI: to, Headers: []string{"Content-Type: text/plain"}, Body: []byte(text),
	})
	if answer == nil {
		return 0
	}
	return answer.Status()
}

// RoomURI returns how a chat client names the room with this GUID.
func RoomURI(room string) string { return "ma-chan://" + Domain + "/" + room }

// RoomAddress returns the address at which a softphone writes to the room with this GUID.
func RoomAddress(room string) string { return "sip:room-" + room + "@" + Domain }

// UserAddress returns the SIP address of a user.
func UserAddress(user string) string { return "sip:" + user + "@" + Domain }
