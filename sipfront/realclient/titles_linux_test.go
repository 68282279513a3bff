package realclient

import "testing"

// Pidgin keeps a window's title when its room is renamed or removed, and finds windows by title when it reconnects.
func TestReusedNameGetsItsOwnWindow(t *testing.T) {
	p := sandbox(t)
	for way, releaseName := range map[string]func(t *testing.T, name string){
		"rename":  func(t *testing.T, name string) { p.admin(t, "room", "set", name, "--name", name+"-old") },
		"removal": func(t *testing.T, name string) { p.admin(t, "room", "rm", name, "--force") },
	} {
		t.Run(way, func(t *testing.T) {
			name := "Deal-" + p.word()
			create := func() string {
				return idIn(t, p.tells(t, "room", "new", name, "--category", "General", "--privacy", "open", "--json"))
			}
			alice := p.signIn(t, "alice", p.nodes[0], "tcp")
			windows := map[string]string{name: create()} // the room of each
			alice.rooms()
			alice.Join(name)
			releaseName(t, name)
			successor := create()
			alice.Send("join ma-chan://contoso.test/" + successor)
			alice.Do("wait-joined", "list-rooms")
			windows[name+" ("+successor[:8]+")"] = successor
			if way == "removal" {
				delete(windows, name)
			}

			alice.Send("disconnect")
			alice.Do("wait-signed-off")
			alice.Send("connect")
			alice.Do("wait-signed-on", "list-rooms")
			for window, room := range windows {
				alice.Use(window)
				alice.Send("say answer in " + room)
				alice.Do("wait-msg ^answer in " + room + "$")
				if shown := heard(alice.fields(0, "msg"), window, "answer in "); len(shown) != 1 {
					t.Errorf("the window %s shows %q", window, shown)
				}
				has(t, p.audited(t, "--room", room, "--kind", "posted").Await(1)[0], "answer in "+room)
			}
			alice.Quit()
		})
	}
}
