package realbrowser

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// setGroups says in which groups the provider has the login "ann", besides staff.
func (s *providerSite) setGroups(groups ...string) {
	s.t.Helper()
	members := map[string][]string{}
	for _, group := range append(groups, "staff") {
		members[group] = []string{"ann"}
	}
	content, err := json.Marshal(members)
	if err != nil {
		s.t.Fatal(err)
	}
	s.groupsFile = s.write("groups.json", content)
}

// setUpBarrier makes the sides banking and research with one open room each, and returns the ids of the rooms.
// Research is supervised.
func (s *providerSite) setUpBarrier() (rooms map[string]string) {
	parley := func(line string) string { return s.pool.verb(s.t, strings.Fields(line)...) }
	rooms = map[string]string{}
	for _, side := range []string{"banking", "research"} {
		parley("user new " + side + "-head")
		parley("group new " + side + " --claim-value " + side + " --members-add " + side + "-head")
		var room struct{ ID string }
		made := parley("room new " + side + " --category General --privacy open --json")
		if err := json.Unmarshal([]byte(made), &room); err != nil {
			s.t.Fatal(err)
		}
		rooms[side] = room.ID
	}
	parley("wall new Deals --between group:banking --and group:research --exempt Lobby --force")
	for side := range rooms {
		parley("wall choose Deals --force --side group:" + side + " --room " + side)
	}
	parley("supervision set Analysts --user group:research --sample 100%")
	return rooms
}

func (b *browser) canRead(room string) bool {
	b.t.Helper()
	var status int
	b.run(&status, `return fetch("/chat/v1/rooms/" + arguments[0] + "/history").then((r) => r.status)`, room)
	return status == http.StatusOK
}

// followGroups takes one person through joining, changing sides and leaving.
func followGroups(t *testing.T, program providerProgram) {
	t.Helper()
	s := startProviderSite(t, program, `{"ann": "ann", "nemo": "nemo"}`, "  groups_claim: groups")
	rooms := s.setUpBarrier()
	s.setGroups("research")
	ann := s.signedIn("ann")
	readsOnly := func(own string) {
		t.Helper()
		for side, room := range rooms {
			if reads := ann.canRead(room); reads != (side == own) {
				t.Fatalf("on the side %s, Ann reads the room of %s: %t", own, side, reads)
			}
		}
	}
	waits := func() bool { return strings.Contains(s.warning(), "accept-groups ann@") }
	readsOnly("research")
	ann.postInOpenRoom("as an analyst")

	s.setGroups("banking")
	s.pool.until("the change of sides", func() bool { return ann.canRead(rooms["banking"]) })
	readsOnly("banking")
	ann.postInOpenRoom("as a banker")
	s.pool.until("the end of the supervision to wait", waits)
	s.pool.verb(t, "user", "accept-groups", "ann", "--force")
	s.pool.until("nothing to wait", func() bool { return !waits() })

	s.setGroups()
	s.pool.until("the end on no side to wait", waits)
	s.waitForMore("renewals with an unchanged claim", &s.granted, 2)
	readsOnly("banking")
	if claims := s.pool.verb(t, "log", "dump", "--kind", "groups_claimed"); strings.Count(claims, "\n") != 3 {
		t.Errorf("want one event for each of three changes:\n%s", claims)
	}
	report, err := exec.Command(s.pool.parley, "supervision", "prove", "Analysts", "--dir", s.pool.dir,
		"--out", filepath.Join(s.dir, "supervision.zip")).CombinedOutput() // it may fail, because the period is open
	if !strings.Contains(string(report), " 2 supervised messages") {
		t.Errorf("want two supervised messages (%v):\n%s", err, report)
	}
	s.loseLastGroup()
	s.write("accounts.json", []byte(`{"nemo": "nemo"}`))
	ann.find(providerButton)

	s.acceptInConsole()
	s.pool.until("nothing to wait", func() bool { return !waits() })

	nemo := openLate(t, s.pool.place, s.page) // is in no group, so the provider sends no claim
	nemo.quiet = true
	nemo.click(providerButton)
	s.signIn(nemo, "nemo")
	nemo.find(`//*[contains(text(), "does not send your groups")]`)

	s.pool.verb(t, "wall", "prove", "Deals", "--out", filepath.Join(s.dir, "barrier.zip")) // it fails after a breach
}

// loseLastGroup takes Ann out of staff. The provider then sends no claim.
func (s *providerSite) loseLastGroup() {
	s.pool.verb(s.t, "group", "new", "staff", "--claim-value", "staff")
	isStaff := func() bool { return strings.Contains(s.pool.verb(s.t, "group", "get", "staff", "--json"), "ann@") }
	s.pool.until("Ann to join the staff", isStaff)
	s.write("groups.json", []byte(`{}`))
	s.pool.until("Ann to leave her last group", func() bool { return !isStaff() })
}

func (s *providerSite) acceptInConsole() {
	s.pool.verb(s.t, "admin", "set", "alice@contoso.test", "--roles-add", "administrator")
	alice := openLate(s.t, s.pool.place, s.page+"admin")
	alice.quiet = true
	alice.enter(address, "alice")
	alice.enter(password, "parley"+enterKey)
	alice.find(`//nav//a[contains(., "Users")]`)
	alice.visit("#/groups/banking")
	alice.inspect("mapped-group")
	alice.visit("#/users/ann")
	alice.click(`//button[.="Review the change"]`)
	alice.find(`//dialog[contains(., "Deals")]`)
	alice.inspect("waiting-groups")
	alice.answer("Accept")
}
