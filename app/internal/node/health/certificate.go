package health

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/pki"
	"parley/internal/base/jobs"
	"parley/webfront/ops"
)

// certDays are how many days before its end a certificate is warned of, each time anew.
var certDays = []int{3, 14, 60}

// certProblem says what is wrong with a certificate that ends at end. Its text changes only when there is something new to
// say. files is why changed certificate files were not taken.
func certProblem(end, now time.Time, files error) error {
	const renew = "make new ones with `parley pool renew` and copy them to the nodes"
	on := end.UTC().Format(time.RFC3339)
	if !now.Before(end) {
		return fmt.Errorf("the certificate of this node expired on %s: clients and other nodes refuse it; %s", on, renew)
	}
	if files != nil {
		return ops.Warning(fmt.Errorf("the new certificate files cannot be used, and this node continues with the old ones: %w", files))
	}
	for _, days := range certDays {
		if end.Sub(now) <= time.Duration(days)*24*time.Hour {
			return ops.Warning(fmt.Errorf("the certificate of this node expires within %d days, on %s: %s", days, on, renew))
		}
	}
	return nil
}

// Certificate reports a certificate that ends soon, or files with a new one that cannot be used.
func Certificate(id *pki.Identity) error { return certProblem(id.NotAfter(), time.Now(), id.Err()) }

// PublicCertificate reports a certificate for clients that ends soon or lacks the name host, or why there is no newer one. public may
// be nil, and host empty.
func PublicCertificate(public pki.Public, host string) error {
	if public == nil {
		return nil
	}
	cert, err := public()
	if cert == nil {
		return err
	}
	if err == nil && host != "" && cert.Leaf.VerifyHostname(host) != nil {
		return fmt.Errorf("the certificate for clients is for %s, so those that ask for %s, the host of public_url, do not get it: use one with that name",
			strings.Join(cert.Leaf.DNSNames, ", "), host)
	}
	if err := publicProblem(cert.Leaf, time.Now(), err); err != nil {
		return err
	}
	if c := pki.FirstToEnd(cert); c != cert.Leaf && publicProblem(c, time.Now(), nil) != nil {
		return fmt.Errorf("the chain of the certificate for clients has %q, which is valid only until %s: replace or remove it", c.Subject, c.NotAfter.UTC().Format(time.RFC3339))
	}
	if err := pki.Unchained(cert); err != nil {
		return ops.Unchecked(err.Error())
	}
	return nil
}

// publicProblem warns in the last quarter of a certificate's life, at most 30 days long: automatic renewals come before that.
func publicProblem(c *x509.Certificate, now time.Time, newer error) error {
	end := "expires"
	switch left := c.NotAfter.Sub(now); {
	case left < 0:
		end = "expired"
	case left > min(c.NotAfter.Sub(c.NotBefore)/4, 30*24*time.Hour):
		return newer
	}
	return fmt.Errorf("the certificate for %s %s on %s: %w", strings.Join(c.DNSNames, ", "), end, c.NotAfter.UTC().Format(time.RFC3339), cmp.Or(newer, errors.New("renew it")))
}

// WatchCertificate returns a job's function that logs each problem of the certificate once.
func WatchCertificate(id *pki.Identity, logger *slog.Logger) jobs.Func {
	said := ""
	return jobs.Infallible(func() {
		if err := Certificate(id); err == nil {
			said = ""
		} else if err.Error() != said {
			said = err.Error()
			logger.Warn(said)
		}
	})
}

// FollowAuthorities returns a job's function that stores the pool's CAs in a data directory when they are replaced
// while the node runs, so that the next start accepts them.
func FollowAuthorities(id *pki.Identity, data string, stored datadir.Identity) jobs.Func {
	return func(context.Context) error {
		now, err := id.Authorities()
		if err == nil && id.Err() == nil { // otherwise the files are just being replaced
			err = stored.Renew(data, now)
		}
		return err
	}
}
