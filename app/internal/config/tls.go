package config

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"parley/app/internal/pki"
)

// PublicFiles returns the files of the certificate for clients and of its key.
func (t *TLS) PublicFiles() (cert, key string) {
	return t.PublicCert, cmp.Or(t.PublicKey, t.PublicCert)
}

func (c *Config) checkTLS(k *checker, now time.Time) {
	t, before := &c.TLS, len(k.problems)
	for _, s := range [][2]string{{"tls.ca", t.CA}, {"tls.cert", t.Cert}, {"tls.key", t.Key}} {
		if s[1] == "" {
			k.add(s[0], "this setting is missing; set it to the path of the file that `parley pool init` has made for this node")
		} else if _, err := os.Stat(s[1]); err != nil {
			k.add(s[0], "%v", err)
		}
	}
	if len(k.problems) == before {
		node := c.Node
		if !nameRE.MatchString(node) { // that is a problem of its own
			node = ""
		}
		_, err := pki.ReadOwn(node, t.CA, t.Cert, t.Key, now)
		k.files(err, "tls.cert", "tls.key")
	}
	switch {
	case t.PublicCert != "":
		cert, key := t.PublicFiles()
		_, err := pki.ReadPublic(cert, key, now)
		k.files(err, "tls.public_cert", "tls.public_key")
	case t.PublicKey != "":
		k.add("tls.public_cert", "tls.public_key is set, but not the certificate for that key")
	}
	c.checkACME(k)
}

// files adds an error of package pki under the setting that it is about.
func (k *checker) files(err error, cert, key string) {
	switch {
	case errors.Is(err, pki.ErrAuthority):
		k.add("tls.ca", "%v", err)
	case errors.Is(err, pki.ErrKey):
		k.add(key, "%v", err)
	case err != nil:
		k.add(cert, "%v", err)
	}
}

func (c *Config) checkACME(k *checker) {
	a := &c.TLS.ACME
	if a.Directory == "" && len(a.Names) == 0 {
		return
	}
	if u, err := url.Parse(a.Directory); err != nil || u.Scheme != "https" || u.Host == "" {
		k.add("tls.acme.directory", "%q is not an address such as https://acme-v02.api.letsencrypt.org/directory", a.Directory)
	}
	if len(a.Names) == 0 {
		k.add("tls.acme.names", "it is missing; list the names by which clients know the pool")
	}
	for i, name := range a.Names {
		key := fmt.Sprintf("tls.acme.names[%d]", i)
		switch host, err := ParseHost(name); {
		case strings.HasPrefix(name, "*."):
			k.add(key, "%s is a wildcard, which needs a challenge in DNS; get it with a client such as certbot, and use tls.public_cert", name)
		case err != nil:
			k.add(key, "%v", err)
		case net.ParseIP(host) != nil || slices.Contains(a.Names[:i], name):
			k.add(key, "%s is an IP address, or is listed twice", name)
		case host != name:
			k.add(key, "write %s instead of %q", host, name)
		}
	}
	if c.TLS.PublicCert != "" {
		k.add("tls.acme", "tls.public_cert is set too; remove one of the two")
	}
	if c.Listen.HTTPS == "" {
		k.add("tls.acme", "the nodes share the certificate through listen.https; set that")
	}
	if _, err := checkAddr(a.HTTP); a.HTTP != "" && err != nil {
		k.add("tls.acme.http", "%v", err)
	}
	if _, err := Trusting(a.CAFile); err != nil {
		k.add("tls.acme.ca_file", "%v", err)
	}
	if (a.KeyID == "") != (a.HMACKeyFile == "") {
		k.add("tls.acme.key_id", "set key_id and hmac_key_file together")
	}
	k.secret("tls.acme.hmac_key_file", a.HMACKeyFile)
}

// renewBefore is how long before its end a certificate should be renewed.
const renewBefore = 30 * 24 * time.Hour

// Warnings returns problems that should be corrected, but are no reason for Check to refuse the configuration.
func (c *Config) Warnings(now time.Time) (out []string) {
	add := func(when bool, format string, args ...any) {
		if when {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	_, out = c.collisions()
	out = append(out, c.proxyWarnings()...)
	out = append(out, c.adminAddressWarnings()...)
	out = append(out, c.Ineffective(now)...)
	t := &c.TLS
	if own, err := pki.ReadOwn("", t.CA, t.Cert, t.Key, now); err == nil {
		cert := own.Cert.Leaf
		add(c.Host != "" && cert.VerifyHostname(c.Host) != nil,
			"tls.cert: %s does not name %s, so clients that check it refuse this node; `parley pool renew` makes a new one with that name", t.Cert, c.Host)
		add(cert.NotAfter.Before(now.Add(renewBefore)), "tls.cert: %s expires on %s; `parley pool renew` makes new ones", t.Cert, cert.NotAfter.UTC().Format(time.DateOnly))
		add(cert.NotAfter.Sub(cert.NotBefore) > pki.MaxLife,
			"tls.cert: %s is valid for more than 825 days, so iOS and macOS refuse it; `parley pool renew` makes shorter ones that renew themselves", t.Cert)
	}
	if t.PublicCert == "" {
		return out
	}
	certFile, keyFile := t.PublicFiles()
	if st, err := os.Stat(keyFile); err == nil { // no reason to refuse it: its group may be for other servers, and Kubernetes mounts it so
		add(st.Mode().Perm()&0o007 != 0, "tls.public_key: %s can be read by everybody (mode %04o); chmod 640", keyFile, st.Mode().Perm())
	}
	if public, err := pki.ReadPublic(certFile, keyFile, now); err == nil {
		cert := public.Leaf
		add(cert.NotAfter.Sub(cert.NotBefore) > pki.MaxLife, "tls.public_cert: %s is valid for more than 825 days, so iOS and macOS refuse it", certFile)
		host, unchained := c.PublicHost(), pki.Unchained(public)
		add(host != "" && cert.VerifyHostname(host) != nil, "tls.public_cert: %s does not name %s, the host of public_url, but %s", certFile, host, strings.Join(cert.DNSNames, ", "))
		add(unchained != nil, "tls.public_cert: %s: %v", certFile, unchained)
		first := pki.FirstToEnd(public)
		add(now.After(first.NotAfter), "tls.public_cert: %s has the certificate %q in its chain, which has expired; replace or remove it", certFile, first.Subject)
	}
	return out
}
