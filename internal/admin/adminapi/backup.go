package adminapi

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"io"

	"parley/log/event"
)

// Backups copies the log for backups. It chooses the format.
type Backups interface {
	// Continues returns an error if the log does not continue the backup that ended at a place.
	Continues(after string) error
	// Copy writes what was committed after it. Unless files is nil, the contents of the files follow that users have shared after
	// this event.
	Copy(ctx context.Context, after string, files *event.Offset, w io.Writer) error
}

// BackupHistory is what Backups may also do.
type BackupHistory interface {
	// Last returns the last backup to a destination, or with "" the last one of this pool.
	Last(ctx context.Context, to string) (BackupRun, error)
}

// BackupRun is a backup as the log records it: when it begins, so it may have failed.
type BackupRun struct {
	At int64           `json:"at" doc:"when it began, in seconds since 1970; 0: the log records none"`
	By event.Principal `json:"by,omitempty" doc:"the administrator, or the node with a schedule"`
	To string          `json:"to,omitempty" doc:"the directory, or s3://BUCKET/DIR; not recorded before 0.4"`
	// Anchor is destination.Place.Anchor, on the machine that has written the backup.
	Anchor string `json:"anchor,omitempty" doc:"the mount and the parent of the directory, as the client gave them"`

	Pool BackupPool `json:"pool,omitzero" doc:"the pool as it is now; only in the answer to GET /backup/last"`
}

// BackupPool says whose backup a client is about to make.
type BackupPool struct {
	ID       string `json:"id" doc:"the chain value of the pool's first event"`
	Domain   string `json:"domain"`
	Timeline uint64 `json:"timeline" doc:"0 until the first restore, recovery or rollback"`
	Restore  uint64 `json:"restore,omitempty" doc:"the timeline that the last restore began"`
	IDFloor  uint64 `json:"id_floor,omitempty" doc:"new message ids are above it"`
	Trial    bool   `json:"trial,omitempty" doc:"the pool is a trial copy"`

	Key string `json:"key,omitempty" doc:"passphrase or recipients: what GET /backup encrypts for; empty: nothing"`
}

// The values of BackupPool.Key.
const (
	KeyPassphrase = "passphrase"
	KeyRecipients = "recipients"
)

// ScheduledBackup is the state of the backups that the leader makes.
type ScheduledBackup struct {
	To      string `json:"to" doc:"the directory, or s3://BUCKET/DIR"`
	Every   int64  `json:"every_seconds" doc:"the time between two backups"`
	Last    int64  `json:"last" doc:"up to when the backup has the log, in seconds since 1970; 0: there is none"`
	Failing bool   `json:"failing" doc:"the last attempt has failed; the health check backup says why"`

	Checked        int64 `json:"checked,omitempty" doc:"when the files were last found there, in seconds since 1970"`
	OnDataDisk     bool  `json:"on_data_disk,omitempty" doc:"the backup is on the file system of the node's data"`
	OtherTimelines int   `json:"other_timelines,omitempty" doc:"how many other timelines have backups there"`

	LaterTimeline uint64 `json:"later_timeline,omitempty" doc:"the newest other one, if it began after the pool's"`
}

// OtherWriter is another timeline of the pool that writes to a destination of its backups or feeds.
type OtherWriter struct {
	To       string `json:"to" doc:"the directory, or s3://BUCKET/DIR"`
	Timeline uint64 `json:"timeline"`
	Seen     int64  `json:"seen" doc:"when the node last noticed a write, in seconds since 1970"`
}

// BackupPiece is a part of the copy. The client joins the parts.
type BackupPiece struct {
	Data []byte `json:"data"`
}

// PieceOf returns the data of a line with a BackupPiece. The usual form is read without package json, which takes most of the time of
// a large backup otherwise.
func PieceOf(line []byte) ([]byte, error) {
	text, begins := bytes.CutPrefix(line, []byte(`{"data":"`))
	text, ends := bytes.CutSuffix(text, []byte(`"}`))
	if b, err := base64.StdEncoding.AppendDecode(nil, text); begins && ends && err == nil {
		return b, nil
	}
	var p BackupPiece
	err := json.Unmarshal(line, &p)
	return p.Data, err
}
