package config

import (
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"
)

// Scheduled reports whether the nodes make backups.
func (b *Backup) Scheduled() bool { return b.Dir != "" || b.S3.Endpoint != "" }

const clock = "15:04"

// Slot returns the last time up to now at which a backup is due.
func (b *Backup) Slot(now time.Time) time.Time {
	at, _ := time.Parse(clock, b.At) // Check has read it
	shift := time.Duration(at.Hour())*time.Hour + time.Duration(at.Minute())*time.Minute
	return now.Add(-shift).Truncate(b.Every).Add(shift)
}

// check checks the settings. data is the data directory of the node.
func (b *Backup) check(k *checker, data string) {
	b.S3.check(k, "backup.s3")
	if !b.Scheduled() {
		return
	}
	if strings.Contains(b.Dir, "s3:/") {
		k.add("backup.dir", "name a bucket in backup.s3, and here only the directory in it")
	}
	if rel, err := filepath.Rel(data, b.Dir); b.S3.Endpoint == "" && filepath.IsAbs(data) && err == nil && filepath.IsLocal(rel) {
		k.add("backup.dir", "%s is in the data directory, and would be lost with it; use another disk", b.Dir)
	}
	if b.Every < time.Second {
		k.add("backup.every", "%v is out of range; use 1s or more", b.Every)
	}
	if _, err := time.Parse(clock, b.At); err != nil {
		k.add("backup.at", "%q is not a time of day such as 02:00", b.At)
	}
	if b.FullEvery < 0 {
		k.add("backup.full_every", "%v is out of range; use a time such as 7 days, or 0 for never", b.FullEvery)
	}
	if b.Keep < 0 {
		k.add("backup.keep", "%d is out of range; use 1 or more, or 0 to keep all", b.Keep)
	}
	if b.PassphraseFile != "" && len(b.Recipients) > 0 {
		k.add("backup.recipients", "backup.passphrase_file is set too; remove one")
	}
	for i, r := range b.Recipients {
		//nolint:staticcheck // keys that earlier releases accepted must still work
		if _, err := age.ParseRecipients(strings.NewReader(r)); err != nil {
			k.add("backup.recipients", "number %d is not a public key of age (age1…)", i+1) // it may be the private one
		}
	}
	k.secret("backup.passphrase_file", b.PassphraseFile)
}
