package config

import (
	"fmt"
	"strings"
)

// Unusual returns the settings that are allowed, but seldom meant for a pool in use, with what they mean.
func (c *Config) Unusual() (out []string) {
	add := func(when bool, format string, args ...any) {
		if when {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	d := Default()
	add(c.Demo, "demo: everybody knows the password of the demo users; disable them before the pool has other users")
	add(c.SIP.LoopbackWithoutChallenge, "sip.loopback_without_challenge: programs on this machine can sign in as any user; remove it")
	add(c.LogLevel == "debug", "log_level: debug writes a lot; use info")
	add(c.Scrub.Every == 0, "scrub.every: damage to the log is not looked for; remove the setting")
	add(c.Scrub.CompareEvery == 0, "scrub.compare_every: the nodes are not compared with each other; remove the setting")
	add(c.SigningKey == "", "signing_key: it is not set, so there are no proofs for auditors, and users can sign in only with Digest; `parley pool init` makes one")
	add(c.Raft.ReplaceVoterAfter == 0, "raft.replace_voter_after: a standby does not get the vote of a node that is lost; remove the setting")
	add(c.Files.AcceptUnscanned && c.Files.Clamd != "", "files.accept_unscanned: files are not scanned while clamd is down")
	add(strings.HasPrefix(c.Files.S3.Endpoint, "http://") && !c.Files.S3.local(), "files.s3.endpoint: files are not encrypted on their way to %s; use https", c.Files.S3.Endpoint)
	for _, b := range c.LockedBuckets {
		add(strings.HasPrefix(b.Endpoint, "http://") && !b.local(), "locked_buckets: archives are not encrypted on their way to %s; use https", b.Endpoint)
	}
	add(c.Backup.Scheduled() && c.Backup.PassphraseFile == "" && len(c.Backup.Recipients) == 0,
		"backup: it is not encrypted, and so lacks the key that opens the passwords; set backup.recipients or backup.passphrase_file")
	for _, t := range []struct {
		key       string
		set, want any
	}{
		{"raft.heartbeat_timeout", c.Raft.HeartbeatTimeout, d.Raft.HeartbeatTimeout},
		{"raft.election_timeout", c.Raft.ElectionTimeout, d.Raft.ElectionTimeout},
		{"raft.leader_lease", c.Raft.LeaderLease, d.Raft.LeaderLease},
		{"raft.store_deadline", c.Raft.StoreDeadline, d.Raft.StoreDeadline},
	} {
		add(t.set != t.want, "%s: %v instead of %v changes how long people wait when a node fails; keep it only for a slow network or disk", t.key, t.set, t.want)
	}
	return out
}
