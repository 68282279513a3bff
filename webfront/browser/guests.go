package browser

import (
	"strings"

	"parley/projections/chat"
)

// routesOfGuests are all that a guest can use. Add a route only if neither its answers nor its refusals can reveal a
// person who shares no room with the guest, or another room. TestAGuestKnowsNothingElse checks that.
var routesOfGuests = routeSet(`
	GET /me; DELETE /session; PATCH /me/preferences; PATCH /me/profile; PUT /me/picture; DELETE /me/picture;
	PUT /me/sections/{id}; PATCH /me/sections/{id}; DELETE /me/sections/{id};
	PUT /me/topic-feeds/{id}; PATCH /me/topic-feeds/{id}; DELETE /me/topic-feeds/{id};
	POST /me/topic-feeds/{id}/seen; POST /me/topic-matches;
	PUT /me/password; GET /me/sign-ins; DELETE /me/sign-ins/{id};
	GET /me/factors; POST /me/factors/begin; POST /me/factors; DELETE /me/factors/{id}; POST /me/factors/recovery-codes;
	GET /me/push; PUT /me/push; DELETE /me/push; PUT /me/presence; GET /me/notice; PUT /me/notice;
	GET /events; PUT /presence; GET /messages; GET /mentions; GET /threads; POST /direct; POST /reports;
	GET /people; GET /directory; GET /people/{address}; GET /people/{address}/picture;
	POST /catch-up; POST /catch-up/undo; GET /files/{file}/{name};
	GET /rooms; POST /rooms/{room}/enter; POST /rooms/{room}/leave; PUT /rooms/{room}/follow; PUT /rooms/{room}/mark;
	GET /rooms/{room}/members; PUT /rooms/{room}/read; GET /rooms/{room}/history; GET /rooms/{room}/names;
	POST /rooms/{room}/files/{key}; GET /rooms/{room}/posts; POST /rooms/{room}/posts;
	PUT /rooms/{room}/posts/{message}; DELETE /rooms/{room}/posts/{message};
	GET /rooms/{room}/posts/{message}/thread; PUT /rooms/{room}/posts/{message}/thread;
	PUT /rooms/{room}/posts/{message}/reactions/{emoji}; DELETE /rooms/{room}/posts/{message}/reactions/{emoji};
	PUT /rooms/{room}/pins/{message}; DELETE /rooms/{room}/pins/{message}`)

// routeSet returns the patterns of some routes below Prefix, which semicolons separate.
func routeSet(list string) map[string]bool {
	patterns := map[string]bool{}
	for route := range strings.SplitSeq(list, ";") {
		method, path, _ := strings.Cut(strings.TrimSpace(route), " ")
		patterns[method+" "+Prefix+path] = true
	}
	return patterns
}

// checkGuestRoute refuses a guest's request unless its route is one for guests.
func (c *call) checkGuestRoute() error {
	if c.front.cfg.Pool.State().IsGuest(c.in.User) && !routesOfGuests[c.r.Pattern] {
		return chat.Refuse(chat.CodeForbidden, "guests cannot do this")
	}
	return nil
}
