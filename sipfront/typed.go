package sipfront

import (
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
)

// say sends a text to an ordinary client, in several messages if it is too long for one.
func (s *shard) say(d *dialog, text string, send func(*dialog, *flow.Payload)) {
	for _, part := range display.Parts(text, d.partSize) {
		send(d, flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte(part)))
	}
}
