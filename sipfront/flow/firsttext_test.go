package flow

import (
	"strings"
	"testing"
)

func TestOnlyTheFirstTextOfAKnownUserMayBeLong(t *testing.T) {
	long := func(name string, size int) string { return name + ": " + strings.Repeat("x", size) + "\r\n" }
	for _, c := range []struct {
		method, lines string
		signedIn      bool
		want          string
	}{
		{"INVITE", long("MS-Text-Format", 100_000) + long("ms-im-format", 100_000), true, ""},
		{"INVITE", long("ms-text-format", MaxMessage), true, "Message Head Too Long"},
		{"INVITE", long("ms-text-format", 9000), false, "Header Line Too Long"},
		{"INVITE", long("ms-text-format", 20_000), false, "Message Head Too Long"},
		{"MESSAGE", long("ms-text-format", 9000), true, "Header Line Too Long"},
		{"INVITE", long("Subject", 9000), true, "Header Line Too Long"},
		{"INVITE", long("ms-text-format", 9000) + strings.Repeat(long("X", 6000), 3), true, "Message Head Too Long"},
	} {
		m := Message{signedIn: c.signedIn}
		m.ScanFirst([]byte(c.method + " sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP h\r\nFrom: <sip:c@b>;tag=1\r\n" +
			"To: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 " + c.method + "\r\n" + c.lines + "Content-Length: 0\r\n\r\n"))
		got := ""
		if m.Err != nil {
			got = m.Err.Reason
		} else if err := m.Store().Scan().Err; err != nil {
			t.Errorf("after a wait: %v", err)
		}
		if got != c.want {
			t.Errorf("%s with %.20s, signed in %v: %q, want %q", c.method, c.lines, c.signedIn, got, c.want)
		}
	}
}
