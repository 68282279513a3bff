package browser

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// A person can report reportBurst messages at once on a node, and then one in each reportInterval.
const (
	reportBurst    = 10
	reportInterval = time.Minute
)

// noRecipient does not say whether there are no compliance officers, or only involved ones.
const noRecipient = "nobody can receive the report at present; it is kept until an uninvolved compliance officer is " +
	"appointed, so also tell a person or office that you trust"

// reporter is what a node keeps of somebody who has reported a message.
type reporter struct {
	turn    panics.PlainMutex // so that a double click is one report
	allowed *rate.Limiter
}

func (f *Front) reporterOf(user event.Principal) *reporter {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.reporters == nil {
		f.reporters = map[event.Principal]*reporter{}
	}
	if f.reporters[user] == nil {
		f.reporters[user] = &reporter{allowed: rate.NewLimiter(rate.Every(reportInterval), reportBurst)}
	}
	return f.reporters[user]
}

// report reports a message to the compliance officers. The body names the message, because proxies log URLs.
//
// It must cause no other event, such as a join or a read, because that would name the reporter next to the report.
func (c *call) report() error {
	var asked struct {
		Room    string             `json:"room"`
		Message uint64             `json:"message"`
		Reason  event.ReportReason `json:"reason"`
		Note    string             `json:"note"`
	}
	if err := answer.Read(c.r, &asked); err != nil {
		return err
	}
	if asked.Room == "" || asked.Message == 0 {
		return chat.Refuse(chat.CodeInvalid, "a report needs the ids of the room and of the message")
	}
	report := event.Report{
		Room: event.RoomID(asked.Room), MessageID: asked.Message,
		Reason: asked.Reason, Note: strings.TrimSpace(asked.Note),
	}
	var err error
	for range maxReportTries {
		err = c.completeAndReport(&report)
		if err == nil || chat.AsRefusal(err).Cause != chatcmd.CauseOutdatedMessage {
			break
		}
	}
	if err != nil {
		return err
	}
	report.Reporter = c.in.User
	if st := c.front.cfg.Pool.State(); len(reviews.Recipients(st, &report, st.At())) == 0 {
		c.w.Header().Set("Parley-Warning", noRecipient)
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// maxReportTries is how often a message is looked up, if messages of its room are edited or removed meanwhile.
const maxReportTries = 5

// completeAndReport adds what the history says about the message to a report, and submits the report.
func (c *call) completeAndReport(report *event.Report) error {
	if err := c.learn(); err != nil { // the message, or an earlier report, may have come through another node
		return err
	}
	var seen event.Offset
	if st := c.front.cfg.Pool.State(); st.Uses(event.Format08) {
		seen = st.Offset() // the history is not behind it
	}
	room, err := c.roomWithID(string(report.Room))
	if err != nil {
		return err
	}
	message, err := c.reportedVersion(room.ID, report.MessageID)
	if err != nil {
		return err
	}
	report.Room, report.MessageID = room.ID, message.ID
	report.Original = cmp.Or(message.Replaces.Original(), message.ID)
	report.Offset, report.Author, report.PostedAt = message.Offset, message.By, message.At
	return c.reportOnce(&chatcmd.ReportMessage{Report: *report, Seen: seen})
}

// reportOnce submits a report, unless it repeats one.
func (c *call) reportOnce(command *chatcmd.ReportMessage) error {
	if c.front.cfg.Reviews == nil {
		return chat.Refuse(chat.CodeUnsupported, "this server takes no reports")
	}
	user := c.front.reporterOf(c.in.User)
	user.turn.Lock()
	defer user.turn.Unlock()
	if c.hasReported(&command.Report) {
		return nil
	}
	if user.allowed.Tokens() < 1 {
		return chat.Refuse(chat.CodeTooFast, "you have reported many messages just now: try again in a minute")
	}
	// The command gets a random id. One that follows from user and message would let anybody test a guess.
	if _, err := c.do(command, event.CommandID{}); err != nil {
		return err
	}
	user.allowed.Allow() // refused reports do not count
	return nil
}

// hasReported reports whether the user has reported the message since its reported version was posted. Reports from
// before this sign-in do not count: otherwise, an administrator who takes the account over could test for them. It is
// false if the review queue cannot tell, because a repeated report is better than a lost one.
func (c *call) hasReported(report *event.Report) bool {
	queue, err := c.front.cfg.Reviews(c.r.Context())
	if err != nil {
		return false
	}
	latest, err := queue.LatestReport(c.in.User, report.Room, report.Original)
	return err == nil && latest > max(c.in.Offset, report.Offset)
}

// reportedVersion returns a version of a message, if the user can have its author's text on the screen.
func (c *call) reportedVersion(room event.RoomID, id uint64) (*history.Message, error) {
	st := c.front.cfg.Pool.State()
	if !st.Rights(room, c.in.User).Join {
		return nil, chat.Refuse(chat.CodeForbidden, "cannot report the message: you may not read the room")
	}
	missing := chat.Refuse(chat.CodeNotFound, "cannot report message %d: it does not exist, or was removed", id)
	if present, _ := st.Room(room); id > present.LastMessage {
		return nil, missing
	}
	message, err := c.one(room, id)
	if message == nil && err == nil && c.front.cfg.AboutUnlogged != nil {
		message, err = c.front.cfg.AboutUnlogged(c.r.Context(), room, id)
	}
	if err != nil {
		return nil, err
	}
	if message == nil || message.Hidden || message.ByAdmin || message.Replaces.Withdrawn {
		return nil, missing
	}
	return message, nil
}
