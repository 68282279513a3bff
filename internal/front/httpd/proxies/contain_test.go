package proxies

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"

	"parley/internal/base/panics"
)

type faultyConn struct{ net.Conn }

func (faultyConn) Read([]byte) (int, error) { panic("a bug") }

func TestPanicInAHeaderClosesOnlyItsConnection(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	recorder := panics.NewRecorder(logger)
	l := &listener{port: New(Settings{}, logger, recorder).Port("sips")}
	server, client := net.Pipe()
	l.readHeaderOrClose(faultyConn{server})
	_, err := client.Read(make([]byte, 1))
	if !errors.Is(err, io.EOF) || recorder.Records()[panics.Place{Kind: panics.SIP}].Count != 1 {
		t.Errorf("the client gets %v, and the panics are %v", err, recorder.Records())
	}
}
