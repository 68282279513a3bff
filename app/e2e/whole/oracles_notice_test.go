package whole

import (
	"fmt"
	"slices"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	noticeOracle     = "notice"
	noticeIsBypassed = "who can chat differs from who has accepted the notice"
)

// changeNotice sets a notice of monitoring twice, and lets somebody accept each text. It removes the notice again,
// because the other operations do not accept one.
func changeNotice(w *world) {
	for round := range 2 {
		w.sendWithPreview(`PUT /notice {"text":%q}`, fmt.Sprintf("Recorded since step %d.%d", w.step.number, round))
		w.pool.Settle()
		p := w.somebody()
		shown := pooltest.Decode[struct{ Version uint64 }](w.t, w.web(p)("GET /me/notice"))
		w.web(p)(`PUT /me/notice {"version":%d}`, shown.Version)
		w.pool.Settle()
		w.compareAcceptancesWithAccess()
	}
	w.sendWithPreview("DELETE /notice")
	for _, p := range w.online() {
		p.browser = nil // its stream has ended, or is about to
	}
}

// compareAcceptancesWithAccess compares the administrator's list with the answers that browsers get.
func (w *world) compareAcceptancesWithAccess() {
	type notice struct {
		NotAccepted []string `json:"not_accepted"`
	}
	waiting := pooltest.Decode[notice](w.t, w.pool.Admin().Do("GET /notice")).NotAccepted
	for _, p := range w.online() {
		isListed := slices.Contains(waiting, p.uri())
		if reply := p.browser.Do("GET /me"); reply.OK() == isListed {
			w.report(noticeOracle, noticeIsBypassed, "%s gets %v, and these have not accepted: %v", p, reply, waiting)
		}
	}
}
