package sipfront

import (
	"bytes"
	"fmt"

	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// sipStatus returns the SIP status for a refusal, which is the answer to a post (docs/spec/protocol.md, Envelope).
// xccos.Resp returns the code for XCCOS replies. All other code uses only chat.Code.
func sipStatus(code chat.Code) (int, string) {
	switch code {
	case chat.CodeInvalid:
		return 400, "Bad Request"
	case chat.CodeForbidden:
		return 403, "Forbidden"
	case chat.CodeNotJoined:
		return 403, "Not Joined"
	case chat.CodeNotFound:
		return 404, "Not Found"
	case chat.CodeConflict:
		return 409, "Conflict"
	case chat.CodeDisabled:
		return 410, "Room Disabled"
	case chat.CodeTooLarge:
		return 413, "Message Too Large"
	case chat.CodeNotArchived:
		return 480, "Archive Behind" // not 503: a client would try again at once, but the archive may need longer
	case chat.CodeTooFast:
		return 486, "Too Many Requests" // not 503, after which a proxy avoids the node for all its users; 486 ends only the transaction (RFC 5057)
	case chat.CodeUnsupported:
		return 501, "Not Implemented"
	case chat.CodeUnavailable:
		return 503, "Service Unavailable"
	}
	return 500, "Server Internal Error"
}

// asDecline gives an answer the status 603.
func asDecline(answer []byte) []byte {
	return append(flow.AppendStatus(nil, 603, "Decline"), answer[bytes.IndexByte(answer, '\n')+1:]...)
}

// adaptStatus gives a refusal the status 603 if the client would take its 403 for a wrong password, and ask its user
// for another one. Every answer passes here, except that to wrong credentials.
func (c *client) adaptStatus(message []byte) []byte {
	if c.linphone.Load() && bytes.HasPrefix(message, []byte("SIP/2.0 403 ")) {
		return asDecline(message)
	}
	return message
}

// decodeCode maps an error of the XCCOS codec to a refusal's code.
func decodeCode(e *xccos.Error) chat.Code {
	if e.Code == 413 {
		return chat.CodeTooLarge
	}
	return chat.CodeInvalid
}

// answer is the final answer to a post, for the goroutine that sends these answers.
type answer struct {
	c   *client
	raw []byte
}

// answerPosts sends the final answers to posts. It has its own goroutine, so that the one that committed the post
// does not wait, and it sends several answers together.
func (f *Front) answerPosts() {
	defer f.wg.Done()
	for {
		batch := f.answers.Take()
		if batch == nil {
			return
		}
		for i := range batch {
			a := &batch[i]
			if a.raw == nil {
				continue // already sent with an earlier one
			}
			raw := a.raw
			for j := i + 1; j < len(batch); j++ { // the answers of one flow are sent in one write
				if batch[j].c == a.c && batch[j].raw != nil {
					raw = append(raw, a.c.adaptStatus(batch[j].raw)...)
					batch[j].raw = nil
				}
				if len(raw) > 8<<10 || j-i > 64 {
					break
				}
			}
			a.c.send(raw)
		}
	}
}

// finalAnswer returns the answer to a post, starting with the copied lines of its request.
func (f *Front) finalAnswer(echo []byte, err error) []byte {
	b := make([]byte, 0, len(echo)+96)
	if err == nil {
		b = flow.AppendStatus(b, 200, "OK")
		return flow.AppendBody(append(b, echo...), "", nil)
	}
	r := chat.AsRefusal(err)
	status, reason := sipStatus(r.Code)
	f.metrics.rejected.WithLabelValues("post_" + string(r.Code)).Inc()
	b = flow.AppendStatus(b, status, reason)
	b = append(b, echo...)
	if r.RetryAfter > 0 && status != 503 {
		b = fmt.Appendf(b, "Retry-After: %d\r\n", r.RetryAfter)
	}
	if status == 503 {
		b = append(b, retryAfter()...)
		b = append(b, f.diagnostics(20000, "Chat service busy")...)
	} else {
		b = append(b, f.diagnostics(20001, r.Text)...)
	}
	return flow.AppendBody(b, "", nil)
}
