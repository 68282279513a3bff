package signin

import (
	"bytes"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/sipfront/flow"
)

// oldClients remembers clients that only support MD5. Some of these stop if a challenge has another algorithm, even
// as one of several (libre before 2.0, so baresip 1: seen of Debian's). They come again without credentials, and then
// get a challenge with only MD5.
type oldClients struct {
	mu    panics.Mutex
	asked map[client]time.Time // clients that have not answered a challenge with a newer algorithm, or have answered with MD5
}

type client struct {
	source string
	user   event.Principal
}

func clientOf(f *Flow, r *Request) client {
	return client{passwords.Shorten(f.Source), passwords.Shorten(r.User)}
}

const (
	oldMemory = 2 * time.Hour // the same as a registration
	maxOld    = 10_000        // with more clients the table is cleared
)

// only reports whether a client must get a challenge with only MD5. It is called when a challenge is sent.
func (o *oldClients) only(f *Flow, r *Request) bool {
	if agent := r.Message.Get(flow.UserAgent); bytes.HasPrefix(agent, []byte("baresip v0.")) || bytes.HasPrefix(agent, []byte("baresip v1.")) {
		return true
	}
	if !r.Message.Is("REGISTER") {
		return false
	}
	k := clientOf(f, r)
	o.mu.Lock()
	defer o.mu.Unlock()
	if at, ok := o.asked[k]; ok && r.Now.Sub(at) < oldMemory {
		return true
	}
	if o.asked == nil || len(o.asked) >= maxOld {
		o.asked = map[client]time.Time{}
	}
	o.asked[k] = r.Now
	return false
}

// answered records the algorithm that a client has used, whether or not the password was correct.
func (o *oldClients) answered(f *Flow, r *Request, old bool) {
	k := clientOf(f, r)
	o.mu.Lock()
	defer o.mu.Unlock()
	if !old {
		delete(o.asked, k)
	} else if _, ok := o.asked[k]; ok {
		o.asked[k] = r.Now
	}
}
