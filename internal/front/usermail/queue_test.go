package usermail

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/mailerr"
)

var errHangs = errors.New("no answer")

// relay is a mail server, with a Sender whose job runs by a simulated clock.
type relay struct {
	t      *testing.T
	sender Sender
	runner jobs.Runner

	mu              sync.Mutex
	answers         map[string]error // by the beginning of the address
	tried, accepted int

	overLimit error       // if set, the answer after 5 mails in a minute
	times     []time.Time // of the accepted mails
}

func withRelay(t *testing.T, answers map[string]error, test func(*testing.T, *relay)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &relay{t: t, answers: answers}
		r.sender.Deliver, r.sender.Probe = r.deliver, r.probe
		r.runner.Start(t.Context(), r.sender.Job())
		t.Cleanup(r.runner.Wait)
		synctest.Wait()
		test(t, r)
	})
}

func (r *relay) deliver(ctx context.Context, _, to string, _ []byte) error {
	err := r.answer(to)
	if errors.Is(err, errHangs) {
		<-ctx.Done()
	}
	return err
}

// probe has the result of a mail to ann.
func (r *relay) probe(context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.answers["ann"]
}

func (r *relay) answer(to string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.tried++
	for prefix, err := range r.answers {
		if strings.HasPrefix(to, prefix) {
			return err
		}
	}
	if r.overLimit != nil && len(r.times) >= 5 && time.Since(r.times[len(r.times)-5]) < time.Minute {
		return r.overLimit
	}
	r.times = append(r.times, time.Now())
	r.accepted++
	return nil
}

func (r *relay) repair() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers = nil
}

func mailbox(name string) Recipient { return Recipient{Address: name + "@mail.test"} }

func (r *relay) mailTo(name string) Mail {
	send := func(ctx context.Context) error { return r.sender.SendNoPasswordLink(ctx, mailbox(name), name) }
	return Mail{KeepFor: 24 * time.Hour, Send: send}
}

func (r *relay) enqueue(want error, mails ...Mail) {
	r.t.Helper()
	for _, mail := range mails {
		if err := r.sender.Enqueue(mail); !errors.Is(err, want) {
			r.t.Fatalf("Enqueue returns %v, want %v", err, want)
		}
	}
}

// after lets time pass, checks the accepted mails and health, and returns the number of attempts.
func (r *relay) after(d time.Duration, accepted int, warning string) int {
	r.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	problem := r.runner.Problem(jobs.DefaultCheck)
	if r.accepted != accepted || (problem == nil) != (warning == "") ||
		!strings.Contains(fmt.Sprint(problem), warning) {
		r.t.Fatalf("%d mails and the problem %v, want %d and %q", r.accepted, problem, accepted, warning)
	}
	return r.tried
}

func TestDeadMailboxIsTriedOnceAndDelaysNobody(t *testing.T) {
	withRelay(t, map[string]error{"gone": mailerr.Permanent.Wrap(errors.New("550"))}, func(t *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("gone1"), r.mailTo("ann"), r.mailTo("gone2"), r.mailTo("bob"))
		r.after(time.Second, 2, "")
		if tried := r.after(reportFor, 2, ""); tried != 4 {
			t.Errorf("%d attempts", tried)
		}
		if last := r.runner.Statuses()[0].LastError; !strings.Contains(fmt.Sprint(last), "gone2@mail.test") {
			t.Errorf("the job's last error is %v", last)
		}
	})
}

func TestFullMailboxIsRetriedWithoutAWarning(t *testing.T) {
	full := mailerr.Temporary.Wrap(mailerr.OfMailbox(errors.New("452")))
	withRelay(t, map[string]error{"full": full}, func(_ *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("full"))
		r.after(time.Hour, 0, "")
		r.repair()
		r.after(lastMailPause+time.Second, 1, "")
	})
}

func TestServerThatRefusesEverybodyWarnsUntilItAcceptsAMail(t *testing.T) {
	withRelay(t, map[string]error{"gone": mailerr.Permanent.Wrap(errors.New("550"))}, func(_ *testing.T, r *relay) {
		for i := range manyRefusals {
			r.after(2*time.Second, 0, "")
			r.enqueue(nil, r.mailTo("gone0"), r.mailTo(fmt.Sprint("gone", i)))
		}
		r.after(2*time.Second, 0, "550")
		r.enqueue(nil, r.mailTo("ann"))
		r.after(2*time.Second, 1, "")
	})
}

func TestMailTakesADetourOnlyWithoutAConnection(t *testing.T) {
	answers := map[string]error{
		"ann": mailerr.NoConnection(errors.New("no route")), "gone": mailerr.Permanent.Wrap(errors.New("550")),
	}
	withRelay(t, answers, func(t *testing.T, r *relay) {
		var detours atomic.Int64
		r.sender.Detour = func(context.Context) Delivery {
			return func(context.Context, string, string, []byte) error {
				detours.Add(1)
				return nil
			}
		}
		r.enqueue(nil, r.mailTo("gone"), r.mailTo("ann"), r.mailTo("ann"))
		if tried := r.after(time.Hour, 0, "no route"); tried != 2 || detours.Load() != 2 {
			t.Errorf("%d own attempts, and %d through another node", tried, detours.Load())
		}
		r.repair()
		r.after(reconnectEvery+2*time.Second, 0, "")
		r.enqueue(nil, r.mailTo("ann"))
		r.after(2*time.Second, 1, "")
	})
}

func TestWaitingMailIsSentSoonAfterTheConnectionReturns(t *testing.T) {
	withRelay(t, map[string]error{"ann": mailerr.NoConnection(errors.New("no route"))}, func(_ *testing.T, r *relay) {
		r.runner.Start(r.t.Context(), r.sender.ProbeJob())
		r.after(time.Minute, 0, "") // no mail waits yet
		r.enqueue(nil, r.mailTo("ann"))
		r.after(time.Hour, 0, "no route")
		r.repair()
		r.after(reconnectEvery+2*time.Second, 1, "")
	})
}

func TestTemporaryRefusalIsRetried(t *testing.T) {
	withRelay(t, map[string]error{"full": mailerr.Temporary.Wrap(errors.New("452"))}, func(_ *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("full"), r.mailTo("ann"))
		r.after(time.Second, 1, "")
		r.after(time.Minute, 1, "452")
		r.repair()
		r.after(time.Minute, 2, "")
	})
}

func TestFailingServerIsSparedAndNoMailIsLost(t *testing.T) {
	withRelay(t, map[string]error{"": errors.New("535")}, func(t *testing.T, r *relay) {
		for range 100 {
			r.enqueue(nil, r.mailTo("ann"))
		}
		if tried := r.after(time.Hour, 0, "535"); tried > 25 {
			t.Errorf("%d attempts in an hour", tried)
		}
		r.repair()
		urgent := r.mailTo("bob")
		urgent.Urgent = true
		r.enqueue(nil, urgent)
		r.after(firstMailPause, 101, "")
	})
}

func TestLongListWaitsOutARateLimitWithoutAWarning(t *testing.T) {
	const mails, minutes = 500, 500 / 5
	for _, class := range []mailerr.Class{mailerr.Server, mailerr.Temporary} {
		withRelay(t, nil, func(t *testing.T, r *relay) {
			r.overLimit = class.Wrap(mailerr.Postponed(errors.New("too many")))
			for range mails {
				mail := r.mailTo("ann")
				mail.Bulk = true
				r.enqueue(nil, mail)
			}
			r.after(10*time.Second, 5, "")
			noteSent := make(chan time.Time, 1)
			note := r.mailTo("bob")
			r.enqueue(nil, Mail{KeepFor: note.KeepFor, Send: func(ctx context.Context) error {
				err := note.Send(ctx)
				if err == nil {
					noteSent <- time.Now()
				}
				return err
			}})
			for minute := range minutes * 5 / 4 {
				time.Sleep(time.Minute)
				synctest.Wait()
				if problem := r.runner.Problem(jobs.DefaultCheck); problem != nil || minute == 5 && len(noteSent) == 0 {
					t.Fatalf("class %d, minute %d: %d notes, and the problem %v", class, minute, len(noteSent), problem)
				}
			}
			if tried := r.after(0, mails+1, ""); tried > 3*mails {
				t.Errorf("class %d: %d attempts", class, tried)
			}
		})
	}
}

func TestServerThatOnlyPostponesWarns(t *testing.T) {
	withRelay(t, map[string]error{"late": mailerr.Postponed(errors.New("421"))}, func(_ *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("ann"), r.mailTo("late"))
		r.after(time.Minute, 1, "")
		r.after(2*rateLimitLasts, 1, "421")
	})
}

func TestMailThatHangsTheServerStopsNoOtherAndExpires(t *testing.T) {
	withRelay(t, map[string]error{"slow": errHangs}, func(_ *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("slow"))
		r.after(time.Hour, 0, "no answer")
		r.enqueue(nil, r.mailTo("ann"))
		r.after(SendWithin+2*time.Second, 1, "no answer")
		r.after(24*time.Hour, 1, "")
	})
}

func TestUnconfirmedMailIsSentAtMostTwice(t *testing.T) {
	answers := map[string]error{"ann": mailerr.Unconfirmed.Wrap(errors.New("no answer"))}
	withRelay(t, answers, func(t *testing.T, r *relay) {
		r.enqueue(nil, r.mailTo("ann"))
		r.after(time.Minute, 0, "no answer")
		if tried := r.after(time.Hour, 0, ""); tried != 2 {
			t.Errorf("the relay has got %d copies", tried)
		}
	})
}

func TestInvitationThatIsNotRelayedIsTheLastError(t *testing.T) {
	withRelay(t, map[string]error{"": mailerr.Temporary.Wrap(errors.New("554"))}, func(t *testing.T, r *relay) {
		if r.sender.SendInvitation(t.Context(), mailbox("ann"), "link") == nil {
			t.Error("the invitation counts as sent")
		}
		r.after(0, 0, "")
		if last := r.runner.Statuses()[0].LastError; !strings.Contains(fmt.Sprint(last), "554") {
			t.Errorf("the job's last error is %v", last)
		}
	})
}

func TestFailedInvitationIsNotSentLater(t *testing.T) {
	withRelay(t, map[string]error{"": errors.New("535")}, func(t *testing.T, r *relay) {
		if r.sender.SendInvitation(t.Context(), mailbox("ann"), "link") == nil {
			t.Error("the invitation counts as sent")
		}
		r.after(0, 0, "535")
		r.repair()
		r.after(time.Hour, 0, "")
	})
}

func TestObjectionStopsAllMail(t *testing.T) {
	r, objection := &relay{t: t}, errors.New("a copy")
	r.sender.Deliver = r.deliver
	r.enqueue(nil, r.mailTo("ann"))
	r.sender.Objection = func() error { return objection }
	r.enqueue(objection, r.mailTo("bob"))
	err := errors.Join(r.sender.sendDue(t.Context()), r.sender.SendInvitation(t.Context(), mailbox("carl"), "link"))
	if !errors.Is(err, objection) || r.tried > 0 || !errors.Is(r.sender.Job().Objection(), objection) {
		t.Errorf("%d attempts, the error %v and the objection %v", r.tried, err, r.sender.Job().Objection())
	}
}

func TestQueueIsBounded(t *testing.T) {
	r := &relay{t: t}
	for range maxUrgent {
		r.enqueue(nil, Mail{Urgent: true})
	}
	r.enqueue(ErrFull, Mail{Urgent: true})
	r.enqueue(nil, Mail{Key: "ann"})
	r.enqueue(ErrQueued, Mail{Key: "ann"})
	for range maxOthers - 1 {
		r.enqueue(nil, Mail{})
	}
	r.enqueue(ErrFull, Mail{})
}
