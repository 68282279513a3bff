package adminapi

import "parley/log/event"

// BackupNow is the body of POST /backup/now.
type BackupNow struct {
	Full bool `json:"full,omitempty" doc:"copy everything again, instead of only what is new"`
}

// BackupResult is a backup that the leader has written to its configured destination.
type BackupResult struct {
	Node      event.NodeID `json:"node" doc:"the node that has written the backup"`
	To        string       `json:"to" doc:"the directory, or s3://BUCKET/DIR"`
	File      string       `json:"file" doc:"the new file with the events"`
	First     event.Offset `json:"first" doc:"the first event in the file"`
	Last      event.Offset `json:"last" doc:"the last event in the file"`
	Bytes     int64        `json:"bytes" doc:"the size of the file"`
	Encrypted bool         `json:"encrypted"`

	SharedFile    string `json:"shared_file,omitempty" doc:"the new file with the files that users have shared"`
	SharedFiles   int    `json:"shared_files" doc:"how many shared files it contains"`
	SharedMissing int    `json:"shared_missing" doc:"how many shared files no node could supply"`

	Unerased bool     `json:"unerased,omitempty" doc:"the backup may contain removed texts or files"`
	Removed  []string `json:"removed,omitempty" doc:"old files that were removed, as backup.keep says"`
	Notes    []string `json:"notes,omitempty" doc:"warnings about the destination"`
}

// BackupProgress is a line of the answer to POST /backup/now.
type BackupProgress struct {
	Seconds int64         `json:"seconds" doc:"how long the backup has taken so far"`
	Result  *BackupResult `json:"result,omitempty" doc:"only in the last line"`
}
