package httpd

import (
	"bufio"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// All connections come from one address, as those of an office do.
func TestOneClientCannotUseUpTheConnections(t *testing.T) {
	const most, colleagues = 40, 25
	for _, hog := range []string{"", "mallory"} { // before and after a sign-in
		limit := NewConnectionLimit(most, slog.New(slog.DiscardHandler))
		signIn := func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery != "" {
				Attribute(r.Context(), r.URL.RawQuery)
			}
		}
		never := func(*http.Request) bool { return false }
		server := httptest.NewUnstartedServer(RefuseSurplus(http.HandlerFunc(signIn), never))
		server.Listener, server.Config.ConnContext = limit.Listener(server.Listener), ConnContext
		server.Start()
		t.Cleanup(server.Close)
		ask := func(conn net.Conn, user string) net.Conn {
			t.Helper()
			_, _ = fmt.Fprintf(conn, "GET /?%s HTTP/1.1\r\nHost: node\r\n\r\n", user) // the answer shows an error
			answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusOK {
				t.Fatalf("%q is not served: %v, %v", user, answer, err)
			}
			return conn
		}
		connect := func(user string) net.Conn {
			t.Helper()
			conn, err := net.Dial("tcp", server.Listener.Addr().String())
			if err != nil || conn.SetDeadline(time.Now().Add(time.Minute)) != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
			return ask(conn, user)
		}

		var office []net.Conn
		for i := range colleagues {
			for range most / 4 {
				connect(hog)
			}
			office = append(office, connect(fmt.Sprint("colleague", i)))
		}
		for i, conn := range office {
			ask(conn, fmt.Sprint("colleague", i))
		}
		if err := limit.Problem(); err == nil || !strings.Contains(err.Error(), "one client") {
			t.Errorf("health says %v", err)
		}
	}
}
