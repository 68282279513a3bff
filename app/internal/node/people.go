package node

import (
	"cmp"
	"errors"

	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/webfront/browser"
)

// mailSender returns what sends mail to users, or nil if the configuration has no server for that.
func (n *Node) mailSender() *usermail.Sender {
	if n.cfg.Mail.Server == "" {
		return nil
	}
	n.mailOnce.Do(func() {
		n.mail = &usermail.Sender{From: n.cfg.Mail.From, Organisation: cmp.Or(n.cfg.Organisation, n.cfg.Domain),
			PageURL: n.pageURL, Deliver: n.archives.SendMail, Objection: n.mailObjection, Logger: n.logger}
	})
	return n.mail
}

// mailObjection keeps a copy of a pool from writing to the users of the original.
func (n *Node) mailObjection() error {
	if n.jobs.Trial {
		return errors.New("this pool is a trial copy, which never sends mail")
	}
	for _, pause := range n.views.State().DeletionPauses() {
		if pause.Cause == event.PausedByRestore {
			return errors.New("this pool was restored from a backup, and sends no mail until " +
				"`parley pool resume` ends its pause")
		}
	}
	return nil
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
