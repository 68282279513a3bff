package apiclient

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/text/userinput"
)

// nodeName matches the names that pool init gives.
var nodeName = regexp.MustCompile(`^n[0-9]+$`)

// Options say where the pool is, and how to sign in.
type Options struct {
	Warn        func(text string) // gets the warnings of nodes about requests; may be nil
	Server      string            // URL or HOST:PORT; with Dir it can also be the name of a node
	Before      string            // HOST:PORT of listen.https, if Server is the address in listen.admin
	Credentials string            // file with an admin token
	Dir         string            // directory of a sandbox or of pool init
	Purpose     string            // of the reads, for their records; may be empty

	// Force gets the losses for which a node has refused a change. If it returns nil, the change is sent again with
	// force=true. Without Force, the refusal is the result.
	Force func(effects []string) error
}

// New finds the nodes and the credential.
func New(o Options) (*Client, error) {
	c := &Client{dir: o.Dir, purpose: o.Purpose, warn: o.Warn, force: o.Force, before: map[string]string{}}
	c.pace, c.memory = defaultPace, newMemory()
	c.addresses, c.oneServer = map[string]string{}, o.Server != ""
	caFile := ""
	if o.Dir != "" {
		p, err := pooldir.OpenForClient(o.Dir)
		if err != nil {
			return nil, err
		}
		if o.Credentials == "" && p.OneNode && !fileExists(p.Token()) {
			return nil, noCredential(o.Dir)
		}
		if o.Credentials == "" {
			o.Credentials = p.Token()
		}
		caFile = p.CA()
		for _, n := range p.Nodes {
			cfg, err := n.Load(nil)
			if err != nil {
				return nil, err
			}
			if cfg.Listen.HTTPS == "" {
				continue
			}
			u := "https://" + Reachable(cfg.AdminAPI())
			c.addNode(n.ID, u, o.Server)
			if cfg.Listen.Admin != "" {
				c.before[u] = "https://" + Reachable(cfg.Reached(cfg.Listen.HTTPS))
			}
		}
		if err := c.addOtherNodes(p, o.Server); err != nil {
			return nil, err
		}
	}
	// A name such as n9 is a mistyped node, and must not be looked up in DNS. Other words may be hosts.
	if len(c.urls) == 0 && len(c.names) > 0 && nodeName.MatchString(o.Server) {
		return nil, fmt.Errorf("the pool in %s has no node %q with an HTTPS address; use one of %s, or https://HOST:PORT", o.Dir, o.Server, strings.Join(c.names, ", "))
	}
	if o.Server != "" && len(c.urls) == 0 {
		u, err := serverURL(o.Server)
		if err != nil {
			return nil, err
		}
		if c.urls = []string{u}; o.Before != "" {
			c.before[u] = "https://" + o.Before
		}
	}
	if len(c.urls) == 0 {
		return nil, fmt.Errorf("no node in %s has an HTTPS address; set listen.https in its configuration", o.Dir)
	}
	if o.Credentials == "" {
		return nil, errors.New("no credential; give one with --credentials FILE, or the pool's directory with --dir DIR")
	}
	var err error
	if c.token, err = readToken(o.Credentials); err != nil {
		return nil, err
	}
	if caFile == "" {
		caFile = CABeside(o.Credentials)
	}
	trust, err := pki.Client(caFile)
	if err != nil {
		return nil, err
	}
	c.http, c.slow = newHTTP(newTransport(trust, answerTimeout)), newHTTP(newTransport(trust, slowTimeout))
	c.unlimited = newHTTP(&watchful{newTransport(trust, 0), slowTimeout})
	return c, nil
}

// CABeside returns the file with the pool's CA that a copied credential has next to it, or "" if there is none. A
// public certificate needs none.
func CABeside(credentials string) string {
	if file := filepath.Join(filepath.Dir(credentials), pooldir.CAFile); credentials != "" && fileExists(file) {
		return file
	}
	return ""
}

// addNode adds a node of the pool's directory. server is as in Options.
func (c *Client) addNode(name, base, server string) {
	c.names, c.addresses[name] = append(c.names, name), base
	if server == "" || server == name {
		c.urls = append(c.urls, base)
	}
}

func newTransport(trust *tls.Config, answer time.Duration) *http.Transport {
	return &http.Transport{
		DialContext:           (&net.Dialer{Timeout: dialTimeout}).DialContext,
		TLSClientConfig:       trust,
		TLSHandshakeTimeout:   dialTimeout,
		MaxIdleConnsPerHost:   16, // for requests side by side: a handshake costs more than most of them
		ResponseHeaderTimeout: answer,
		ExpectContinueTimeout: answer, // a node can refuse an upload before it is sent
	}
}

func newHTTP(transport http.RoundTripper) *http.Client {
	return &http.Client{
		Transport: transport,
		// No node redirects, and the credential is only for the address that was given.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func fileExists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// Reachable turns an address to listen on into an address to call: a wildcard address becomes one of this machine.
func Reachable(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

func serverURL(s string) (string, error) {
	if !strings.Contains(s, "://") {
		s = "https://" + s
	}
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "https" || u.Host == "" || (u.Path != "" && u.Path != "/") {
		return "", fmt.Errorf("%q is not the URL of an admin API; use https://HOST:PORT", s)
	}
	return "https://" + u.Host, nil
}

func readToken(file string) (string, error) {
	text, err := userinput.File(file)
	if err != nil {
		return "", fmt.Errorf("read credential: %w", err)
	}
	t := userinput.Trim(text)
	if t == "" || strings.ContainsAny(t, " \t\r\n") {
		return "", fmt.Errorf("read credential %s: the file must have one admin token, and nothing else", file)
	}
	return t, nil
}
