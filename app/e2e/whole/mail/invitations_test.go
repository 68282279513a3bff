package mail

import (
	"errors"
	"fmt"
	"net/mail"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/binaries"
)

//suite:slow it starts processes
//suite:norace the nodes are processes of their own

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

// The relay takes five mails, and then refuses one attempt. While it is closed, it refuses all.
func TestInvitationsOutlastARateLimitAndTheLeader(t *testing.T) {
	const people, atATime, beforeTheCrash = 200, 5, 50
	var isOpenToAll atomic.Bool
	var taken, takenInARow atomic.Int64
	relay := adaptertest.NewMailbox(t)
	relay.Before = func(command string, _ int) error {
		if command != "MAIL" {
			return nil
		}
		if taken.Load() == beforeTheCrash && !isOpenToAll.Load() || takenInARow.Add(1) > atATime {
			takenInARow.Store(0)
			return errors.New("421 4.4.2 Message submission rate for this client has exceeded the configured limit")
		}
		taken.Add(1)
		return nil
	}
	relay.Refuse = func(message string) string {
		if strings.Contains(message, "To: gone@") {
			return "554 5.7.1 no such user"
		}
		return ""
	}
	pool := pooltest.New(t, pooltest.Options{Nodes: 3, Config: pooltest.MailConfig(relay.Addr)})
	arguments := []string{"user", "invite"}
	for i := range people {
		arguments = append(arguments, fmt.Sprintf("p%03d@%s", i, pooltest.Domain))
	}
	if shown := pool.MustRun(arguments...).Stdout; !strings.Contains(shown, "queued") {
		t.Fatalf("nobody is queued: %s", shown)
	}
	queued := func() int {
		return len(pooltest.Decode[[]adminapi.Invitation](t, pool.Admin().Must("GET /invitations?status=queued")))
	}
	pooltest.Until(t, "the relay closes", func() bool { return queued() == people-beforeTheCrash })
	pool.MustRun(arguments...) // an impatient administrator

	for _, node := range pool.Nodes {
		if node.Metric("parley_raft_is_leader") == 1 {
			node.Kill()
			break
		}
	}
	if running := len(pool.Running()); running != 2 {
		t.Fatalf("%d nodes run", running)
	}
	isOpenToAll.Store(true)
	pooltest.Until(t, "all mails arrive", func() bool { return len(relay.Got()) >= people })
	pooltest.Until(t, "the queue is empty", func() bool { return queued() == 0 })

	links := strings.NewReplacer("=\n", "", "=3D", "=")
	seen := map[string]bool{}
	for i, text := range relay.Got() {
		message, err := mail.ReadMessage(strings.NewReader(text))
		if err != nil || seen[message.Header.Get("To")] {
			t.Fatalf("a second mail, or none (%v): %s", err, text)
		}
		seen[message.Header.Get("To")] = true
		if i == 0 || i == beforeTheCrash || i == people-1 {
			_, link, _ := strings.Cut(links.Replace(text), "#password=")
			link, _, _ = strings.Cut(link, "\n")
			pool.Browser(nil).Must(`POST /session/link {"link":%q,"password":%q}`, link, pooltest.Password)
		}
	}

	if result := pool.Run("user", "invite", "gone@"+pooltest.Domain); result.Code != 1 {
		t.Errorf("a dead mailbox: %v", result)
	}
	if shown := pool.MustRun("user", "get", "gone").Stdout; !strings.Contains(shown, "no such user") {
		t.Errorf("the account shows %s", shown)
	}
}

func TestAGuestsInvitationSaysWhenTheAccessEnds(t *testing.T) {
	relay := adaptertest.NewMailbox(t)
	pool := pooltest.New(t, pooltest.Options{Config: pooltest.MailConfig(relay.Addr)})
	pool.MustRun("category", "new", "Clients", "--guests")
	pool.MustRun("room", "new", "Deal", "--category", "Clients")
	pool.MustRun("user", "invite", "--guest", "--room", "Deal", "--until", "2199-06-30T12:00:00Z", "gina@client.test")
	pool.MustRun("user", "invite", "ann@"+pooltest.Domain)
	pooltest.Until(t, "both mails arrive", func() bool { return len(relay.Got()) == 2 })
	for _, text := range relay.Got() {
		if strings.Contains(text, "ends at 2199-06-30 12:00 UTC") != strings.Contains(text, "To: gina@") {
			t.Errorf("only the guest's mail must have the end: %s", text)
		}
	}

	pool.MustRun("room", "new", "Support", "--category", "Clients")
	pool.Admin().Must(`PATCH /users/gina@client.test {"password":%q}`, pooltest.Password)
	pool.MustRun("user", "invite", "--guest", "--room", "Support", "gina@client.test")
	pooltest.Until(t, "the second invitation arrives", func() bool { return len(relay.Got()) == 3 })
	for _, words := range []string{"Sign in with your password", "Your rooms: Deal, Support", "ends at 2199-06-30"} {
		if text := relay.Got()[2]; !strings.Contains(text, words) {
			t.Errorf("the invitation to a second room lacks %q: %s", words, text)
		}
	}
}
