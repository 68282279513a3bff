package whole

// This file has the operations and the oracle for mails to users. Other operations cause mails too, about missed and
// reported messages.

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
)

const (
	mailOracle = "mail"

	mailHasText           = "a mail has a text of the chat"
	invitationIsMislisted = "the list of invitations and the mail server disagree"
	linkDisagrees         = "`user get` and the answer to Forgot password disagree"
	linkMisleads          = "a mailed link does not sign its owner in exactly once"
)

const (
	mailDomain  = "mail.test"
	deadMailbox = "gone" // the beginning of the addresses that the mail server refuses
)

// mailAddress stays when one of the staff is renamed.
func (p *person) mailAddress() string { return p.id + "@" + mailDomain }

func newMailbox(t *testing.T) *adaptertest.Mailbox {
	mailbox := adaptertest.NewMailbox(t)
	mailbox.Refuse = func(message string) string {
		if strings.Contains(message, "\nTo: "+deadMailbox) {
			return "554 5.7.1 no such user"
		}
		return ""
	}
	return mailbox
}

type takenMail struct{ to, subject, body string }

// mails returns what the mail server has taken, oldest first.
func (w *world) mails() (all []takenMail) {
	for _, text := range w.mailbox.Got() {
		message, err := mail.ReadMessage(strings.NewReader(text))
		if err != nil {
			w.t.Fatalf("a mail cannot be read: %v: %s", err, text)
		}
		body, err := io.ReadAll(quotedprintable.NewReader(message.Body))
		if err != nil {
			w.t.Fatalf("a mail cannot be decoded: %v: %s", err, text)
		}
		all = append(all, takenMail{message.Header.Get("To"), message.Header.Get("Subject"), string(body)})
	}
	return all
}

// awaitMail returns a mail to an address that has a word in its subject. It skips the first mails.
func (w *world) awaitMail(skipped int, to, topic string) (found takenMail) {
	pooltest.Until(w.t, "a mail", func() bool {
		for _, found = range w.mails()[skipped:] {
			if found.to == to && strings.Contains(found.subject, topic) {
				return true
			}
		}
		return false
	})
	return found
}

var passwordLink = regexp.MustCompile(`#password=([^\s"]+)`)

// passwordLinkIn returns the secret of the first password link in a text, or "".
func passwordLinkIn(text string) string {
	if match := passwordLink.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// inviteByMail invites three newcomers. One signs on, one waits, and one has no mailbox.
func inviteByMail(w *world) {
	eager, earlier := fmt.Sprint("eager", w.step.number), len(w.mailbox.Got())
	list := fmt.Sprintf("%s\nslow%d@%s\n%s%[2]d@%[3]s", addressOf(eager), w.step.number, pooltest.Domain, deadMailbox)
	reply := w.send(w.admin(), `POST /invitations {"list":%q}`, list)
	if !reply.OK() {
		return
	}
	pooltest.Until(w.t, "the end of the invitations", func() bool {
		w.pool.Settle()
		return len(pooltest.Decode[[]adminapi.Invitation](w.t, w.admin().Do("GET /invitations?status=queued"))) == 0
	})
	if invitee := pooltest.Decode[adminapi.Invitations](w.t, reply).People[0]; !invitee.IsInvited() {
		w.heldUpf("%+v", invitee)
		return
	}
	if invitation := w.awaitMail(earlier, addressOf(eager), "invitation"); passwordLinkIn(invitation.body) != "" {
		w.report(mailOracle, "an invitation is a way round single sign-on", "%+v", invitation)
	}
	browser := w.watched(w.pool.Browser(nil), nil)
	if w.signOn(browser, eager, eager) {
		w.send(browser, "DELETE /session")
	}
}

// forgetPassword asks for a password link by mail, and uses it. An account that is bound to the provider gets none.
func forgetPassword(w *world) {
	const mailsPerHour = 3 // the pool ignores further requests silently
	p, earlier := w.somebody(), len(w.mailbox.Got())
	if p.guest || w.passwordMails[p.name] == mailsPerHour {
		return
	}
	w.passwordMails[p.name]++
	browser := w.watched(w.pool.Browser(w.nodeOf(p)), p)
	if !w.as(p, browser)(`POST /session/forgot {"address":%q}`, pick(w.dice, p.name, p.mailAddress())).OK() {
		return
	}
	answer := w.awaitMail(earlier, p.mailAddress(), "password")
	link, account := passwordLinkIn(answer.body), w.signOnAccountOf(p.name)
	if (link == "") != (account.Subject != "") {
		w.report(mailOracle, linkDisagrees, "%s has %+v, and gets %+v", p, account, answer)
	}
	if link == "" {
		w.heldUpf("%s gets no link", p)
		return
	}
	const follow = `POST /session/link {"link":%q,"password":%q}`
	w.as(p, browser)(follow, link, pooltest.Password)
	w.signedOut(p)
	me := browser.Do("GET /me")
	isOwn := me.OK() && pooltest.Decode[struct{ Address string }](w.t, me).Address == p.address()
	if again := w.pool.Browser(w.someNode()).Do(follow, link, "a thief's choice"); !isOwn || again.OK() {
		w.report(mailOracle, linkMisleads, "%s gets %v, and a second use %v", p, me, again)
	}
	browser.Do("DELETE /session")
}

// compareMailsWithInvitations checks that exactly the invitations which are listed as sent have arrived, and that no
// mail has anything that people have written.
func compareMailsWithInvitations(w *world, complain complaint) {
	mails := w.mails()
	w.result.counts["mails searched for texts"] += len(mails)
	for _, taken := range mails {
		if leaked := w.wordsIn(taken.subject + taken.body); len(leaked) > 0 {
			complain(mailHasText, "%v in %+v", leaked.sorted(), taken)
		}
	}
	for _, listed := range pooltest.Decode[[]adminapi.Invitation](w.t, w.admin().Do("GET /invitations")) {
		hasArrived := slices.ContainsFunc(mails, func(taken takenMail) bool { return taken.to == listed.MailTo })
		if hasArrived != (listed.Status == adminapi.InvitationSent) {
			complain(invitationIsMislisted, "%+v; it has arrived: %t", listed, hasArrived)
		}
	}
}
