package realbrowser

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
)

// Messages of a user who is over the rate wait in the page, and are sent later, in their order.
func TestOverTheRate(t *testing.T) {
	suite.Long(t)
	const limit = 6 // even a busy machine posts faster
	t.Setenv("PARLEY_LIMITS_POSTS_PER_MINUTE", fmt.Sprint(limit))
	p := start(t)
	p.startPool(t)
	alice := open(t, p.driver, p.page(1), "en")
	alice.quiet = true // the browser reports each refusal as an error
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	alice.find(`//*[@class="begin"]`)
	var want []string
	next := func() string {
		want = append(want, fmt.Sprintf("burst %d", len(want)))
		return want[len(want)-1]
	}
	elsewhere := p.writer(t, "alice")
	for range limit {
		elsewhere(next())
	}
	// On a slow machine the limit allows more messages by now.
	alice.wait("a refusal", func() bool {
		var page struct{ Refused, Waiting bool }
		alice.run(&page, `return { refused: performance.getEntriesByType("resource").some((r) => r.responseStatus === 429),
			waiting: Boolean(document.querySelector("article[aria-busy=true]")) }`)
		if !page.Refused && !page.Waiting {
			alice.run(nil, `const box = document.querySelector("textarea");
				for (box.value of arguments) box.form.requestSubmit()`, next(), next())
		}
		return page.Refused
	})
	for _, text := range want[limit:] { // each waits for the limit anew
		alice.find(article(text))
	}
	if got := p.posted(t, "burst ").Await(len(want)); !slices.Equal(got, want) {
		t.Errorf("the log has %q", got)
	}
}
