package sipfront

import (
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
)

// manyParts is the number of parts from which a text is queued like a reply. The queue for posts is shorter than the
// longest story, and a client whose queue overflows is disconnected.
const manyParts = 16

// say sends a text to an ordinary client, in several messages if it is too long for one.
func (s *shard) say(d *dialog, text string, send func(*dialog, *flow.Payload)) {
	parts := display.Parts(text, d.window.capacity.PartSize(d.client.conn.HeadSize(d.dest)))
	if len(parts) >= manyParts {
		send = s.reply
	}
	for _, part := range parts {
		send(d, flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte(part)))
	}
}
