package refusals

import (
	"bytes"
	"iter"
	"strconv"
	"strings"

	"parley/sipfront/flow"
	"parley/sipfront/internal/trace"
)

var statusPrefix = []byte("SIP/2.0 ")

// mayHaveError is a fast test without allocations, because nearly all answers are 200.
func mayHaveError(messages []byte) bool {
	for {
		_, rest, found := bytes.Cut(messages, statusPrefix)
		if !found || len(rest) == 0 {
			return false
		}
		if rest[0] >= '4' {
			return true
		}
		messages = rest
	}
}

// Errors returns the answers among complete messages that refuse a request. cause is the caller's reason, or empty.
// A challenge without a cause is a step of a sign-in, as is one for an old nonce. A 503 to an OPTIONS is the answer to
// the probe of a load balancer, and a 501 to a NEGOTIATE only declines compression.
func Errors(messages []byte, cause string) []*flow.Message {
	if !mayHaveError(messages) {
		return nil
	}
	var all []*flow.Message
	for m := range each(messages) {
		isChallenge := (m.Status == 401 || m.Status == 407) && (cause == "" || cause == "stale")
		isProbe := m.Status == 503 && string(m.SeqMethod) == "OPTIONS"
		declinesCompression := m.Status == 501 && string(m.SeqMethod) == "NEGOTIATE"
		if m.Status >= 400 && !isChallenge && !isProbe && !declinesCompression {
			all = append(all, m)
		}
	}
	return all
}

func each(messages []byte) iter.Seq[*flow.Message] {
	return func(yield func(*flow.Message) bool) {
		for len(messages) > 0 {
			m := new(flow.Message)
			size := m.ScanFirst(messages)
			if size == 0 { // the answer to a malformed request repeats its lines; the status is scanned nevertheless
				size = len(messages)
			}
			if !yield(m) {
				return
			}
			messages = messages[size:]
		}
	}
}

// Status returns the code of an answer, with its reason phrase as far as that cannot repeat anything of the request.
func Status(answer *flow.Message) string {
	line, _, _ := bytes.Cut(answer.Raw, []byte("\r\n"))
	_, phrase, _ := strings.Cut(string(bytes.TrimPrefix(line, statusPrefix)), " ")
	return strings.TrimSpace(strconv.Itoa(answer.Status) + " " + trace.Phrase(phrase))
}
