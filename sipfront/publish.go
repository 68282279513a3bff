package sipfront

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"
	"sync"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/presence"
)

// Limits for stored settings in bytes. They are sent in one answer.
const (
	maxSetting  = 16 << 10  // one setting
	maxSettings = 256 << 10 // all settings of a user but marks; concurrent requests may exceed it a little
)

// service answers a SERVICE request to the user's own address: category publications (docs/reference/protocol.md,
// Around it: SIP), and others that only need a 200.
func (c *client) service(m *flow.Message) {
	st := c.front.backend.State()
	user := c.admit(m, st)
	if user == "" {
		return
	}
	if principalOf(m.Get(flow.To)) != user {
		c.refuse(m, 403, "Publication for Another User", "wrong_to")
		return
	}
	if !isType(m.Get(flow.ContentType), "application/msrtc-category-publish+xml") {
		c.respond(m, 200, "OK")
		return
	}
	all, err := presence.ParsePublish(m.Body)
	if err != nil {
		c.refuse(m, 400, "Malformed Publication", "malformed_publication")
		return
	}
	var kept []presence.Publication
	for i := range all {
		if p := &all[i]; presence.Kept(p.Setting.Category) {
			if len(p.Setting.Content) > maxSetting {
				c.refuse(m, 413, "Setting Too Large", "setting_size", c.front.diagnostics(20001, "A setting has at most "+strconv.Itoa(maxSetting)+" bytes"))
				return
			}
			kept = append(kept, *p)
		}
	}
	if len(kept) == 0 {
		c.respond(m, 200, "OK")
		return
	}
	if cause := c.front.unavailable(); cause != "" {
		c.busy(m, cause)
		return
	}
	if grown(st, user, kept) > maxSettings {
		c.refuse(m, 413, "Too Many Settings", "settings_size", c.front.diagnostics(20001, "The settings of a user have at most "+strconv.Itoa(maxSettings)+" bytes"))
		return
	}
	p := &publishing{c: c, user: user, left: len(kept), echo: m.AppendEcho(make([]byte, 0, 384), newTag())}
	o := c.front.originOf(c.in, c.endpointOf(m))
	body, call := sha256.Sum256(m.Body), string(m.Get(flow.CallID))
	c.after(func() {
		for i := range kept {
			k := kept[i]
			o.ID = publicationID(user, o.Endpoint, call, k.Index, body)
			c.acquire()
			c.front.backend.Submit(chat.Request{Origin: o, Command: k.Command(st, user)}, func(out chat.Outcome, err error) {
				c.release()
				p.done(k, out, err)
			})
		}
	})
}

// grown returns the total size of a user's settings after the publications, or 0 if it does not grow.
func grown(st *chat.State, user event.Principal, all []presence.Publication) (total int) {
	type place struct {
		category string
		instance uint64
	}
	replaced := map[place]bool{}
	more := 0
	for i := range all {
		if p := &all[i]; !replaced[place{p.Setting.Category, p.Setting.Instance}] {
			replaced[place{p.Setting.Category, p.Setting.Instance}] = true
			if !p.Remove && !presence.IsMark(&p.Setting) {
				more += len(p.Setting.Content)
			}
		}
	}
	for s := range presence.Settings(st.Settings(user)) {
		if presence.IsMark(&s.Setting) {
			continue
		}
		if total += len(s.Content); replaced[place{s.Category, s.Instance}] {
			more -= len(s.Content)
		}
	}
	if more <= 0 {
		return 0
	}
	return total + more
}

// publicationID returns the identity of one publication of a SERVICE request, which is the same for a retry. The
// request has no envelope id, so the Call-ID is used: clients create a new one for each request outside a dialog (RFC
// 3261 section 8.1.1.4) and keep it when they send a request again (section 8.1.3.5). CSeq is not included, because
// it is higher in the second request. The version in the body is not enough: a setting that is published, removed and
// published again has the same body twice.
func publicationID(user event.Principal, endpoint event.Endpoint, call string, index int, body [32]byte) event.CommandID {
	return commands.Identity(body, "SERVICE", string(user), string(endpoint), call, strconv.Itoa(index))
}

// publishing is a SERVICE whose commands are pending.
type publishing struct {
	c    *client
	user event.Principal
	echo []byte

	mu       sync.Mutex
	left     int
	offset   event.Offset
	err      error
	outdated []presence.Publication
}

func (p *publishing) done(k presence.Publication, o chat.Outcome, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case errors.Is(err, chat.ErrConflict):
		p.outdated = append(p.outdated, k)
	case err != nil && k.Remove && errors.Is(err, chat.ErrNotFound): // it does not exist any more, which is the wanted result
	case err != nil && p.err == nil:
		p.err = err
	}
	p.offset = max(p.offset, o.Offset)
	if p.left--; p.left > 0 {
		return
	}
	f := p.c.front
	if p.err != nil {
		f.answers.put(answer{p.c, f.finalAnswer(p.echo, p.err)})
		return
	}
	// The answer has the new versions, so it waits until this node's state has them.
	p.c.shard.after(p.offset, func(s *shard) {
		b := make([]byte, 0, 1024)
		if len(p.outdated) > 0 {
			f.metrics.rejected.WithLabelValues("setting_version").Inc()
			b = append(flow.AppendStatus(b, 409, "Conflict"), p.echo...)
			b = flow.AppendBody(b, presence.TypeFault, presence.Faults(slices.Values(presence.All(s.state, p.user)), p.outdated))
		} else {
			b = append(flow.AppendStatus(b, 200, "OK"), p.echo...)
			b = flow.AppendBody(b, presence.TypeSelf, presence.RoamingSelf(p.user, presence.Shown(s.state, p.user)))
		}
		f.answers.put(answer{p.c, b})
	})
}
