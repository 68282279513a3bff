package pooltest

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"regexp"
	"sync"

	"parley/sipfront/siptest"
)

// A Proxy puts all its SIP clients on one connection to a node. A client uses it with Addr in its options.
type Proxy struct {
	Addr string
	Node *Node
	// Impostor claims a user's address and knows no password. It gets each message that belongs to no known dialog.
	Impostor *Softphone

	upstream net.Conn
	dialogs  sync.Map // the connections of clients by Call-ID; "": the first connection, which is the impostor's
}

// Proxy starts a proxy that ends with the test. The impostor claims to be user; pushed is as for a Softphone.
func (p *Pool) Proxy(node *Node, user string, pushed *regexp.Regexp) *Proxy {
	p.t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { listener.Close() })
	upstream, err := net.Dial("tcp", node.SIP)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { upstream.Close() })

	proxy := &Proxy{Addr: listener.Addr().String(), Node: node, upstream: upstream}
	go forEachMessage(upstream, proxy.passToClient)
	go proxy.accept(listener)

	impostor := siptest.Dial(siptest.Options{Addr: proxy.Addr, User: user + "@" + Domain, Timeout: softphoneTimeout})
	p.t.Cleanup(impostor.Close)
	proxy.Impostor = newSoftphone(impostor, pushed)
	return proxy
}

func (x *Proxy) accept(listener net.Listener) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		x.dialogs.LoadOrStore("", client)
		go forEachMessage(client, func(m *siptest.Message) { x.passToNode(client, m) })
	}
}

func (x *Proxy) passToNode(client net.Conn, m *siptest.Message) {
	if isRequest := m.Status() == 0; isRequest {
		x.dialogs.Store(m.Header("Call-ID"), client)
		via := fmt.Sprintf("Via: SIP/2.0/TCP %s;branch=z9hG4bK%s", x.upstream.LocalAddr(), rand.Text())
		m.Lines = append([]string{via}, m.Lines...)
	}
	_, _ = io.WriteString(x.upstream, m.String()) // the client notices that its answer is missing
}

func (x *Proxy) passToClient(m *siptest.Message) {
	client, known := x.dialogs.Load(m.Header("Call-ID"))
	if !known {
		client, _ = x.dialogs.Load("")
	}
	_, _ = io.WriteString(client.(net.Conn), m.String()) // the client may have left
}

// forEachMessage reads SIP messages until the connection ends.
func forEachMessage(conn net.Conn, handle func(*siptest.Message)) {
	defer conn.Close()
	reader := bufio.NewReader(conn)
	for {
		m, err := siptest.ReadMessage(reader, nil)
		if err != nil {
			return
		}
		handle(m)
	}
}
