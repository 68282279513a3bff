package realbrowser

import (
	"fmt"
	"os/exec"
	"testing"

	"parley/internal/testutil/suite"
)

// Links lead to messages that are far apart, and to messages that are gone. The page shows the messages around each, without a hole.
func TestLinks(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.fill(t, 1, 1000)
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(roomLink(1))
	alice.find(article(newest(1)))

	// Who has imported the messages is said once, and with each result of a search.
	alice.find(messages + `[count(p[contains(., "were imported by ")]) = 1]/article[contains(@aria-label, ", imported by ")]`)
	alice.search("ship")
	alice.click(`//button[.="More"]`)
	alice.find(`//*[@aria-label="Search results"][p="Messages found: 40+"]//small[starts-with(., "imported by ")]`)

	const room = "00000000-0000-4000-8000-000000000001"
	inView := func(shown int) {
		t.Helper()
		alice.wait(fmt.Sprintf("message %d in view", shown), func() (in bool) {
			alice.run(&in, `const e = document.getElementById(arguments[0])?.getBoundingClientRect(), view = document.querySelector("[aria-label=Messages]")?.getBoundingClientRect();
				return Boolean(e) && e.top >= view.top - 1 && e.bottom <= view.bottom + 1`, fmt.Sprintf("m%d", shown))
			return in
		})
	}
	follow := func(id, shown int) {
		t.Helper()
		alice.run(nil, `location.hash = arguments[0]`, fmt.Sprintf("%s/%d", room, id))
		inView(shown)
	}
	whole := func() {
		t.Helper()
		var holes []string
		alice.run(&holes, `const ids = [...document.querySelectorAll("[aria-label=Messages] article")].map((e) => Number(e.id.slice(1)));
			return ids.filter((id, i) => i > 0 && id !== ids[i - 1] + 1).map((id) => "before " + id)`)
		if len(holes) > 0 {
			t.Errorf("messages are missing %q", holes)
		}
	}
	for _, id := range []int{300, 700, 120, 900, 400} {
		follow(id, id)
		whole()
	}
	const gone = `//*[@role="alert"][contains(., "no longer here")]`
	follow(123456789, 1000)
	alice.find(gone)

	// A room opens where the user has left it, and the newest messages are one click away.
	follow(300, 300)
	alice.click(lobby)
	alice.find(`//h1[.="Lobby"]`)
	alice.click(roomLink(1))
	inView(300)
	whole()
	alice.click(`//button[starts-with(., "Newest messages")]`)
	inView(1000)
	whole()

	// Old messages are removed while the room is open. The others stay.
	if out, err := exec.Command(p.parley, "room", "clear", "Berth 1", "--end-date", "2026-01-31", "--force", "--dir", p.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	follow(800, 800)
	whole()
	follow(50, 722)
	alice.find(gone)
	whole()
}
