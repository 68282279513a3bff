package adminapi

import (
	"time"

	"parley/log/event"
)

// MonitoringNotice is the answer of /notice. The lists have the enabled accounts of people.
type MonitoringNotice struct {
	Text    string          `json:"text" doc:"empty: the pool has no notice"`
	Version event.Offset    `json:"version,omitempty" doc:"the event in the audit log that has set the text"`
	SetBy   event.Principal `json:"set_by,omitempty"`
	SetAt   *time.Time      `json:"set_at,omitempty"`

	Accepted    []NoticeAcceptance `json:"accepted" doc:"who has accepted this version"`
	NotAccepted []event.Principal  `json:"not_accepted" doc:"who has not, such as people who use only SIP devices"`
}

// NoticeAcceptance says when somebody has accepted the notice of monitoring.
type NoticeAcceptance struct {
	User event.Principal `json:"user"`
	At   time.Time       `json:"at"`
}

// MonitoringNoticeChange is the body of PUT /notice.
type MonitoringNoticeChange struct {
	Text     *string `json:"text,omitempty" doc:"plain text of at most 4,000 characters"`
	File     *string `json:"file,omitempty" doc:"instead of text: a text file, in base64"`
	Encoding string  `json:"encoding,omitempty" doc:"code page of the file, if it is neither UTF-8 nor UTF-16"`
}
