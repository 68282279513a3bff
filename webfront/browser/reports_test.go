package browser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/mailerr"
	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// reportScene is a pool in which Bob reports what Alice writes. Both are compliance officers, and Olga may become one.
type reportScene struct {
	*house
	t                *testing.T
	alice, bob, olga *tab
}

func newReportScene(t *testing.T, change func(*Config)) *reportScene {
	h := newHouse(t)
	h.Advance(time.Since(h.Now().UTC()) + time.Hour) // no report is too old for a push, however slow the machine is
	h.setPassword(t, "olga", "secret olga", true)
	h.restart(func(c *Config) {
		c.Reviews = h.ReviewQueue
		change(c)
	})
	s := &reportScene{h, t, h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.tab(t).signIn("olga")}
	s.appoint("alice")
	s.appoint("bob")
	return s
}

func (s *reportScene) appoint(name string) {
	s.changeAccount(s.t, name, func(c *chat.ChangeUser) { c.Info.Email = name + "@mail.test" })
	s.Must(s.t, root, &chat.ChangeAdmin{
		Admin: event.UserPrincipal(name + "@contoso.test"), Roles: sure(roles.Of("compliance-officer")),
	})
}

// report returns the warning for the reporter.
func (s *reportScene) report() string {
	s.t.Helper()
	lobby := s.rooms["Lobby"]
	message := s.alice.says(lobby, fmt.Sprint("rude ", s.State().Offset()))
	body := strings.NewReader(fmt.Sprintf(`{"room":%q,"message":%d,"reason":"harassment"}`, lobby, message))
	request := sure(http.NewRequestWithContext(s.t.Context(), "POST", s.server.URL+Prefix+"/reports", body))
	request.Header.Set("Content-Type", "application/json")
	response, err := s.bob.client.Do(request)
	if err != nil || response.Body.Close() != nil || response.StatusCode != http.StatusNoContent {
		s.t.Fatal(response, err)
	}
	return response.Header.Get("Parley-Warning")
}

func TestOnlyUninvolvedOfficersHearOfReports(t *testing.T) {
	service := newPushService(t)
	s := newReportScene(t, func(c *Config) {
		c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test",
			Leads: func() bool { return true }, Seeds: func() ([][]byte, error) { return [][]byte{{1}}, nil }}
	})
	if warning := s.report(); warning != noRecipient {
		t.Errorf("all officers are involved, and the reporter is told %q", warning)
	}
	s.appoint("olga")
	var offer struct{ Key string }
	s.olga.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	tabs := map[string]*tab{"alice": s.alice, "bob": s.bob, "olga": s.olga}
	for name, b := range tabs {
		b.ask("PUT", "/me/push", service.subscription("/"+name), nil, 204)
		if waits := b.listen().ReportsWait; waits != (name == "olga") {
			t.Errorf("reports wait for %s: %v", name, waits)
		}
	}
	if warning := s.report(); warning != "" {
		t.Errorf("Olga receives the report, and the reporter is told %q", warning)
	}
	for name, b := range tabs {
		if notices := b.toldOf("reports"); (notices > 0) != (name == "olga") {
			t.Errorf("%s got %d notices", name, notices)
		}
	}
	s.front.pusher.Round(t.Context(), time.Now())
	s.front.pusher.Wait()
	if got := service.take(); !slices.Equal(got, []string{`/olga {"room":"","message":0,"reports":true}`}) {
		t.Errorf("pushed %q", got)
	}
}

func TestMailsAboutReports(t *testing.T) {
	var recipients []string
	var failure error
	var logged strings.Builder
	sender := &usermail.Sender{From: "chat@mail.test", Logger: slog.New(slog.NewTextHandler(&logged, nil))}
	sender.Deliver = func(_ context.Context, _, to string, _ []byte) error {
		recipients = append(recipients, to)
		return failure
	}
	s := newReportScene(t, func(c *Config) { c.Mail = &Mail{Sender: sender} })
	mailer, now := newReportMailer(&s.front.cfg), time.Now()
	round := func(what string, after time.Duration, want ...string) {
		t.Helper()
		recipients, now = nil, now.Add(after)
		if err := mailer.Round(t.Context(), now); err != nil || !slices.Equal(recipients, want) {
			t.Errorf("%s: mails to %q, %v", what, recipients, err)
		}
		if problem := sender.Job().Problem(); problem != nil || logged.Len() > 0 {
			t.Errorf("%s leaves a trace: %v %s", what, problem, &logged)
		}
	}
	const olga = "olga@mail.test"
	s.report()
	round("all are involved", 0)
	s.appoint("olga")
	failure = mailerr.Server.Wrap(errors.New("the server is down"))
	round("a new officer", 0, olga)
	round("right after a failure", time.Second)
	failure = nil
	round("another attempt", time.Minute, olga)
	s.report()
	s.report()
	round("more reports at once", time.Minute)
	round("after the pause", time.Hour, olga)
	round("nothing new", time.Hour)

	mailer, failure = newReportMailer(&s.front.cfg), mailerr.Permanent.Wrap(errors.New("no such mailbox"))
	round("a new leader", 0, olga)
	round("after a refusal", time.Hour)
	officer := chat.Origin{By: "sip:olga@contoso.test"}.AsAdministrator(sure(roles.Of("compliance-officer")))
	for _, report := range sure(sure(s.ReviewQueue(t.Context())).WaitingReports(s.State(), officer.By)) {
		s.Must(t, officer, &chat.RecordRead{What: string(roles.Review), Items: &[]event.ReviewItem{report.ID}})
	}
	mailer = newReportMailer(&s.front.cfg)
	round("a new leader after she has opened them", 0)
}

func TestMailServerIsProbedWithoutReports(t *testing.T) {
	var failure, objection error
	sender := &usermail.Sender{From: "chat@mail.test", Objection: func() error { return objection }}
	sender.Probe = func(context.Context) error { return failure }
	sender.Deliver = func(context.Context, string, string, []byte) error { return errors.New("sender refused") }
	s := newReportScene(t, func(c *Config) { c.Mail = &Mail{Sender: sender} })
	isProbe := func(job jobs.Job) bool { return job.Name == "mail-server" }
	table := s.front.Jobs()
	if !slices.ContainsFunc(table, isProbe) {
		t.Fatal("no job probes the mail server")
	}
	probe := table[slices.IndexFunc(table, isProbe)]

	refusal := sender.SendInvitation(t.Context(), usermail.Recipient{Address: "olga@mail.test"}, "link")
	if err := probe.Run(t.Context()); err != nil || refusal == nil || !errors.Is(sender.Job().Problem(), refusal) {
		t.Errorf("a probe returns %v, and leaves the warning %v", err, sender.Job().Problem())
	}
	failure = errors.New("wrong password")
	if err := probe.Run(t.Context()); !errors.Is(err, failure) {
		t.Errorf("with a wrong password: %v", err)
	}
	objection = errors.New("this pool is a copy")
	if err := probe.Run(t.Context()); !errors.Is(err, jobs.ErrNotDue) {
		t.Errorf("a copy of the pool probes: %v", err)
	}
	s.restart(func(c *Config) { c.Mail, c.Reviews = &Mail{Sender: sender}, nil })
	if slices.ContainsFunc(s.front.Jobs(), isProbe) {
		t.Error("a node without mails about reports probes")
	}
}
