package acme

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/acme"

	"parley/internal/text/userinput"
	"parley/internal/version"
)

// order gets a certificate for a new key. The errors of the authority are not wrapped, because acme.RateLimit does not unwrap.
func (k *Keeper) order(ctx context.Context, s state) (issued, error) {
	c, err := k.register(ctx, s.Account)
	if err != nil {
		return issued{}, err
	}
	o, err := c.AuthorizeOrder(ctx, acme.DomainIDs(k.cfg.Names...))
	if err != nil {
		return issued{}, err
	}
	if err := k.authorize(ctx, c, o); err != nil {
		return issued{}, err
	}
	if _, err := c.WaitOrder(ctx, o.URI); err != nil {
		return issued{}, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return issued{}, err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: k.cfg.Names}, key)
	if err != nil {
		return issued{}, err
	}
	chain, _, err := c.CreateCertFromOrder(ctx, o, request, true)
	if err != nil {
		return issued{}, err
	}
	leaf, err := x509.ParseCertificate(chain[0]) // the library refuses an empty chain
	if err != nil {
		return issued{}, err
	}
	left := time.Until(leaf.NotAfter)
	if left <= 0 { // it would be renewed without a pause
		return issued{}, fmt.Errorf("the new certificate expired on %s; look at the clock of the leader", leaf.NotAfter.Format(time.RFC3339))
	}
	text, err := encode(chain, key)
	return issued{Settings: k.settings, PEM: text, Due: leaf.NotAfter.Add(-left / 3)}, err
}

// register returns a client for the pool's account. It makes the account if the authority does not know it yet.
func (k *Keeper) register(ctx context.Context, stored []byte) (*acme.Client, error) {
	key, err := x509.ParseECPrivateKey(stored)
	if err != nil {
		if key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return nil, err
		}
		if stored, err = x509.MarshalECPrivateKey(key); err != nil {
			return nil, err
		}
		k.change(func(s *state) { s.Account = stored })
	}
	c := &acme.Client{Key: key, DirectoryURL: k.cfg.Directory, HTTPClient: &http.Client{Transport: k.cfg.Transport}, UserAgent: "parley/" + version.Number,
		RetryBackoff: func(n int, _ *http.Request, answer *http.Response) time.Duration {
			if n > 5 || answer.StatusCode == http.StatusTooManyRequests {
				return 0 // the attempt ends, and the next one waits as long as the authority says
			}
			return time.Second << n / 8
		}}
	if _, err := c.GetReg(ctx, ""); !errors.Is(err, acme.ErrNoAccount) { // a binding can often be used only once
		return c, err
	}
	var account acme.Account
	if k.cfg.Email != "" {
		account.Contact = []string{"mailto:" + k.cfg.Email}
	}
	if k.cfg.KeyID != "" {
		text, err := userinput.FirstLine(k.cfg.HMACKeyFile)
		if err != nil {
			return nil, fmt.Errorf("tls.acme.hmac_key_file: %w", err)
		}
		mac, err := base64.RawURLEncoding.DecodeString(strings.NewReplacer("+", "-", "/", "_", "=", "").Replace(strings.TrimSpace(text)))
		if err != nil {
			return nil, errors.New("tls.acme.hmac_key_file does not have a key in Base64")
		}
		account.ExternalAccountBinding = &acme.ExternalAccountBinding{KID: k.cfg.KeyID, Key: mac}
	}
	_, err = c.Register(ctx, &account, acme.AcceptTOS)
	return c, err
}

// authorize proves that the names of an order lead to the pool. All nodes have the answers before the authority is told to ask.
func (k *Keeper) authorize(ctx context.Context, c *acme.Client, o *acme.Order) error {
	kind := "tls-alpn-01"
	if k.cfg.HTTP != "" {
		kind = "http-01"
	}
	answers, open := map[string]string{}, map[string]*acme.Challenge{}
	for _, url := range o.AuthzURLs {
		z, err := c.GetAuthorization(ctx, url)
		if err != nil {
			return err
		}
		if z.Status == acme.StatusValid {
			continue
		}
		i := slices.IndexFunc(z.Challenges, func(c *acme.Challenge) bool { return c.Type == kind })
		if i < 0 {
			return fmt.Errorf("the authority does not offer the challenge %s for %s; tls.acme.http chooses between tls-alpn-01 and http-01", kind, z.Identifier.Value)
		}
		open[url] = z.Challenges[i]
		to, text, err := answerTo(c, open[url], z.Identifier.Value)
		if err != nil {
			return err
		}
		answers[to] = text
	}
	k.change(func(s *state) { s.Attempt.Serial, s.Attempt.Answers = s.Attempt.Serial+1, answers })
	k.share(ctx)
	for _, challenge := range open {
		if _, err := c.Accept(ctx, challenge); err != nil {
			return err
		}
	}
	for url := range open {
		if _, err := c.WaitAuthorization(ctx, url); err != nil {
			return err
		}
	}
	return nil
}

// answerTo returns an entry of attempt.Answers.
func answerTo(c *acme.Client, challenge *acme.Challenge, name string) (to, text string, err error) {
	if challenge.Type == "http-01" {
		text, err = c.HTTP01ChallengeResponse(challenge.Token)
		return c.HTTP01ChallengePath(challenge.Token), text, err
	}
	cert, err := c.TLSALPN01ChallengeCert(challenge.Token, name)
	if err != nil {
		return "", "", err
	}
	text, err = encode(cert.Certificate, cert.PrivateKey)
	return name, text, err
}

func encode(chain [][]byte, key any) (string, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	for _, c := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c})...)
	}
	return string(text), err
}
