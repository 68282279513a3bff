package httpd

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/front/answer"
)

// oneConn is a listener for a connection in memory.
type oneConn struct {
	net.Listener
	conns chan net.Conn
}

func (l oneConn) Close() error { return nil }

func (l oneConn) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func TestBounds(t *testing.T) {
	const post = "POST / HTTP/1.1\r\nHost: x\r\n"
	for name, c := range map[string]struct {
		head   string
		pieces int // of the body, ten seconds apart
		size   int // of each
		status int
		says   string
	}{
		"a long query": {head: "GET /?" + strings.Repeat("a", maxAddress) +
			" HTTP/1.1\r\nHost: x\r\n",
			status: 414, says: "262144"},
		"many headers":               {head: post + strings.Repeat("A: "+strings.Repeat("a", 1000)+"\r\n", 70), status: 431, says: "65536"},
		"a compressed body":          {head: post + "Content-Encoding: GZip\r\nContent-Length: 1\r\n", pieces: 1, size: 1, status: 415, says: "gzip"},
		"a body that stops":          {head: post + "Content-Length: 9\r\n", pieces: 1, size: 1, status: 408, says: "30s"},
		"a body that drips":          {head: post + "Content-Length: 20\r\n", pieces: 20, size: 1, status: 408, says: "1024 bytes a second"},
		"a slow line":                {head: post + "Content-Length: 400000\r\n", pieces: 20, size: 20000, status: 200, says: "400000"},
		"a body that nobody reads":   {head: "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n", status: 200},
		"a long answer, and no body": {head: post, status: 200, says: "0"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client, server := net.Pipe()
				l := oneConn{conns: make(chan net.Conn, 1)}
				l.conns <- server
				close(l.conns)
				_ = (&http.Server{MaxHeaderBytes: maxHead, ReadHeaderTimeout: time.Second, Handler: bounded(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.Method == http.MethodPut {
						return
					}
					n, err := io.Copy(io.Discard, r.Body)
					if err == nil {
						_, _ = r.Body.Read(nil)
						time.Sleep(time.Hour)
						err = r.Context().Err()
					}
					if err != nil {
						answer.WriteProblem(w, err)
						return
					}
					fmt.Fprint(w, n)
				}))}).Serve(l)
				go func() {
					_, _ = io.WriteString(client, c.head+"\r\n")
					for range c.pieces {
						time.Sleep(10 * time.Second)
						_, _ = client.Write(make([]byte, c.size))
					}
				}()
				resp, err := http.ReadResponse(bufio.NewReader(client), nil)
				if err != nil {
					t.Fatal(err)
				}
				body, _ := io.ReadAll(resp.Body)
				if resp.StatusCode != c.status || !strings.Contains(string(body), c.says) {
					t.Errorf("%s: %s", resp.Status, body)
				}
				_ = client.Close()
				time.Sleep(time.Hour)
			})
		})
	}
}
