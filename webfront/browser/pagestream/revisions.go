package pagestream

import (
	"parley/internal/front/access/gate"
	"parley/projections/chat"
	"parley/webfront/internal/hub"
)

// revised returns the events for messages that the tab may still show, although they have changed or are gone.
func (p *Stream) revised(st *chat.State, d *hub.Digest) (out []Told) {
	for room, until := range d.Expired {
		out = append(out, Told{Type: "expired", Room: room, Until: until.UTC()})
	}
	for room := range p.searched {
		if !gate.Searchable(st, room, p.user) {
			delete(p.searched, room)
			out = append(out, Told{Type: "revised", Room: room})
		}
	}
	for _, g := range d.Grown {
		if g.Revised == 0 || !p.searched[g.Room] {
			continue
		}
		t := Told{Type: "revised", Room: g.Room}
		if !g.Removed {
			t.Versions = map[uint64]uint64{}
			for _, m := range g.Corrections {
				t.Messages = append(t.Messages, m.Replaces.Original())
				t.Versions[m.Replaces.Original()] = m.MessageID
			}
		}
		out = append(out, t)
	}
	return out
}
