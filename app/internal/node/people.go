package node

import (
	"cmp"
	"errors"

	"parley/app/internal/node/mailforward"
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
			PageURL: n.pageURL, Deliver: n.archives.SendMail, Probe: n.archives.ProbeMail,
			Objection: n.mailObjection, Logger: n.logger,
			Accounts: &usermail.Accounts{State: n.views.State, Give: n.agent.Submit}}
		n.mailForwarder = &mailforward.Forwarder{Sender: n.mail, Others: n.members.Helpers, Client: n.nodes.Client}
		for _, server := range n.cfg.MailServers {
			if server.Name == n.cfg.Mail.Server {
				n.mailForwarder.Server = server.Address
			}
		}
		n.mail.Detour = n.mailForwarder.Detour
	})
	return n.mail
}

// mailObjection keeps a copy of a pool from writing to the users of the original.
func (n *Node) mailObjection() error {
	if n.jobs.Trial {
		return errors.New("this pool is a trial copy, which never sends mail")
	}
	for _, pause := range n.views.State().DeletionPauses() {
		if pause.Cause == event.PausedByRestore && n.restoreCarriedMail(pause.Offset) {
			return errors.New("this pool was restored from a backup, and sends no mail until " +
				"`parley pool resume` ends its pause")
		}
	}
	return nil
}

// restoreCarriedMail reports whether the restore at an offset may have copied the mail settings. A release before 0.6
// did not, so there the operator has switched mail on, and an upgrade must not stop it.
func (n *Node) restoreCarriedMail(restore event.Offset) bool {
	const untilFirstStart = 100 // events; most of them pause a feed
	events, err := n.log.Read(restore, untilFirstStart)
	return err != nil || !startedBefore06(events)
}

// startedBefore06 reports whether the first node that starts in the events has a version before 0.6.
func startedBefore06(events []event.Envelope) bool {
	for i := range events {
		if started, ok := events[i].Event.(*event.NodeStarted); ok {
			return !event.Knows(started.Version, event.Format06)
		}
	}
	return false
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
