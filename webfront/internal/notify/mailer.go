package notify

import (
	"context"
	"slices"
	"strings"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/front/presence"
	"parley/internal/front/usermail"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

const (
	mailPause       = time.Hour       // between two mails to one user
	quietPause      = 5 * time.Minute // between two checks whether a user may be disturbed again
	missedKeptFor   = 24 * time.Hour  // while mails fail, or the user does not want to be disturbed
	maxMissedByUser = 200
)

// Mailer sends a mail to users who have not read a mention of their name or a direct message. Every node keeps the
// list in memory, and only the leader sends, so a new leader goes on. Set the exported fields before its first use.
type Mailer struct {
	After  time.Duration // for which a message stays unread before the mail
	State  func() *chat.State
	Leads  func() bool
	Sender *usermail.Sender

	mu    panics.Mutex
	posts []post

	inboxes map[event.Principal]*inbox // only Round uses them
}

// inbox has the messages that one user may have missed.
type inbox struct {
	missed   []missed // oldest first
	nextMail time.Time
}

type missed struct {
	room event.RoomID
	id   uint64
	at   time.Time
}

// Applied notes a run of events with the state after it. It never waits.
func (m *Mailer) Applied(run []event.Envelope, after *chat.State) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range run {
		e := &run[i]
		posted, isPost := e.Event.(*event.Posted)
		// A node that catches up sees old messages again. Those that are due have had their mail.
		if !isPost || posted.Replaces.Any() || len(m.posts) == maxPosts || now.Sub(e.At.UTC()) > m.After {
			continue
		}
		if r, _ := after.Room(e.Room); r.Info.Direct != 0 || strings.ContainsAny(posted.Text, spans.AtSigns) {
			m.posts = append(m.posts, postOf(e, posted, e.At.UTC()))
		}
	}
}

// Job returns the job that makes the rounds. It runs on every node, so that a new leader knows who has had a mail.
func (m *Mailer) Job() jobs.Job {
	return jobs.Job{Name: "missed-messages", Does: "queues mails about missed messages", Every: time.Second,
		Outside: true, Run: jobs.Infallible(func() { m.Round(time.Now()) })}
}

// Round queues the mails that are due. Call it from one goroutine.
func (m *Mailer) Round(now time.Time) {
	m.fillInboxes()
	for user, box := range m.inboxes {
		switch {
		case now.Before(box.nextMail):
		case len(box.missed) == 0:
			delete(m.inboxes, user)
		case now.Sub(box.missed[0].at) < m.After:
		default:
			m.enqueue(user, box, now)
		}
	}
}

// fillInboxes puts the new messages into the inboxes of those whom they address.
func (m *Mailer) fillInboxes() {
	m.mu.Lock()
	posts := m.posts
	m.posts = nil
	m.mu.Unlock()
	if m.inboxes == nil {
		m.inboxes = map[event.Principal]*inbox{}
	}
	st := m.State()
	for _, p := range posts {
		for _, user := range addressedBy(st, &p) {
			if user == p.By || mailAddressOf(st, user) == "" {
				continue
			}
			if m.inboxes[user] == nil {
				m.inboxes[user] = &inbox{}
			}
			if box := m.inboxes[user]; len(box.missed) < maxMissedByUser {
				box.missed = append(box.missed, missed{p.Room, p.MessageID, p.seen})
			}
		}
	}
}

// addressedBy returns the people of a direct conversation, or else those whom a message mentions by name.
func addressedBy(st *chat.State, p *post) (users []event.Principal) {
	if r, _ := st.Room(p.Room); r.Info.Direct == 0 {
		return spans.Mentioned(st.Spans(p.Text, p.By, p.offset))
	}
	for member := range st.Access(p.Room) {
		users = append(users, member.Principal)
	}
	return users
}

// mailAddressOf returns where a user wants mails about missed messages, or "".
func mailAddressOf(st *chat.State, user event.Principal) string {
	u, _ := st.User(user)
	if !st.Enabled(user) || st.Preferences(user).NoMail || u.Info.Bot || st.CheckOpen(user) != nil {
		return ""
	}
	if _, isOwed := st.OwedInvitation(user); isOwed {
		return ""
	}
	for in := range st.SignIns(user) {
		if in.Door == event.DoorLink && directory.NoSecret(&u.Secret) { // the invitation is not accepted yet
			return ""
		}
	}
	return u.Info.Email
}

// enqueue queues one mail about all that is still unread in an inbox, unless the user is at a client.
func (m *Mailer) enqueue(user event.Principal, box *inbox, now time.Time) {
	st := m.State()
	box.missed = m.stillMissed(st, user, box.missed, now)
	if len(box.missed) == 0 || now.Sub(box.missed[0].at) < m.After {
		return
	}
	if presence.StatusOf(st, user, now) == presence.Quiet {
		box.nextMail = now.Add(quietPause)
		return
	}
	box.nextMail = now.Add(mailPause)
	messages := box.missed
	mail := usermail.Mail{Key: string(user), KeepFor: missedKeptFor,
		Send: func(ctx context.Context) error { return m.send(ctx, user, messages) }}
	if m.Leads() && m.Sender.Enqueue(mail) != nil {
		return // the messages stay for the next mail
	}
	box.missed = nil
}

// stillMissed returns those of some messages that are still worth a mail.
func (m *Mailer) stillMissed(st *chat.State, user event.Principal, messages []missed, now time.Time) []missed {
	if mailAddressOf(st, user) == "" {
		return nil
	}
	status := presence.StatusOf(st, user, now)
	isPresent := status == presence.Connected || status == presence.Busy
	return slices.DeleteFunc(slices.Clone(messages), func(one missed) bool {
		age := now.Sub(one.at)
		return isPresent && age >= m.After || age > missedKeptFor || !isUnread(st, user, one)
	})
}

// send is usermail.Mail.Send.
func (m *Mailer) send(ctx context.Context, user event.Principal, messages []missed) error {
	st, now := m.State(), time.Now()
	messages = m.stillMissed(st, user, messages, now)
	if len(messages) == 0 {
		return nil
	}
	if presence.StatusOf(st, user, now) == presence.Quiet {
		return usermail.ErrNotYet
	}
	direct := 0
	for _, one := range messages {
		if r, _ := st.Room(one.room); r.Info.Direct != 0 {
			direct++
		}
	}
	to := usermail.To(mailAddressOf(st, user), st.Preferences(user), "")
	return m.Sender.SendMissed(ctx, to, len(messages)-direct, direct)
}

// isUnread reports whether a user can read a message, wants to be told of it, and has not seen it.
func isUnread(st *chat.State, user event.Principal, one missed) bool {
	r, _ := st.Room(one.room)
	mark := st.Mark(user, one.room)
	return st.Rights(one.room, user).ReadHistory && st.ShowsHistory(one.room) &&
		st.Notify(&r, user) != event.NotifyNone && !mark.HasSeen(one.id) && !slices.Contains(r.Aside(one.id-1), one.id)
}
