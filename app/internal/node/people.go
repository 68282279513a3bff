package node

import (
	"cmp"
	"context"

	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/webfront/browser"
)

// mailSender returns what sends mail to users, or nil if the configuration has no server for that.
func (n *Node) mailSender() *usermail.Sender {
	if n.cfg.Mail.Server == "" {
		return nil
	}
	deliver := func(ctx context.Context, from, to string, message []byte) error {
		return n.archives.SendMail(ctx, from, to, message)
	}
	return &usermail.Sender{From: n.cfg.Mail.From, Organisation: cmp.Or(n.cfg.Organisation, n.cfg.Domain),
		PageURL: n.pageURL, Deliver: deliver}
}

// webMail returns browser.Config.Mail.
func (n *Node) webMail() *browser.Mail {
	sender := n.mailSender()
	if sender == nil {
		return nil
	}
	return &browser.Mail{Sender: sender, MissedAfter: n.cfg.Mail.MissedAfter, Leads: n.agent.IsLeader}
}

// profilePicture is browser.Config.Picture.
func (n *Node) profilePicture(at event.Offset) ([]byte, error) {
	run, err := n.log.Read(at, 1)
	if err != nil || len(run) == 0 {
		return nil, err
	}
	jpeg, _ := event.PictureOf(&run[0])
	return jpeg, nil
}

// consolePath returns browser.Config.Console.
func (n *Node) consolePath() string {
	if n.cfg.Listen.Admin != "" {
		return ""
	}
	return "/admin"
}
