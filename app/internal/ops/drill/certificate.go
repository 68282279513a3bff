package drill

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/apiclient"
	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// expiredCertificate gives the leader a certificate that has expired. The running node keeps its old one, so it is restarted too: then it
// does not start until the certificate is renewed.
func (r *run) expiredCertificate(id event.NodeID) (err error) {
	box := r.pool.sandbox
	r.note(id, "gets a certificate that expired an hour ago")
	if _, err := box.Pool.RenewUntil(time.Now().Add(-pki.NodeLife), time.Now().Add(-time.Hour), string(id)); err != nil {
		return err
	}
	if err := r.told(r.others(id)[0], id, "expired"); err != nil {
		return err
	}
	stop := box.manage(id)
	defer func() { err = errors.Join(err, stop()) }()
	r.note(id, "restarts, and refuses to serve with this certificate")
	if err := box.signal(id, syscall.SIGTERM); err != nil {
		return err
	}
	if err := r.told(r.others(id)[0], id, "does not answer"); err != nil {
		return err
	}
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	r.note(id, "gets a new certificate by `parley pool renew`")
	if _, err := box.Pool.Renew(time.Now(), string(id)); err != nil {
		return err
	}
	if err := r.back(id); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// newKeys renews all certificates and replaces the signing key. No node restarts, and a client keeps its connection.
func (r *run) newKeys() error {
	conn, err := r.client(r.pool.nodes[0], r.pool.room)
	if err != nil {
		return err
	}
	defer conn.Close()
	old := make([][]byte, len(r.pool.nodes))
	for i := range old {
		if old[i], err = r.certificateOf(i); err != nil {
			return err
		}
	}
	r.note("", "`parley pool renew` writes new certificates")
	if err := r.verb("pool", "renew"); err != nil {
		return err
	}
	for i, id := range r.pool.nodes {
		if err := r.pool.until(r.ctx, string(id)+" uses its new certificate", func() bool {
			now, err := r.certificateOf(i)
			return err == nil && !bytes.Equal(now, old[i])
		}); err != nil {
			return err
		}
		r.note(id, "uses its new certificate")
	}
	key, _, err := r.pool.sandbox.Pool.NewSigningKey()
	if err != nil {
		return err
	}
	if err := r.change("pool", "key", "rotate", key, "--reason", "a drill", "--force"); err != nil {
		return err
	}
	if err := r.signsWith(key); err != nil {
		return err
	}
	r.note("", "after `parley pool key rotate`, the new key signs checkpoints")
	if err := r.post(conn, r.pool.room, "with new keys"); err != nil {
		return fmt.Errorf("a client that was connected all the time cannot post: %w", err)
	}
	r.note("", "a client that was connected all the time can post")
	return r.flows(time.Now())
}

// certificateOf returns the certificate that the i-th node shows to clients.
func (r *run) certificateOf(i int) ([]byte, error) {
	conn, err := tls.DialWithDialer(&net.Dialer{Timeout: sipTimeout}, "tcp", r.crowd.addrs[i], r.crowd.tls)
	if err != nil {
		return nil, err
	}
	return conn.ConnectionState().PeerCertificates[0].Raw, conn.Close()
}

// signsWith fails unless a new checkpoint has the signature of a key.
func (r *run) signsWith(public string) error {
	key, err := note.NewVerifier(public)
	if err != nil {
		return err
	}
	var c adminapi.LogCheckpoint
	if err := r.pool.api.Do(r.ctx, apiclient.Get(nil, "checkpoint"), &c); err != nil {
		return err
	}
	if _, err := note.Open([]byte(c.Checkpoint), note.VerifierList(key)); err != nil {
		return fmt.Errorf("the pool does not sign with its new key: %w", err)
	}
	return nil
}
