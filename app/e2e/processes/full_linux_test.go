package processes

import (
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/app/internal/ops/tab"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// A node that has no connections or file descriptors left tells new clients when to try again, and goes on working.
func TestFullNodeKeepsItsPeople(t *testing.T) {
	suite.Long(t)
	t.Run("connections", func(t *testing.T) {
		t.Setenv("PARLEY_SIP_MAX_CONNECTIONS", "10")
		t.Setenv("PARLEY_HTTPS_MAX_CONNECTIONS", "3")
		startPool(t, 1).overfill()
	})
	t.Run("descriptors", func(t *testing.T) {
		p := startPool(t, 1)
		limit := &unix.Rlimit{Cur: overfillBy, Max: overfillBy}
		if err := unix.Prlimit(p.procs["n1"].Process.Pid, unix.RLIMIT_NOFILE, limit, nil); err != nil {
			t.Fatal(err)
		}
		p.overfill()
	})
}

// overfillBy is more connections than the node has room for.
const overfillBy = 800

var errToldToRetry = errors.New("refused with a time to retry")

// newcomers are clients that keep their connections until leave is called.
type newcomers struct {
	t          *testing.T
	sip, https string
	trust      *tls.Config
	hangUps    []func()
}

func (p *drillPool) overfill() {
	t, crowd := p.t, p.newcomers()
	defer crowd.leave()
	posts := p.startPosting(1)
	posts.goOn()
	for _, signIn := range []func() error{crowd.bySIP, crowd.byBrowser} {
		var err error
		for err == nil && len(crowd.hangUps) < overfillBy {
			err = signIn()
		}
		if !errors.Is(err, errToldToRetry) {
			t.Fatalf("client %d got %v", len(crowd.hangUps), err)
		}
	}
	for range overfillBy { // clients that have not said anything yet
		conn, err := net.Dial("tcp", crowd.sip)
		if err != nil {
			t.Fatal(err)
		}
		crowd.hangUps = append(crowd.hangUps, func() { _ = conn.Close() })
	}
	posts.goOn()
	p.until("new clients are let in", 2*time.Minute, func() bool {
		crowd.leave()
		return crowd.bySIP() == nil && crowd.byBrowser() == nil
	})
	posts.endWithEachPostOnce()
	if log := p.serverLogs()["n1"]; log == "" || strings.Contains(log, "too many open files") {
		t.Errorf("the clients have left the node no descriptors:\n%s", log)
	}
}

func (p *drillPool) newcomers() *newcomers {
	pool, err := pooldir.Open(p.dir)
	if err != nil {
		p.t.Fatal(err)
	}
	cfg, err := pool.Nodes[0].Load(nil)
	if err != nil {
		p.t.Fatal(err)
	}
	trust, err := pki.Client(pool.CA())
	if err != nil {
		p.t.Fatal(err)
	}
	return &newcomers{t: p.t, sip: p.sip["n1"], https: cfg.Reached(cfg.Listen.HTTPS), trust: trust}
}

func (n *newcomers) bySIP() error {
	client := siptest.Dial(siptest.Options{Addr: n.sip, User: "bob@contoso.test", Timeout: time.Minute})
	n.hangUps = append(n.hangUps, client.Close)
	if answer := client.Register(); answer != nil && answer.Status() != 200 {
		return refusalWith(answer.Header("Retry-After"))
	}
	return client.Err()
}

func (n *newcomers) byBrowser() error {
	page := &tab.Tab{Address: "bob", Password: "parley", TLS: n.trust, Within: time.Minute, Busy: refusalWith}
	n.hangUps = append(n.hangUps, page.HangUp)
	return page.SignIn(n.t.Context(), n.https)
}

func refusalWith(retryAfter string) error {
	if seconds, err := strconv.Atoi(retryAfter); err != nil || seconds < 1 || seconds > 5 {
		return errors.New("refused with Retry-After: " + retryAfter)
	}
	return errToldToRetry
}

func (n *newcomers) leave() {
	for _, hangUp := range n.hangUps {
		hangUp()
	}
	n.hangUps = nil
}
