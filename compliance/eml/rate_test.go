package eml

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/log/event"
)

// No minute has more mails than the rate, and the feed does not wait on an open connection.
func TestRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, connections := NewSMTP(SMTPConfig{Server: compliance.MailServer{Address: "mail.test:25", NoTLS: true},
			To: []string{"archive@mail.test"}, Rate: 3}), 0
		a.dial = func(context.Context, string) (net.Conn, error) {
			client, server := net.Pipe()
			connections++
			go slowly(server, "", 0)
			return client, nil
		}
		c, err := a.connect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer c.close()
		start, m := time.Now(), newMessage("m", "", []byte("text"), nil)
		for i := range 7 {
			if err := a.transmit(t.Context(), c, "parley@mail.test", &m); err != nil {
				t.Fatal(err)
			}
			if at, want := time.Since(start), time.Duration(i/3)*time.Minute; at != want || connections != 1+i/3 {
				t.Errorf("mail %d was sent after %v on connection %d, want %v", i+1, at, connections, want)
			}
		}
	})
}

func TestMailbox(t *testing.T) {
	for user, want := range map[string]string{"journal@mail.test": "journal@mail.test", `CORP\journal`: "", "": ""} {
		if got := Mailbox(&compliance.MailServer{User: user}); got != want {
			t.Errorf("the mailbox of %q is %q", user, got)
		}
	}
}

// A delivery that should end does not wait for the rate.
func TestPausedFeedDoesNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errPaused, start := errors.New("paused"), time.Now()
		p := pace{perMinute: 1, settings: func() (*event.FeedInfo, error) {
			if time.Since(start) >= 10*time.Second {
				return nil, errPaused
			}
			return nil, nil
		}}
		p.count(start)
		if err := p.await(t.Context()); !errors.Is(err, errPaused) || time.Since(start) != 10*time.Second {
			t.Errorf("after %v: %v", time.Since(start), err)
		}
	})
}
