package eml

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/plain"
)

// afterData is an error that came when the server had the whole message.
type afterData struct{ error }

func (e afterData) Unwrap() error { return e.error }

// cause is what an answer of a server is about.
type cause int

const (
	allMail cause = iota // the sender, a recipient, a quota, the server or the connection
	notNow               // the server asks to send the message again later
	perhaps              // perhaps the message: nothing in the answer says otherwise
)

// closing is the answer of a server that ends the connection.
const closing = 421

var (
	// status matches an enhanced status code (RFC 3463) without its class.
	status = regexp.MustCompile(`^5\.(\d{1,3}\.\d{1,3})\b`)
	// tooLong matches what servers say about the size of a message. Exchange Online says it with the status 5.2.0.
	tooLong = regexp.MustCompile(`(?i)(message|mail) ?(file |is )?too ?(big|large)|message ?size|MaxSubmissionExceeded`)
	// ofSender matches what servers say if they do not allow the address in From or in the envelope.
	ofSender = regexp.MustCompile(`(?i)sender|send ?as|\b(spf|dmarc)\b`)
	// ofAllMail matches what servers say about a sender, a recipient or a quota, whatever their status is.
	ofAllMail = regexp.MustCompile(`(?i)sender|send ?as|recipient|mailbox|account|quota|storage|\brate\b|throttl|daily|too many (messages|mails)|` +
		`relay|authenticat|client host|block ?list|black ?list|\b(spf|dkim|dmarc)\b`)
)

// causeOf judges an error of sending a message. Before the data a server knows only the size of the message. A 552 there can
// also be a full mailbox or too many recipients (RFC 5321 section 4.5.3.1.10).
func causeOf(err error) cause {
	var answer *textproto.Error
	switch {
	case !errors.As(err, &answer) || answer.Code == closing:
		return allMail
	case answer.Code/100 == 4:
		return notNow
	}
	code := ""
	if m := status.FindStringSubmatch(answer.Msg); m != nil {
		code = m[1]
	}
	// Unspecific codes, policy, integrity, and the class for content.
	content := slices.Contains([]string{"", "0.0", "2.0", "7.0", "7.1", "7.7"}, code) || strings.HasPrefix(code, "6.")
	switch {
	case answer.Code/100 != 5:
	case code == "2.3" || code == "3.4" || content && tooLong.MatchString(answer.Msg):
		return perhaps
	case errors.As(err, new(afterData)) && content && code != "2.0" && !ofAllMail.MatchString(answer.Msg):
		return perhaps
	}
	return allMail
}

// maxReason is how much of a server's answer the log keeps, in bytes.
const maxReason = 200

// reasonOf returns a permanent refusal as one line; "" for other errors.
func reasonOf(err error) string {
	var answer *textproto.Error
	if !errors.As(err, &answer) || answer.Code/100 != 5 {
		return ""
	}
	why := oneLine(strings.ToValidUTF8(fmt.Sprint(answer.Code, " ", answer.Msg), "?"))
	return plain.Truncate(why, maxReason)
}
