package raftnode

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// The forwarding protocol. The caller first sends 8 bytes, big-endian: the term in which it believes the other node
// to lead. In any other term its requests have no effect. This matters after a partition: a delayed request cannot
// take effect after a later leader has already answered the caller, even if the first leader leads again. Then both
// directions carry frames:
//
//	length of the rest (4, big-endian) | request id (8) | status (1) | payload
//
// The caller numbers its requests from 1, and an answer has the number of its request. A frame with number 0 is a
// keepalive, sent every second. The serving node sends the first keepalive when it is ready, and the caller sends no
// request before it.
//
// The leader refuses requests while its queue is full. From the first refusal it refuses every request of the stream,
// until one has the status resume. The caller sends that one after it has read all these refusals. There is no other
// state, so a broken stream can only leave requests without an answer.
//
// The order of requests depends on these rules, and on raftnode/router (docs/develop/decisions/0004):
//
//  1. The requests of a stream are served in the order in which they were sent: one goroutine sends, one reads, and
//     TCP keeps the order.
//  2. If a request was not served, or its outcome is unknown, no later request of the stream takes effect. A flag in
//     this file ensures it, and a lane of the sequencer does so behind Serve. This includes refusals of a full queue:
//     if the stream breaks before the caller reads one, it sends that request again.
//  3. No request of an older stream takes effect after a request of a newer stream of the same caller. If the newer
//     stream is of a later term, its leader decides after all that earlier terms can commit, and the earlier leader
//     refuses requests that are not of its current term. If both streams are of the same term, they go to the same
//     leader. The caller opens the newer stream only after the older one is closed, and it sent requests on the older
//     one only after the first keepalive. So the leader accepted the older stream first, and it sends the first
//     keepalive on the newer one only when it reads no more requests from the older one.
//
// MaxForward is the maximum size of a forwarded request in bytes. It is the same as for an entry.
const MaxForward = 16 << 20

const (
	frameHeader     = 4 + 8 + 1
	maxFramePayload = MaxForward
	maxForwards     = 8192     // requests without an answer on one stream
	maxForwardBytes = 64 << 20 // of their payloads
	aliveEvery      = time.Second
	deadAfter       = 5 * time.Second // without a frame from the peer
	dialTimeout     = 3 * time.Second
)

// Status of a request.
const (
	statusFollows = 1
	statusResume  = 2 // the caller has read all refusals because of a full queue
)

// Status of an answer.
const (
	statusOK        = 0
	statusNotLeader = 1 // no effect, and none of any later request on this stream
	statusBusy      = 2 // no effect
	statusUnknown   = 3 // it may take effect; later requests on this stream do so only if this one did
)

// outbox is the sending half of a stream. Frames that arrive during a write are collected and sent together by the next one.
type outbox struct {
	mu     sync.Mutex
	frames []frame
	wake   chan struct{}
}

type frame struct {
	id      uint64
	status  byte
	payload []byte
	sending func() // called when the frame is about to be written, if set
}

func newOutbox() *outbox { return &outbox{wake: make(chan struct{}, 1)} }

func (o *outbox) put(f frame) {
	o.mu.Lock()
	o.frames = append(o.frames, f)
	o.mu.Unlock()
	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// run writes until the stream or ctx ends. It writes the preface first, and frames only after open is closed; if open
// is nil it writes frames at once.
func (o *outbox) run(ctx context.Context, conn net.Conn, preface []byte, open <-chan struct{}) error {
	w := bufio.NewWriterSize(conn, 64<<10)
	write := func(b []byte) error {
		_, err := w.Write(b)
		return err
	}
	if err := errors.Join(conn.SetWriteDeadline(time.Now().Add(deadAfter)), write(preface), w.Flush()); err != nil {
		return err
	}
	alive := time.NewTicker(aliveEvery)
	defer alive.Stop()
	wake := o.wake
	if open != nil {
		wake = nil
	}
	header := make([]byte, 0, frameHeader)
	for {
		var frames []frame
		select {
		case <-open:
			open, wake = nil, o.wake
			continue
		case <-wake:
			o.mu.Lock()
			frames, o.frames = o.frames, nil
			o.mu.Unlock()
		case <-alive.C:
			frames = []frame{{}}
		case <-ctx.Done():
			return ctx.Err()
		}
		// A peer that reads nothing for this long is treated as dead.
		if err := conn.SetWriteDeadline(time.Now().Add(deadAfter)); err != nil {
			return err
		}
		for _, f := range frames {
			if f.sending != nil {
				f.sending()
			}
			if err := write(f.appendHeader(header)); err != nil {
				return err
			}
			if err := write(f.payload); err != nil {
				return err
			}
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
}

func (f frame) appendHeader(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(frameHeader-4+len(f.payload)))
	b = binary.BigEndian.AppendUint64(b, f.id)
	return append(b, f.status)
}

// readFrame reads one frame. It checks the length before it allocates the payload.
func readFrame(r io.Reader) (f frame, err error) {
	var header [frameHeader]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return frame{}, err
	}
	n := binary.BigEndian.Uint32(header[:])
	if n < frameHeader-4 || n > frameHeader-4+maxFramePayload {
		return frame{}, fmt.Errorf("a message of another node has the invalid length %d", n)
	}
	f = frame{id: binary.BigEndian.Uint64(header[4:]), status: header[12]}
	if f.id == 0 && n != frameHeader-4 {
		return frame{}, errors.New("a keepalive message of another node has a content, but must be empty")
	}
	if n -= frameHeader - 4; n > 0 {
		f.payload = make([]byte, n)
		_, err = io.ReadFull(r, f.payload)
	}
	return f, err
}

// readFrames calls take for each frame, keepalives included, until the stream ends.
func readFrames(conn net.Conn, r io.Reader, take func(frame) error) error {
	for {
		if err := conn.SetReadDeadline(time.Now().Add(deadAfter)); err != nil {
			return err
		}
		f, err := readFrame(r)
		if err != nil {
			return err
		}
		if err := take(f); err != nil {
			return err
		}
	}
}

func readTerm(conn net.Conn, r io.Reader) (uint64, error) {
	if err := conn.SetReadDeadline(time.Now().Add(deadAfter)); err != nil {
		return 0, err
	}
	var b [8]byte
	_, err := io.ReadFull(r, b[:])
	return binary.BigEndian.Uint64(b[:]), err
}
