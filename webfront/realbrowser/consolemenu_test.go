package realbrowser

import (
	"testing"

	"parley/internal/testutil/suite"
)

// A laptop of 1366×768 leaves the page about 650 pixels.
func TestConsoleMenuFitsALaptop(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	b := open(t, p.driver, p.page(1)+"admin", "en")
	b.click(`//button[.="Olivia"]`)
	b.device(1366, 650, false)
	for _, page := range []string{"Users", "Legal holds", "Limits", "Overview"} {
		b.click(`//nav//a[.="` + page + `"]`)
		b.find(`//nav//a[@aria-current][.="` + page + `"]`)
		b.waitUntilTrue(`const menu = document.querySelector(".side .links");
			return menu.scrollHeight <= menu.clientHeight && menu.querySelector("[aria-current]").checkVisibility()`)
	}
	b.find(`//*[contains(@class, "verdict")][contains(., "single server")]`)
	b.find(`//main[not(.//*[@aria-busy])]`)
	b.lacks(`//main//*[text()[contains(., "leader") or contains(., "voter") or contains(., "Leads")]]`)
	b.photograph("console-menu")
}
