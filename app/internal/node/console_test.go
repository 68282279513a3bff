package node

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/browser"
)

// seat is a browser that shows the console, at the address of administrators of one node.
type seat struct {
	*balanced
	at, user string
}

// seat signs a user in. The user gets the roles, and a token that is the user's name.
func (x *trio) seat(t *testing.T, node int, name string, has ...string) *seat {
	t.Helper()
	s := &seat{x.balanced(t, "192.0.2.9"), x.nodes[node].Addresses().Admin, name + "@contoso.test"}
	user := event.UserPrincipal(s.user)
	set, _ := roles.Of(has...)
	sum := sha256.Sum256([]byte(name))
	s.do(&chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}, Secret: x.nodes[0].vault.Secret(user, "contoso.test", "parley", false)})
	s.do(&chat.IssueToken{Admin: user, SHA256: sum[:], Roles: set})
	s.want(200, "POST", browser.Prefix+"/session", `{"address":"`+name+`","password":"parley"}`)
	return s
}

// do commits a command, and waits for all nodes.
func (s *seat) do(c chat.Command) {
	s.Helper()
	out, err := s.x.nodes[0].Do(s.Context(), chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: c})
	for _, n := range s.x.nodes {
		if err == nil {
			err = n.views.Rooms.WaitFor(s.Context(), out.Offset)
		}
	}
	if err != nil {
		s.Fatal(err)
	}
}

// try sends a request with some headers, by default with those of the console's scripts.
func (s *seat) try(method, path, body string, header ...string) (int, string) {
	s.Helper()
	if header == nil {
		header = []string{"Parley-User", url.PathEscape(s.user), "Sec-Fetch-Site", "same-origin"}
	}
	resp := s.send(s.at, method, path, body, header...)
	got, err := io.ReadAll(resp.Body)
	if err != nil {
		s.Fatal(err)
	}
	return resp.StatusCode, string(got)
}

func (s *seat) want(status int, method, path, body string, header ...string) string {
	s.Helper()
	code, got := s.try(method, path, body, header...)
	if code != status {
		s.Errorf("%s %s %q as %s: %d %.300s, want %d", method, path, header, s.user, code, got, status)
	}
	return got
}

// console uses the console of a pool that is behind a load balancer, and has listen.admin.
func (x *trio) console(t *testing.T) {
	const api = adminapi.Prefix
	t.Run("its own address", func(t *testing.T) {
		s := x.seat(t, 0, "ada", "administrator")
		s.want(200, "GET", "/admin", "")
		s.want(200, "GET", "/help/administer/console", "")
		if offer := s.want(200, "GET", browser.Prefix+"/session", ""); strings.Contains(offer, "public_url") {
			t.Errorf("a sign-in through a provider would leave this address: %s", offer)
		}
		s.want(404, "GET", browser.Prefix+"/rooms", "")
		s.at = x.nodes[0].Addresses().HTTPS
		s.want(200, "GET", browser.Prefix+"/me", "")
		s.want(404, "GET", "/admin", "")
		s.want(200, "GET", "/help", "")
		s.want(404, "GET", api+"/self", "")
	})

	// Each role gets the same answer from each route, whether by its cookie or by its token. A parameter that no route has stops a
	// request after the check of the right. In the short form, the roles take turns at the paths.
	t.Run("roles", func(t *testing.T) {
		all := roles.All()
		rolesPerPath := suite.Size(1, len(all))
		for turn, role := range all {
			name := "the-" + string(role)
			s := x.seat(t, 1, name, string(role))
			set, _ := roles.Of(string(role))
			var description struct {
				Paths map[string]map[string]struct {
					Right roles.Action `json:"x-right"`
				}
			}
			if err := json.Unmarshal([]byte(s.want(200, "GET", api+"/openapi.json", "")), &description); err != nil || len(description.Paths) < 50 {
				t.Fatalf("%d paths, %v", len(description.Paths), err)
			}
			for i, path := range slices.Sorted(maps.Keys(description.Paths)) {
				if (i+turn)%len(all) >= rolesPerPath || strings.HasPrefix(path, browser.BotPrefix+"/") {
					continue
				}
				for method, op := range description.Paths[path] {
					method, path, status := strings.ToUpper(method), api+regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "x")+"?no_such=1", 400
					if op.Right != "" && !set.May(op.Right) {
						status = 403
						if !strings.HasPrefix(path, api+"/resume?") { // operators may preview that
							path += "&what_if=true" // without a record, which takes time
						}
					}
					if byCookie, byToken := s.want(status, method, path, ""), s.want(status, method, path, "", "Authorization", "Bearer "+name); byCookie != byToken {
						t.Errorf("%s %s as %s: %s, and with a token %s", method, path, role, byCookie, byToken)
					}
				}
			}
		}
		x.seat(t, 1, "nobody").want(403, "GET", api+"/self", "")
	})

	t.Run("other sites", func(t *testing.T) {
		s := x.seat(t, 2, "bea", "administrator")
		const read, console = api + "/rooms/Lobby/messages", "https://127.0.0.1/admin"
		for _, header := range [][]string{
			{"Accept", "*/*"},
			{"Sec-Fetch-Site", "none"},
			{"Sec-Fetch-Site", "same-origin"}, // a link in a message
			{"Sec-Fetch-Site", "same-origin", "Referer", "https://127.0.0.1/"},
			{"Sec-Fetch-Site", "cross-site", "Referer", "https://other.test/admin"},
			{"Sec-Fetch-Site", "same-site", "Parley-User", s.user},
			{"Referer", console},
		} {
			s.want(403, "GET", read, "", header...)
			s.want(403, "POST", api+"/groups", `{"name":"theirs"}`, header...)
		}
		s.want(403, "POST", api+"/groups", `{"name":"theirs"}`, "Sec-Fetch-Site", "same-origin", "Referer", console)
		s.want(401, "GET", read, "", "Parley-User", "alice@contoso.test")
		acts := s.eventsOf(2, event.UserPrincipal(s.user)).Where(func(e event.Envelope) bool {
			k := e.Kind()
			return k == event.KindAdminRead || k == event.KindGroupCreated || k == event.KindAdminRefused
		})
		if got := acts.Now(); len(got) > 0 {
			t.Errorf("refused requests have left %v", got)
		}
		s.want(200, "GET", read, "", "Sec-Fetch-Site", "same-origin", "Referer", console)
		s.want(201, "POST", api+"/groups", `{"name":"hers"}`)
		got := acts.AwaitExactly(2)
		if got[0].Kind() != event.KindAdminRead || got[1].Kind() != event.KindGroupCreated {
			t.Errorf("in her name the log has %v", got)
		}
	})

	t.Run("ends", func(t *testing.T) {
		s := x.seat(t, 0, "cleo", "administrator")
		user := event.UserPrincipal(s.user)
		var bot browser.Token
		var link adminapi.PasswordLink
		public := &seat{x.balanced(t, "192.0.2.9"), x.nodes[0].Addresses().HTTPS, s.user}
		_ = json.Unmarshal([]byte(public.want(201, "POST", browser.BotPrefix+"/rooms/Lobby/token", "", "Authorization", "Basic Y2xlbzpwYXJsZXk=")), &bot)
		_ = json.Unmarshal([]byte(s.want(200, "POST", api+"/users/cleo/password-link", "{}")), &link)
		if listed := s.want(200, "GET", api+"/bot-tokens?filter=cleo+lobby", ""); strings.Count(listed, `"id"`) != 1 {
			t.Errorf("her bots: %s", listed)
		}
		public.at = s.at
		for _, secret := range []string{bot.Token, strings.TrimPrefix(link.Link, "https://chat.contoso.test/#password=")} {
			public.want(401, "GET", api+"/self", "", "Parley-User", s.user, "Cookie", "__Host-parley="+secret)
			public.want(401, "GET", api+"/self", "", "Authorization", "Bearer "+secret)
		}
		all := x.nodes[0].views.State().AdminRoles(user)
		s.do(&chat.ChangeAdmin{Admin: user})
		s.want(403, "GET", api+"/users", "")
		s.do(&chat.ChangeAdmin{Admin: user, Roles: all})
		s.want(200, "GET", api+"/users", "")
		s.do(&chat.SignOut{User: user})
		s.want(401, "GET", api+"/users", "")
	})

	// A node passes a request on that only another node can serve, with its body.
	t.Run("other nodes", func(t *testing.T) {
		follower := slices.IndexFunc(x.nodes, func(n *Node) bool { return n.Leader() != string(n.id) })
		s := x.seat(t, follower, "dora", "administrator")
		s.want(404, "POST", api+"/directories/none/sync", "{}", "Authorization", "Bearer dora")
		if got := s.want(404, "POST", api+"/directories/none/sync", `{"force":true}`); !strings.Contains(got, "none") {
			t.Errorf("the leader says %s", got)
		}
		other := x.nodes[(follower+1)%3].id
		if got := s.want(200, "POST", fmt.Sprintf("%s/members/%s/shed?what_if=true", api, other), `{"clients":1}`); !strings.Contains(got, string(other)) {
			t.Errorf("%s says %s", other, got)
		}
		if got := s.want(200, "GET", api+"/findings", ""); !strings.Contains(got, `{"check":"versions","ok":true`) || !strings.Contains(got, "password of the demo users") {
			t.Errorf("findings: %s", got)
		}
	})
}
