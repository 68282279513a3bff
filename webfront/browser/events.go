package browser

import (
	"slices"

	"parley/internal/front/answer"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/webfront/browser/pagestream"
)

// events is the stream of a tab.
func (c *call) events() error {
	p, first, err := c.openPage()
	if err != nil {
		return err
	}
	s := c.newSender(p.Listener(), first, pagestream.Beat, p.Encode)
	httpd.Continue(c.r, func() {
		defer s.front.hangUp(s.device, s.listener)
		if why := s.stream(); why != "" {
			_, _ = s.w.Write(p.End(why)) // the client may have gone
		}
	})
	return nil
}

// openPage begins a stream with the present state. The browser is in the rooms that the user follows, in the room that the tab shows,
// and in those that it has entered on other nodes.
func (c *call) openPage() (p *pagestream.Stream, first []byte, err error) {
	var rooms []event.RoomID
	for _, id := range c.r.URL.Query()["room"] {
		rooms = append(rooms, event.RoomID(id))
	}
	before := c.front.cfg.Pool.State()
	for s := range c.device.sessions(before) {
		if s.Node != c.front.cfg.Node {
			rooms = append(rooms, s.Room)
		}
	}
	rooms = slices.AppendSeq(rooms, before.Followed(c.in.User)) // last, because a join takes only so many
	l, st, err := c.listen(rooms, true)
	if err != nil {
		return nil, nil, err
	}
	isOpen := false
	defer func() {
		if !isOpen { // after a panic
			c.front.hangUp(c.device, l)
		}
	}()
	c.w.Header().Set("Content-Type", "text/event-stream")
	answer.Unbuffered(c.w)
	p, first = pagestream.Open(c.r.Context(), c.front.reader, c.in.User, l, st)
	if c.r.URL.Query().Has("topic_feeds") {
		p.ShowTopicFeeds(c.front.counter, c.front.cfg.Pool, c.in.Endpoint)
	}
	isOpen = true
	return p, first, nil
}
