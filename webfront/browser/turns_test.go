package browser

import (
	"testing"

	"parley/internal/front/admission"
	"parley/internal/front/admission/admissiontest"
	"parley/internal/front/answer"
)

func TestPostsGoFirst(t *testing.T) {
	node := admissiontest.New(t)
	h := newHouse(t, func(c *Config) { c.Admission = node.Queue })
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	alice := h.tab(t).signIn("alice")
	alice.listen()
	alice.ask("POST", lobby+"/enter", nil, nil, 200)
	resume := node.Stall(admission.SignIn, admission.Join, admission.Read, admission.Search)
	h.tab(t).ask("POST", "/session", Credentials{Address: "bob", Password: "secret bob"}, nil, 503)
	alice.ask("POST", lobby+"/enter", nil, nil, 503)
	for _, path := range []string{"/me", "/events", lobby + "/history", "/messages?text=a", "/people?find=a", "/rooms?find=a", "/files/a/b"} {
		var p answer.Problem
		if alice.ask("GET", path, nil, &p, 503); p.RetryAfter == 0 {
			t.Errorf("%s: %+v", path, p)
		}
	}
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "first"}, nil, 200)
	alice.want("message")
	resume()
}
