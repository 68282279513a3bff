package sipfront

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/sipfront/blocks"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// maxSent is how many posts of a dialog are remembered. There are never more pending ones. Entries whose copy was not
// sent, because the dialog has left the room, are replaced by newer ones.
const maxSent = 64

// sent remembers the envelope and item numbers of a dialog's pending posts. The copy that the sender gets has these
// numbers, which tells the client that its message has arrived.
type sent struct {
	mu  panics.Mutex
	all []sentPost
}

type sentPost struct {
	id  event.CommandID
	ref xccos.Ref
}

func (s *sent) add(id event.CommandID, ref xccos.Ref) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.all) == maxSent {
		s.all = slices.Delete(s.all, 0, 1)
	}
	s.all = append(s.all, sentPost{id, ref})
}

// take removes and returns the numbers of a post, or nil if the dialog has not sent it.
func (s *sent) take(id event.CommandID) *xccos.Ref {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.all, func(p sentPost) bool { return p.id == id })
	if i < 0 {
		return nil
	}
	ref := s.all[i].ref
	if s.all = slices.Delete(s.all, i, i+1); len(s.all) == 0 {
		s.all = nil
	}
	return &ref
}

// copyAgain sends another copy of a post to its sender, who has repeated it because the answer was lost. The post is
// committed only once and not sent to others again, but the client waits for a copy. It gets none if the text is no
// longer the one that it has sent: that would be a read.
func (d *dialog) copyAgain(id event.CommandID, uri string, room event.RoomID, message uint64, at event.Offset) {
	ref := d.sent.take(id)
	if ref == nil || message == 0 {
		return
	}
	f := d.client.front
	f.reader.run(func() {
		ctx, cancel := context.WithTimeout(f.ctx, 5*time.Second)
		defer cancel()
		found, err := gate.For(f.backend, f.origin(d)).About(ctx, room, message)
		if err != nil {
			f.log.Warn("the copy of a message for its sender could not be read", slog.String(keyError, err.Error()))
		}
		if found == nil || found.Erased || found.ByAdmin {
			return
		}
		d.client.shard.after(at, func(s *shard) {
			p := blocks.SiteOf(f.cfg.RoomPages).Record(s.state, uri, room, found)
			p.Origin = ref
			s.reply(d, flow.NewPayload(contentType, xccos.AppendPost(nil, s.nextEnv(), &p)))
		})
	})
}
