package pki

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// signed is a certificate of a company's authority, or that authority.
type signed struct {
	*x509.Certificate
	key crypto.Signer
}

// by signs a template that is valid for 90 days unless it says otherwise. Without a parent it signs itself.
func by(parent *signed, c x509.Certificate) *signed {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	c.SerialNumber, c.BasicConstraintsValid = big.NewInt(1), true
	if c.NotAfter.IsZero() {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().AddDate(0, 0, 90)
	}
	if parent == nil {
		parent = &signed{&c, key}
	}
	return &signed{must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, &c, parent.Certificate, key.Public(), parent.key)))), key}
}

func (s *signed) certPEM() string { return string(encodePEM("CERTIFICATE", s.Raw)) }
func (s *signed) keyDER() []byte  { return must(x509.MarshalPKCS8PrivateKey(s.key)) }
func (s *signed) keyPEM() string  { return string(encodePEM("PRIVATE KEY", s.keyDER())) }

func company() (root, issuing, web *signed) {
	root = by(nil, x509.Certificate{Subject: pkix.Name{CommonName: "Root"}, IsCA: true})
	issuing = by(root, x509.Certificate{Subject: pkix.Name{CommonName: "Issuing"}, IsCA: true})
	return root, issuing, by(issuing, x509.Certificate{DNSNames: []string{"chat.example.test", "*.nodes.example.test", "contoso.test", "n1"},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
}

func put(t *testing.T, file, text string) string {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// Files as people save them give the right chain, or one line with the cause.
func TestPublicFiles(t *testing.T) {
	root, issuing, web := company()
	leaf, between, key := web.certPEM(), issuing.certPEM(), web.keyPEM()
	chain := leaf + between
	utf16 := func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" }
	other := func(c x509.Certificate) [2]string { s := by(issuing, c); return [2]string{s.certPEM(), s.keyPEM()} }
	names, now := []string{"chat.example.test"}, time.Now()
	stale := *issuing.Certificate // the same name and key
	stale.NotBefore, stale.NotAfter = now.Add(-2*time.Hour), now.Add(-time.Hour)
	expired := string(encodePEM("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, &stale, root.Certificate, issuing.key.Public(), root.key))))
	namesake := by(root, x509.Certificate{Subject: issuing.Subject, IsCA: true}).certPEM()
	sec1 := encodePEM("EC PRIVATE KEY", must(x509.MarshalECPrivateKey(web.key.(*ecdsa.PrivateKey))))
	old := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED", "DEK-Info": "AES-128-CBC,00"}, Bytes: []byte{1}})
	for name, c := range map[string]struct {
		files   [2]string
		refusal string
	}{
		"plain":              {files: [2]string{chain, key}},
		"wrong order":        {files: [2]string{between + leaf, key}},
		"twice, and others":  {files: [2]string{by(root, x509.Certificate{}).certPEM() + chain + chain, key}},
		"one file":           {files: [2]string{key + chain, key + chain}},
		"CR LF and BOMs":     {files: [2]string{strings.ReplaceAll("\ufeff"+leaf+"\ufeff"+between, "\n", "\r\n"), "\ufeff" + key}},
		"UTF-16":             {files: [2]string{utf16(chain), utf16(key)}},
		"no last line end":   {files: [2]string{strings.TrimSpace(leaf) + strings.TrimSpace(between), key}},
		"indented":           {files: [2]string{strings.ReplaceAll(chain, "\n", "\n    "), key}},
		"attributes of bags": {files: [2]string{"Bag Attributes\n    friendlyName: M\xfcller\n" + chain, key}},
		"DER":                {files: [2]string{string(web.Raw) + string(issuing.Raw), string(web.keyDER())}},
		"key with its curve": {files: [2]string{chain, string(encodePEM("EC PARAMETERS", []byte{6})) + string(sec1)}},
		"an old issuer too":  {files: [2]string{leaf + expired + between, key}},
		"another issuer too": {files: [2]string{leaf + namesake + between, key}},
		"expired issuer":     {[2]string{leaf + expired, key}, `issuer "CN=Issuing", which is valid only`},
		"cut off":            {[2]string{chain[:len(chain)-100], key}, "damaged or cut off"},
		"empty":              {[2]string{"", key}, "has no certificate"},
		"exchanged":          {[2]string{key, chain}, "has no certificate"},
		"no key":             {[2]string{chain, chain}, "has no private key"},
		"wrong key":          {[2]string{chain, root.keyPEM()}, "do not belong together"},
		"request":            {[2]string{string(encodePEM("NEW CERTIFICATE REQUEST", []byte{1})), key}, "(CSR)"},
		"passphrase":         {[2]string{chain, string(encodePEM("ENCRYPTED PRIVATE KEY", []byte{1}))}, "is encrypted"},
		"passphrase, PKCS 1": {[2]string{chain, string(old)}, "is encrypted"},
		"passphrase, DER":    {[2]string{chain, "\x30\x81\xf4\x30\x5f" + string(oidPBES2)}, "is encrypted"},
		"PFX":                {[2]string{"\x30\x82\x04\x3c\x02\x01\x03\x30\x82\x03\xf2" + string(oidData), key}, "(PFX)"},
		"P7B":                {[2]string{string(encodePEM("PKCS7", []byte{1})), key}, "(P7B)"},
		"huge":               {[2]string{chain + strings.Repeat(" ", maxFile), key}, "more than 1 MiB"},
		"expired":            {other(x509.Certificate{DNSNames: names, NotBefore: now.Add(-2 * time.Hour), NotAfter: now.Add(-time.Hour)}), "expired on"},
		"too early":          {other(x509.Certificate{DNSNames: names, NotBefore: now.Add(time.Hour), NotAfter: now.Add(2 * time.Hour)}), "not valid before"},
		"only a common name": {other(x509.Certificate{Subject: pkix.Name{CommonName: names[0]}}), "no DNS name"},
		"for clients":        {other(x509.Certificate{DNSNames: names, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}), "serverAuth"},
	} {
		dir := t.TempDir()
		got, err := ReadPublic(put(t, filepath.Join(dir, "cert"), c.files[0]), put(t, filepath.Join(dir, "key"), c.files[1]), now)
		switch {
		case c.refusal != "":
			if err == nil || !strings.Contains(err.Error(), c.refusal) || strings.Contains(err.Error(), "\n") {
				t.Errorf("%s: %v, want %q", name, err, c.refusal)
			} else if _, to, ok := strings.Cut(err.Error(), " -out "); ok && !strings.HasPrefix(to, dir) {
				t.Errorf("%s: the advice writes %s, which may be a file of the node", name, to)
			}
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case !slices.EqualFunc(got.Certificate, [][]byte{web.Raw, issuing.Raw}, bytes.Equal):
			t.Errorf("%s: a wrong chain of %d", name, len(got.Certificate))
		}
	}
}

// In any order and with any white space, the blocks of a file give the same certificate.
func TestAnyOrderAndSpacing(t *testing.T) {
	root, issuing, web := company()
	r := mathrand.New(mathrand.NewPCG(1, 2))
	for range 100 {
		blocks := []string{root.certPEM(), issuing.certPEM(), web.certPEM(), web.keyPEM()}
		r.Shuffle(len(blocks), func(i, j int) { blocks[i], blocks[j] = blocks[j], blocks[i] })
		text := strings.ReplaceAll(strings.Join(blocks, ""), "\n", []string{"\r", "\r\n", "", " ", "\n\n\t"}[r.IntN(5)])
		if got, err := ParsePublic("x", []byte(text), time.Now()); err != nil || !slices.EqualFunc(got.Certificate, [][]byte{web.Raw, issuing.Raw, root.Raw}, bytes.Equal) {
			t.Fatalf("%v\n%s", err, text)
		}
	}
}

func FuzzParsePublic(f *testing.F) {
	_, issuing, web := company()
	f.Add([]byte(issuing.certPEM() + web.keyPEM() + web.certPEM()))
	f.Add(web.Raw)
	f.Fuzz(func(t *testing.T, text []byte) {
		if c, err := ParsePublic("x", text, time.Now()); err == nil && !hasKey(c.Leaf, c.PrivateKey.(crypto.Signer)) {
			t.Error("a certificate without its key")
		}
	})
}

// A running node takes no files with which it would not start, or which the others would refuse.
func TestOneRule(t *testing.T) {
	root, issuing, web := company()
	both := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	node := func(parent *signed, name string, dns ...string) *signed {
		return by(parent, x509.Certificate{Subject: pkix.Name{CommonName: name}, DNSNames: dns, ExtKeyUsage: both})
	}
	expired := by(issuing, x509.Certificate{Subject: pkix.Name{CommonName: "n1"}, DNSNames: []string{"n1"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(-time.Minute)})
	for refusal, s := range map[string]*signed{
		"":                        node(issuing, "n1", "n1"),
		"for servers only":        web,
		"other nodes trust":       node(nil, "n1", "n1"),
		`common name is "n2"`:     node(issuing, "n2", "n2", "n1"),
		"valid for x, not n1":     node(issuing, "n1", "x"),
		"`parley pool renew` mak": expired,
	} {
		w := newTown(t)
		ca, cert, key := w.files("n1", w.ca)
		put(t, ca, string(w.ca.CertPEM())+root.certPEM())
		id := must(LoadIdentity(ca, cert, key))
		later := time.Now().Add(2 * reloadEvery)
		id.files.now = func() time.Time { return later }
		put(t, cert, s.certPEM()+issuing.certPEM())
		put(t, key, s.keyPEM())
		_, start := ReadOwn("n1", ca, cert, key, later)
		for _, err := range []error{start, id.Err()} {
			if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
				t.Errorf("%v, want %q", err, refusal)
			}
		}
		if taken := id.get().Cert.Leaf.Equal(s.Certificate); taken != (refusal == "") {
			t.Errorf("%q: taken: %v", refusal, taken)
		}
	}
}

func TestCertificatesOutlastAClockOnLocalTime(t *testing.T) {
	w := newTown(t)
	ca, cert, key := w.files("n1", w.ca)
	now := time.Now()
	certs, keyText, err := w.ca.IssueSeries("n1", nil, now, w.ca.NotAfter())
	if err != nil {
		t.Fatal(err)
	}
	id := must(LoadIdentity(ca, put(t, cert, string(certs)), put(t, key, string(keyText))))
	for _, c := range []*x509.Certificate{w.ca.cert, id.get().Cert.Leaf} {
		if c.NotBefore.After(now.Add(-14 * time.Hour)) {
			t.Errorf("%s was made at %v, and is valid only from %v", c.Subject, now, c.NotBefore)
		}
	}
}

// For the whole life of the authority a running node has a certificate that Apple accepts, and that is far from its end.
func TestSeriesRenewsItself(t *testing.T) {
	w := newTown(t)
	ca, cert, key := w.files("n1", w.ca)
	now := time.Now()
	certs, keyText, err := w.ca.IssueSeries("n1", nil, now, w.ca.NotAfter())
	if err != nil {
		t.Fatal(err)
	}
	id := must(LoadIdentity(ca, put(t, cert, string(certs)), put(t, key, string(keyText))))
	id.files.now = func() time.Time { return now }
	for ; now.Before(w.ca.NotAfter().AddDate(0, -6, 0)); now = now.AddDate(0, 5, 0) {
		c := id.get().Cert
		if left := c.Leaf.NotAfter.Sub(now); id.Err() != nil || len(c.Certificate) != 1 || left < 150*24*time.Hour || c.Leaf.NotAfter.Sub(c.Leaf.NotBefore) > MaxLife {
			t.Fatalf("on %v: %d certificates, %v to %v: %v", now, len(c.Certificate), c.Leaf.NotBefore, c.Leaf.NotAfter, id.Err())
		}
	}
}

// Who has installed a constrained authority believes it only for the pool's names. Nodes need no new file when it gets more.
func TestConstraints(t *testing.T) {
	now := time.Now()
	ca := must(NewCA("contoso.test", now.Add(-time.Minute), "n1", "chat.example.test", "192.0.2.7"))
	verify := func(roots *x509.CertPool, name string) error {
		cert, _, _ := ca.Issue("n1", []string{name}, now)
		_, err := must(parseSaved("", cert)).certs[0].Verify(x509.VerifyOptions{Roots: roots, DNSName: name})
		return err
	}
	desktop := func(ca *CA) *x509.CertPool { p := x509.NewCertPool(); p.AddCert(ca.cert); return p }
	for name, ok := range map[string]bool{"n1.contoso.test": true, "chat.example.test": true, "192.0.2.7": true, "10.1.2.3": true,
		"bank.example.test": false, "notcontoso.test": false, "192.0.2.8": false, "2001:db8::1": false} {
		var invalid x509.CertificateInvalidError
		if err := verify(desktop(ca), name); ok != (err == nil) || !ok && (!errors.As(err, &invalid) || invalid.Reason != x509.CANotAuthorizedForThisName) {
			t.Errorf("%s: %v", name, err)
		}
		wider, added, err := ca.For([]string{name}, now)
		if err != nil || (len(added) == 0) != ok || verify(desktop(wider), name) != nil || verify(desktop(wider), "other.test") == nil || !wider.cert.NotBefore.Equal(ca.cert.NotBefore) {
			t.Errorf("with %s: added %v: %v", name, added, err)
		}
		if err := verify(must(LoadPool(put(t, filepath.Join(t.TempDir(), "ca"), string(ca.CertPEM())))), name); err != nil {
			t.Errorf("a node refuses %s: %v", name, err)
		}
	}
}

// Linphone cannot load a CA with critical name constraints. A renewal removes the mark and keeps the constraints.
func TestConstraintsAreNotCritical(t *testing.T) {
	now := time.Now()
	ca := must(NewCA("contoso.test", now, "n1"))
	if ca.cert.PermittedDNSDomainsCritical {
		t.Error("a new CA has critical name constraints")
	}
	template := *ca.cert
	template.PermittedDNSDomainsCritical = true
	critical := must(selfSigned(&template, ca.key))
	renewed, _, err := critical.For([]string{"n1"}, now)
	if err != nil {
		t.Fatal(err)
	}
	if renewed.cert.PermittedDNSDomainsCritical {
		t.Error("a renewed CA has critical name constraints")
	}
	roots := x509.NewCertPool()
	roots.AddCert(renewed.cert)
	for name, permitted := range map[string]bool{"n1.contoso.test": true, "bank.test": false, "192.0.2.8": false} {
		cert, _, err := critical.Issue("n1", []string{name}, now)
		if err != nil {
			t.Fatal(err)
		}
		_, err = must(parseSaved("", cert)).certs[0].Verify(x509.VerifyOptions{Roots: roots, DNSName: name})
		if permitted != (err == nil) {
			t.Errorf("an earlier certificate for %s: %v", name, err)
		}
	}
}

func TestSIPClientsAreNotAskedForCertificates(t *testing.T) {
	w := newTown(t)
	ca, cert, key := w.files("n1", w.ca)
	client := &tls.Config{RootCAs: must(LoadPool(ca)), ServerName: "n1"}
	client.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return nil, errors.New("the server asks for a certificate")
	}
	if err := call(t, must(LoadIdentity(ca, cert, key)).Server(), client); err != nil {
		t.Error(err)
	}
}

// Who gets the public certificate, and its renewal.
func TestPublicIsShownByName(t *testing.T) {
	w := newTown(t)
	ca, cert, key := w.files("n1", w.ca)
	id := must(LoadIdentity(ca, cert, key))
	root, issuing, web := company()
	file := put(t, filepath.Join(w.dir, "web"), web.certPEM()+issuing.certPEM()+web.keyPEM())
	id.Public = must(LoadPublic(file, file, ""))
	browser, tool := must(Client(put(t, filepath.Join(w.dir, "root"), root.certPEM()))), must(Client(ca))
	plain, user := &tls.Config{RootCAs: tool.RootCAs}, must(UserClient(ca, filepath.Join(w.dir, "root")))
	stranger := must(UserClient(ca))
	if stranger.ServerName = "contoso.test"; call(t, id.Server(), stranger) == nil {
		t.Error("a user's client has got the node's own certificate for a public name")
	}
	for _, c := range []struct {
		server, client *tls.Config
		name           string
	}{
		{id.Server(), browser, "chat.example.test"}, {id.WebServer("n1"), browser, "Chat.Example.Test"}, {id.WebServer("n1"), browser, "a.nodes.example.test"},
		{id.Server(), browser, "contoso.test"}, {id.Server(), tool, "contoso.test"}, {id.WebServer("n1"), tool, "contoso.test"}, {id.OwnServer(), plain, "contoso.test"},
		{id.Server(), user, "chat.example.test"}, {id.Server(), user, "localhost"},
		{id.Server(), plain, "127.0.0.1"}, {id.WebServer("n1"), plain, "localhost"}, {id.WebServer("n1"), plain, "n1"}, {id.PeerServer(), id.PeerClient("n1"), "n1"},
	} {
		client := c.client.Clone()
		client.ServerName = c.name
		if err := call(t, c.server, client); err != nil {
			t.Errorf("as %s: %v", c.name, err)
		}
	}
	next := by(issuing, x509.Certificate{DNSNames: []string{"chat.example.test"}})
	put(t, file, next.certPEM()+web.keyPEM())
	await := func(want *signed, refused bool) {
		t.Helper()
		for late := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
			if c, err := id.Public(); c.Leaf.Equal(want.Certificate) && (err != nil) == refused {
				return
			} else if time.Now().After(late) {
				t.Fatal(c.Leaf.DNSNames, err)
			}
		}
	}
	await(web, true)
	put(t, file, next.certPEM()+issuing.certPEM()+next.keyPEM())
	await(next, false)
}

// A running node keeps its certificate if the next one would lock its clients out.
func TestRenewalKeepsClients(t *testing.T) {
	root, issuing, _ := company()
	load := func(names string, parent *signed, chain string) *tls.Certificate {
		s := by(parent, x509.Certificate{DNSNames: strings.Fields(names)})
		return must(ParsePublic("x", []byte(s.certPEM()+chain+s.keyPEM()), time.Now()))
	}
	for _, c := range []struct{ old, next, host, refusal string }{
		{"chat.a.test", "intranet.a.test", "", "is for intranet.a.test instead of chat.a.test;"},
		{"chat.a.test sip.a.test", "sip.a.test", "chat.a.test", "instead of chat.a.test;"},
		{"*.a.test", "intranet.a.test", "chat.a.test", "instead of chat.a.test;"},
		{"chat.a.test sip.a.test", "chat.a.test", "chat.a.test", ""},
		{"*.a.test", "chat.a.test", "", ""},
		{"*.a.test", "*.a.test", "", ""},
		{"chat.a.test", "*.a.test", "chat.a.test", ""},
		{"sip.a.test", "sip.a.test", "chat.a.test", ""},
		{"intranet.a.test", "chat.a.test", "chat.a.test", ""},
	} {
		err := replaces(load(c.next, issuing, issuing.certPEM()), load(c.old, issuing, issuing.certPEM()), c.host)
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	if err := replaces(load("a.test", root, ""), load("a.test", root, root.certPEM()), ""); err != nil {
		t.Errorf("a root has signed both: %v", err)
	}

	old, next := by(issuing, x509.Certificate{DNSNames: []string{"a.test"}}), by(issuing, x509.Certificate{DNSNames: []string{"a.test"}})
	file := put(t, filepath.Join(t.TempDir(), "web"), old.certPEM()+issuing.certPEM()+old.keyPEM())
	public := must(LoadPublic(file, file, ""))
	put(t, file, next.certPEM()+next.keyPEM())
	time.Sleep(reloadEvery)
	if c, err := public(); !c.Leaf.Equal(old.Certificate) || err == nil || !strings.Contains(err.Error(), `lacks the certificate of the issuer "CN=Issuing"`) {
		t.Errorf("without the chain: %v", err)
	}
}

// A running node refuses the files of another pool. Its authority is replaced in two steps.
func TestAnotherPool(t *testing.T) {
	w, other := newTown(t), newTown(t)
	ca, cert, key := w.files("n1", w.ca)
	id, now := must(LoadIdentity(ca, cert, key)), time.Now()
	id.files.now = func() time.Time { return now }
	_, otherCert, otherKey := other.files("n1", other.ca)
	put(t, cert, string(must(os.ReadFile(otherCert))))
	put(t, key, string(must(os.ReadFile(otherKey))))
	old, next := string(w.ca.CertPEM()), string(other.ca.CertPEM())
	for i, authorities := range []string{next, old + next, next} {
		put(t, ca, authorities)
		now = now.Add(2 * reloadEvery)
		if err := id.Err(); (err != nil) != (i == 0) || err != nil && !strings.Contains(err.Error(), "another pool") {
			t.Errorf("step %d: %v", i, err)
		}
	}
}
