package pki

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"parley/internal/text/userinput"
)

// maxFile limits a file with certificates. The list of all public authorities has a quarter of that.
const maxFile = 1 << 20

// ErrNoCertificate says that a file has no certificate.
var ErrNoCertificate = errors.New("no certificate in PEM or DER form")

// saved is the content of a file with certificates, a key, or both.
type saved struct {
	certs     []*x509.Certificate
	keys      []crypto.Signer
	encrypted bool  // it has a key with a passphrase
	request   bool  // it has a request for a certificate
	damaged   error // why a part of it is left out
}

func readSaved(name string) (saved, error) {
	if st, err := os.Stat(name); err == nil && !st.Mode().IsRegular() { // a pipe would block every handshake
		return saved{}, fmt.Errorf("%s is not a file", name)
	}
	f, err := os.Open(name)
	if err != nil {
		return saved{}, err
	}
	defer f.Close() //nolint:errcheck // read only
	b, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err != nil {
		return saved{}, err
	}
	if len(b) > maxFile {
		return saved{}, fmt.Errorf("%s has more than 1 MiB, which is too much for certificates or a key", name)
	}
	return parseSaved(name, b)
}

// armor matches a block of PEM. Package pem passes over a block that is indented, cut off or on one line with the one before, and the
// certificate would silently lack a part of its chain.
var armor = regexp.MustCompile(`(?s)-----BEGIN ([A-Z0-9 #]+)-----(.*?)(?:-----END [A-Z0-9 #]+-----|\z)`)

// The object identifiers by which the start of a file in DER tells its kind.
var (
	oidData       = []byte("\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x01")
	oidSignedData = []byte("\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02")
	oidPBES2      = []byte("\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x05\x0d")
)

// parseSaved reads PEM in any encoding of text, or DER. name is for errors.
func parseSaved(name string, b []byte) (s saved, err error) {
	const p7b = "%s is a PKCS #7 file (P7B); convert it: openssl pkcs7 -print_certs %s-in %[1]s -out %[1]s.pem"
	text := string(b)
	if !strings.Contains(text, "-----BEGIN ") {
		switch head := b[:min(len(b), 32)]; {
		case bytes.Contains(head, oidSignedData):
			return s, fmt.Errorf(p7b, name, "-inform DER ")
		case bytes.Contains(head, oidData):
			return s, fmt.Errorf("%s is a PKCS #12 file (PFX); convert it to PEM without a password: openssl pkcs12 -nodes -in %[1]s -out %[1]s.pem", name)
		case bytes.Contains(head, oidPBES2):
			return saved{encrypted: true}, nil
		}
		if certs, err := x509.ParseCertificates(b); err == nil {
			return saved{certs: certs}, nil
		}
		if key, err := parseKey(b); err == nil {
			return saved{keys: []crypto.Signer{key}}, nil
		}
		text, _ = userinput.Text(b, "") // UTF-16; anything else has no blocks
	}
	for _, m := range armor.FindAllStringSubmatch(text, -1) {
		kind, body := m[1], m[2]
		der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(body), ""))
		switch {
		case strings.HasPrefix(kind, "PKCS"):
			return s, fmt.Errorf(p7b, name, "")
		case kind == "ENCRYPTED PRIVATE KEY" || strings.Contains(body, "4,ENCRYPTED"):
			s.encrypted = true
		case strings.HasSuffix(kind, "CERTIFICATE REQUEST"):
			s.request = true
		case kind != "CERTIFICATE" && !strings.HasSuffix(kind, "PRIVATE KEY"): // such as the parameters of a curve
		case err != nil || !strings.HasSuffix(m[0], "-----END "+kind+"-----"):
			s.damaged = fmt.Errorf("%s has a %s that is damaged or cut off; copy the file again", name, strings.ToLower(kind))
		default:
			if err := s.add(kind, der); err != nil {
				s.damaged = fmt.Errorf("%s has a %s that cannot be read: %w", name, strings.ToLower(kind), err)
			}
		}
	}
	return s, nil
}

func (s *saved) add(kind string, der []byte) error {
	if kind == "CERTIFICATE" {
		c, err := x509.ParseCertificate(der)
		if err == nil {
			s.certs = append(s.certs, c)
		}
		return err
	}
	key, err := parseKey(der)
	if err == nil {
		s.keys = append(s.keys, key)
	}
	return err
}

func parseKey(der []byte) (crypto.Signer, error) {
	if k, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return k, nil
	}
	if k, err := x509.ParseECPrivateKey(der); err == nil {
		return k, nil
	}
	k, _ := x509.ParsePKCS8PrivateKey(der)
	if signer, ok := k.(crypto.Signer); ok {
		return signer, nil
	}
	return nil, errors.New("it is no key for RSA, ECDSA or Ed25519 in the form PKCS #8, PKCS #1 or SEC 1")
}

// ReadCertificates returns the certificates of a file that can be read, at least one.
func ReadCertificates(file string) ([]*x509.Certificate, error) {
	s, err := readSaved(file)
	if err == nil && len(s.certs) == 0 {
		if err = s.damaged; err == nil {
			err = fmt.Errorf("%s has %w", file, ErrNoCertificate)
		}
	}
	return s.certs, err
}

// key returns the private key of a file.
func (s saved) key(name string) (crypto.Signer, error) {
	switch {
	case len(s.keys) > 0:
		return s.keys[0], nil
	case s.encrypted:
		return nil, fmt.Errorf("%s is encrypted, and a server cannot ask for the passphrase; remove it: openssl pkey -in %[1]s -out %[1]s.plain", name)
	case s.damaged != nil:
		return nil, s.damaged
	}
	return nil, fmt.Errorf("%s has no private key in PEM or DER form", name)
}

// hasKey reports whether a certificate is for a key.
func hasKey(c *x509.Certificate, key crypto.Signer) bool {
	return key.Public().(interface{ Equal(crypto.PublicKey) bool }).Equal(c.PublicKey)
}
