package accounts

import (
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

const maxNoticeCharacters = 4000

var (
	toLineFeeds = strings.NewReplacer("\r\n", "\n", "\r", "\n")
	toOneLine   = strings.NewReplacer("\n", " ", "\t", " ")
)

// SetMonitoringNotice changes nothing if the text is the same, so nobody has to accept it again.
func (d Decider) SetMonitoringNotice(c *chatcmd.SetMonitoringNotice) (rules.Decision, error) {
	text := strings.TrimSpace(toLineFeeds.Replace(c.Text))
	if err := rules.CheckText("the notice", toOneLine.Replace(text), maxNoticeCharacters); err != nil {
		return rules.Decision{}, err
	}
	if present, _ := d.State.MonitoringNotice(); present.Text == text {
		return rules.Decision{}, nil
	}
	return d.One("", &event.MonitoringNoticeSet{Text: text}, rules.Result{})
}

// AcceptMonitoringNotice refuses any version but the present one, because the user has not seen the present text.
func (d Decider) AcceptMonitoringNotice(c *chatcmd.AcceptMonitoringNotice) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if notice, exists := d.State.MonitoringNotice(); !exists || notice.Version != c.Version {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "the notice of monitoring has changed meanwhile")
	}
	if !d.State.MustAcceptNotice(d.By) {
		return rules.Decision{}, nil
	}
	return d.One("", &event.MonitoringNoticeAccepted{Version: c.Version}, rules.Result{})
}
