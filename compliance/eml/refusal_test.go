package eml_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/log/event"
)

// post is a feed with a mail server. The scene has a range with two mails, for the rooms Lobby and Board, and one with one mail.
type post struct {
	t        *testing.T
	w        *adaptertest.World
	two, one [2]event.Offset
	box      *adaptertest.Mailbox
	a        *eml.SMTP
}

func newPost(t *testing.T, passOver string) *post {
	w, m := adaptertest.Scene()
	p := &post{t: t, w: w, two: [2]event.Offset{m.Directory + 1, m.Talk}, one: [2]event.Offset{m.Talk + 1, m.Renamed}, box: adaptertest.NewMailbox(t)}
	p.a = eml.NewSMTP(eml.SMTPConfig{Server: compliance.MailServer{Address: p.box.Addr, NoTLS: true}, To: []string{"journal@archive.test"}, PassOver: passOver})
	return p
}

// deliver returns how many mails the receipt names as refused.
func (p *post) deliver(feed string, events [2]event.Offset) (refused int, err error) {
	cut, run := adaptertest.Cut(p.t, p.w, feed, events[0], events[1])
	r, err := p.a.Deliver(p.t.Context(), cut, run)
	if r.Exceptions != nil {
		refused = len(r.Exceptions.Refused)
	}
	return refused, err
}

// refuse lets the server refuse the mails that have a text.
func (p *post) refuse(having, answer string) {
	p.box.Refuse = func(message string) string {
		if strings.Contains(message, having) {
			return answer
		}
		return ""
	}
}

var (
	ofAllMail = []string{
		"554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
		"554 5.2.252 SendAsDenied; STOREDRV.Submission.Exception:SendAsDeniedException",
		"550 5.7.60 SMTP; Client does not have permissions to send as this sender",
		"550 5.1.8 Access denied, bad outbound sender",
		"550 5.7.708 Service unavailable. Access denied, traffic not accepted from this IP",
		"550 5.4.5 Daily user sending limit exceeded",
		"552 5.2.2 over quota", "552 Requested mail action aborted: exceeded storage allocation", "554 5.3.1 disk full",
		"554 5.7.1 <parley@contoso.test>: Sender address rejected: Access denied",
		"554 Message rejected: Sending paused for this account",
	}
	ofOneMail = []string{
		"552 5.3.4 Error: message file too big", "552 Message size exceeds maximum permitted", "554 5.6.0 Invalid content",
		"554 5.2.0 STOREDRV.Submission.Exception:MessageSubmissionExceededException.MapiExceptionMaxSubmissionExceeded",
		"550 5.7.1 message content rejected", "554 virus found",
	}
)

// Whatever a server answers to all mail, nothing is lost, and the error has the answer.
func TestRefusalOfAllMail(t *testing.T) {
	for _, answer := range append(ofAllMail, ofOneMail...) {
		for _, step := range []string{"MAIL", "RCPT", "DATA"} {
			p := newPost(t, "")
			var over atomic.Bool
			p.box.Before = func(verb string, _ int) error {
				if verb == step && !over.Load() {
					return errors.New(answer)
				}
				return nil
			}
			for _, events := range [][2]event.Offset{p.one, p.two} {
				over.Store(false)
				if _, err := p.deliver("f", events); err == nil || !strings.Contains(err.Error(), answer[4:]) || !strings.Contains(err.Error(), "the feed waits") {
					t.Errorf("%s at %s: %v", answer, step, err)
				}
				over.Store(true)
				if n, err := p.deliver("f", events); n > 0 || err != nil {
					t.Errorf("after %s at %s: %d refused, %v", answer, step, n, err)
				}
			}
			if n := len(p.box.Got()); n != 3 {
				t.Errorf("after %s at %s the server has %d of 3 mails", answer, step, n)
			}
		}
	}
}

// A quota can end at any mail, so some answers never count for one mail.
func TestRefusalOfOneMail(t *testing.T) {
	for i, answer := range append(ofAllMail, ofOneMail...) {
		for _, room := range []event.RoomID{adaptertest.Lobby, adaptertest.Board} { // the first mail, and the last
			p := newPost(t, "")
			p.refuse(string(room), answer)
			n, err := p.deliver("f", p.two)
			if passes := i >= len(ofAllMail); passes != (err == nil) || passes && (n != 1 || len(p.box.Kept()) != 1) {
				t.Errorf("%s: %d refused, %d kept, %v", answer, n, len(p.box.Kept()), err)
			}
		}
	}
}

// A server that takes mail again between two attempts of a delivery has refused nothing for good.
func TestRefusalThatEnds(t *testing.T) {
	for good := range 3 {
		p := newPost(t, "")
		p.box.Before = func(verb string, n int) error {
			if verb == "DATA" && n == good+1 {
				return errors.New("554 no")
			}
			return nil
		}
		if n, err := p.deliver("f", p.two); n > 0 || err != nil || len(p.box.Kept()) != 2 {
			t.Errorf("mail %d is refused once: %d refused, %d kept, %v", good+1, n, len(p.box.Kept()), err)
		}
	}
}

// The only mail of a delivery is passed over if the server takes a probe, but not all transcripts are.
func TestRefusalOfAllTranscripts(t *testing.T) {
	p := newPost(t, "")
	p.refuse("X-Parley-Room", "550 5.7.1 not wanted")
	if _, err := p.deliver("f", p.two); err == nil || !strings.Contains(err.Error(), "pass_over") {
		t.Errorf("both mails are refused: %v", err)
	}
	for i, passes := range []bool{true, true, false} {
		if n, err := p.deliver(fmt.Sprint("f", i), p.one); passes != (err == nil && n == 1) {
			t.Errorf("delivery %d: %d refused, %v", i+1, n, err)
		}
	}
	for _, probe := range p.box.Got() {
		if !strings.Contains(probe, ".probe@") || strings.Contains(probe, "Foyer") || strings.Contains(probe, "alice") {
			t.Errorf("the server got %s", probe)
		}
	}

	p = newPost(t, "not wanted")
	p.refuse("X-Parley-Room", "550 5.7.1 not wanted")
	if n, err := p.deliver("f", p.two); n != 2 || err != nil {
		t.Errorf("with pass_over: %d refused, %v", n, err)
	}
}

// A later timeline uses the same offsets, so a mailbox must not take its mails for repetitions.
func TestSameOffsetsOnALaterTimeline(t *testing.T) {
	p := newPost(t, "")
	for _, timeline := range []uint64{0, 179855004512345} {
		cut, run := adaptertest.Cut(t, p.w, "f", p.one[0], p.one[1])
		cut.Timeline = timeline
		if _, err := p.a.Deliver(t.Context(), cut, run); err != nil {
			t.Fatal(err)
		}
	}
	if kept := p.box.Kept(); len(kept) != 2 {
		t.Errorf("the mailbox keeps %d of 2 mails", len(kept))
	}
}
