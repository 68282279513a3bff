package eml

import (
	"cmp"
	"errors"
	"net/textproto"
	"slices"
)

// role is what a mail carries. Mails are sent in the order of their roles.
type role int

const (
	transcript role = iota // first, so that no answer to a file can hold it up
	sharedFile             // one file, and no text
	activity               // last, so that no transcript is repeated to show that the server still takes mail
)

func byRole(a, b message) int { return cmp.Compare(a.role, b.role) }

// quotaStatuses say that a mailbox or a server is full or congested (RFC 3463 section 3).
var quotaStatuses = []string{"2.2", "3.1", "4.5"}

// causeOf judges an error of sending this mail. The words of an answer to a file do not count: filters
// speak of the recipient's policy, and quote the file's name, with which a user could stop the feed.
func (m *message) causeOf(err error) cause {
	answer, answered := errors.AsType[*textproto.Error](err)
	if m.role != sharedFile || !answered || answer.Code/100 != 5 || !errors.As(err, new(afterData)) {
		return causeOf(err)
	}
	if code := status.FindStringSubmatch(answer.Msg); code != nil && slices.Contains(quotaStatuses, code[1]) {
		return allMail
	}
	return perhaps
}

// countTexts returns how many of the mails are not just a file.
func countTexts(mails []message) (n int) {
	for _, m := range mails {
		if m.role != sharedFile {
			n++
		}
	}
	return n
}
