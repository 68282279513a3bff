package browser

import (
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	noticePath = "/me/notice"
	// ruleNotice is the rule for the notice of monitoring.
	ruleNotice = "I9"
)

// routesBeforeNotice are all that a browser can use while it awaits the acceptance of the notice. The console needs the
// routes of second factors, and stays usable, so that an administrator can correct the notice.
var routesBeforeNotice = slices.Concat(routesBeforeFactor, []string{
	"GET " + Prefix + noticePath, "PUT " + Prefix + noticePath,
	"DELETE " + Prefix + "/me/factors/{id}", "POST " + Prefix + "/me/factors/recovery-codes",
})

// checkNotice refuses a request that must wait for the acceptance of the notice.
//
// Rule I9: A browser cannot chat until its user has accepted the present [notice of
// monitoring](../administer/sign-in.md#show-a-notice-of-monitoring).
func (c *call) checkNotice() error {
	if !c.front.cfg.Pool.State().AwaitsNotice(&c.in) || slices.Contains(routesBeforeNotice, c.r.Pattern) {
		return nil
	}
	return chat.Refuse(chat.CodeForbidden, "accept the notice of monitoring first").Breaks(ruleNotice, c.in.User)
}

// shownNotice is the answer to GET /me/notice. Without a notice it is empty.
type shownNotice struct {
	Text     string       `json:"text,omitempty"`
	Version  event.Offset `json:"version,omitempty"`
	Accepted bool         `json:"accepted,omitempty"`
}

func (c *call) showNotice() error {
	st := c.front.cfg.Pool.State()
	notice, exists := st.MonitoringNotice()
	accepted := exists && !st.MustAcceptNotice(c.in.User)
	shown := shownNotice{Text: notice.Text, Version: notice.Version, Accepted: accepted}
	return answer.JSON(c.w, http.StatusOK, shown)
}

func (c *call) acceptNotice() error {
	var in struct {
		Version event.Offset `json:"version"` // that the user was shown
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	if _, err := c.do(&chatcmd.AcceptMonitoringNotice{Version: in.Version}, event.CommandID{}); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
