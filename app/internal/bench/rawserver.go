package bench

import (
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// rawServer is the baseline: bare connections with one reading goroutine each, which parses nothing.
type rawServer struct {
	ln      net.Listener
	echo    bool
	mu      sync.Mutex
	conns   []net.Conn
	read    atomic.Int64 // bytes of answers
	arrived chan struct{}
	wg      sync.WaitGroup
}

const echoBytes = 512

func newRawServer(echo bool) (*rawServer, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s := &rawServer{ln: ln, echo: echo, arrived: make(chan struct{}, 1)}
	s.wg.Go(s.accept)
	return s, nil
}

func (s *rawServer) accept() {
	for {
		conn, err := s.ln.Accept()
		if err != nil {
			return // closed
		}
		s.mu.Lock()
		s.conns = append(s.conns, conn)
		s.mu.Unlock()
		s.wg.Go(func() { s.serve(conn) })
	}
}

func (s *rawServer) serve(conn net.Conn) {
	defer conn.Close() //nolint:errcheck // the peer has closed it
	b := make([]byte, 1024)
	for {
		if s.echo {
			if _, err := io.ReadFull(conn, b[:echoBytes]); err != nil {
				return
			}
			if _, err := conn.Write(b[:echoBytes]); err != nil {
				return
			}
			continue
		}
		n, err := conn.Read(b)
		s.read.Add(int64(n))
		select {
		case s.arrived <- struct{}{}:
		default:
		}
		if err != nil {
			return
		}
	}
}

// write sends n messages to every connection, with one write for each, and waits for all answers.
func (s *rawServer) write(data []byte, n, answer int) error {
	s.mu.Lock()
	conns := append([]net.Conn(nil), s.conns...)
	s.mu.Unlock()
	want := s.read.Load() + int64(n)*int64(answer)*int64(len(conns))
	for range n {
		for _, c := range conns {
			if _, err := c.Write(data); err != nil {
				return err
			}
		}
	}
	late := time.NewTimer(time.Minute)
	defer late.Stop()
	for s.read.Load() < want {
		select {
		case <-s.arrived:
		case <-late.C:
			return fmt.Errorf("baseline over bare TCP: %d bytes did not arrive within a minute", want-s.read.Load())
		}
	}
	return nil
}

func (s *rawServer) close() error {
	err := s.ln.Close()
	s.mu.Lock()
	for _, c := range s.conns {
		_ = c.Close() // ends its reader; the peer may have closed it already
	}
	s.mu.Unlock()
	s.wg.Wait()
	return err
}
