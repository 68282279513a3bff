package syslog

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/compliance"
)

// fingerprint is the SHA-256 of a certificate.
type fingerprint [sha256.Size]byte

// String returns the form that `openssl x509 -fingerprint` prints.
func (f fingerprint) String() string { return strings.ReplaceAll(fmt.Sprintf("% X", f[:]), " ", ":") }

// readPins reads the option fingerprint. It can name several certificates, so that one can be replaced without a gap.
func readPins(options *compliance.Options) (pins []fingerprint) {
	list := options.Text("fingerprint", "")
	if list == "" {
		return nil
	}
	for text := range strings.SplitSeq(list, ",") {
		digits := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(text)), "sha-256:") // RFC 5425, section 4.2.2
		sum, err := hex.DecodeString(strings.ReplaceAll(digits, ":", ""))
		if err != nil || len(sum) != sha256.Size {
			options.Fail("option fingerprint has %q; use the SHA-256 of the receiver's certificate, as "+
				"`openssl x509 -noout -fingerprint -sha256` prints it after the equals sign", text)
			return nil
		}
		pins = append(pins, fingerprint(sum))
	}
	return pins
}

// pinned returns TLS settings that accept exactly some certificates, whatever their issuer, names and dates. The
// handshake still proves that the receiver has the certificate's key. settings may be nil.
func pinned(settings func() (*tls.Config, error), pins []fingerprint) func() (*tls.Config, error) {
	return func() (config *tls.Config, err error) {
		config = &tls.Config{}
		if settings != nil {
			if config, err = settings(); err != nil {
				return nil, err
			}
		}
		config.InsecureSkipVerify = true // VerifyConnection replaces the usual check
		config.VerifyConnection = func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return errors.New("it shows no certificate")
			}
			if shown := fingerprint(sha256.Sum256(state.PeerCertificates[0].Raw)); !slices.Contains(pins, shown) {
				return fmt.Errorf("its certificate has the fingerprint %s, which is not pinned; "+
					"if the receiver's administrator confirms it, change the option fingerprint", shown)
			}
			return nil
		}
		return config, nil
	}
}

// withPinAdvice adds to the error about an untrusted certificate how to trust it.
func withPinAdvice(err error) error {
	var untrusted *tls.CertificateVerificationError
	if !errors.As(err, &untrusted) || len(untrusted.UnverifiedCertificates) == 0 {
		return err
	}
	shown := fingerprint(sha256.Sum256(untrusted.UnverifiedCertificates[0].Raw))
	return fmt.Errorf("%w; if the receiver's administrator confirms this certificate, "+
		"trust it with --option fingerprint=%s", err, shown)
}
