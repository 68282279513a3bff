package eml

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/mail"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/compliance"
	"parley/log/event"
)

// SMTPName is the name in a configuration of the adapter that sends mail.
const SMTPName = "smtp"

// SMTPConfig says where the messages are sent.
type SMTPConfig struct {
	Server compliance.MailServer
	To     []string // envelope recipients: the archive's mailboxes
	Format Format
	Limit  uint64 // bytes of the largest message, if the server does not announce a smaller one; 0: none
	// PassOver is a part of an answer with which the server refuses single messages for good; empty: none is known.
	PassOver string
	Rate     int // the most messages in a minute; 0: any number
}

// PassOver is the name of the option for SMTPConfig.PassOver.
const PassOver = "pass_over"

// leastLimit is what every server must take (RFC 5321 section 4.5.3.1.7).
const leastLimit = 64 << 10

// before has options that older versions accepted in feeds. They belong to the node's configuration, because otherwise
// a feed could send any file of a node as its password. Old logs may have them. They count as targets, so that a feed
// can be changed while a cut is open.
var before = []string{"starttls", "ca_file", "user", "password_file"}

// SMTPKind describes the adapter. Options: server, the name of a mail server in the node's configuration
// (mail_servers); to (comma-separated); max_size, in bytes; pass_over; rate, in messages a minute; from; msg_type;
// participants. A replay writes the messages to a directory, like the adapter eml.
var SMTPKind = compliance.Kind{Name: SMTPName,
	Targets: append([]string{"server", "to", "max_size", "rate", PassOver}, before...),
	New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
		name := o.Need("server")
		c := SMTPConfig{To: strings.Split(o.Need("to"), ","), Format: formatOf(env, o), PassOver: o.Text(PassOver, "")}
		if rate := o.Text("rate", ""); rate != "" {
			var err error
			if c.Rate, err = strconv.Atoi(rate); err != nil || c.Rate < 1 || c.Rate > maxRate {
				o.Fail("option rate is %q; use 1 to %d mails a minute, or rate= for no limit", rate, maxRate)
			}
		}
		for _, a := range c.To {
			if p, err := mail.ParseAddress(a); err != nil || p.Address != a {
				o.Fail("option to has %q, which is not an address; separate addresses with commas", a)
			}
		}
		if size := o.Text("max_size", ""); size != "" {
			var err error
			if c.Limit, err = strconv.ParseUint(size, 10, 63); err != nil || c.Limit < leastLimit {
				o.Fail("option max_size is %q; use a number of bytes, at least %d", size, leastLimit)
			}
		}
		for _, old := range before {
			if o.Text(old, "") != "" && env.Dir == "" {
				o.Fail("option %s is not supported: define the server in the nodes' configuration (mail_servers) and set option server to its name", old)
			}
		}
		if env.Dir != "" {
			return New(Config{Dir: env.Dir, FS: env.FS, Node: env.Node, Format: c.Format}), o.Err()
		}
		if err := o.Err(); err != nil {
			return nil, err
		}
		if env.MailServer == nil {
			return nil, fmt.Errorf("this node's configuration has no mail server %q; add it to mail_servers", name)
		}
		var err error
		if c.Server, err = env.MailServer(name); err != nil {
			return nil, err
		}
		return NewSMTP(c), nil
	}}

// SMTP is the compliance.Adapter that sends mail.
type SMTP struct {
	cfg    SMTPConfig
	dial   func(ctx context.Context, address string) (net.Conn, error)
	sent   sent
	pace   pace
	passed int // deliveries with a refusal for good since the server took a transcript
}

// NewSMTP returns an SMTP.
func NewSMTP(cfg SMTPConfig) *SMTP {
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		return (&net.Dialer{Timeout: 30 * time.Second}).DialContext(ctx, "tcp", address)
	}
	return &SMTP{cfg: cfg, dial: dial, pace: pace{perMinute: cfg.Rate}}
}

// Mailbox returns the address with which a node signs in to a server; "" if it signs in with none.
func Mailbox(server *compliance.MailServer) string {
	if parsed, err := mail.ParseAddress(server.User); err != nil || parsed.Address != server.User || server.NoTLS {
		return ""
	}
	return server.User
}

// envelopeSender returns the address to which bounces go.
func (a *SMTP) envelopeSender(poolURI string) string {
	pool := strings.TrimPrefix(poolURI, "sip:")
	if a.cfg.Format.Recipients {
		return cmp.Or(a.cfg.Format.From, Mailbox(&a.cfg.Server), pool)
	}
	return cmp.Or(a.cfg.Format.From, pool)
}

// senderAdvice says what to do about an error if the server refuses the sender; "" for other errors.
func (a *SMTP) senderAdvice(feed string, err error) string {
	if !ofSender.MatchString(reasonOf(err)) {
		return ""
	}
	return fmt.Sprintf(". If the server does not allow the sender, set the option from: "+
		"`parley feed set %s --option from=%s`, and then `parley feed cut %[1]s --max-events 1`, "+
		"which begins this delivery again with the new option", feed, cmp.Or(Mailbox(&a.cfg.Server), "ADDRESS"))
}

// Name implements compliance.Adapter.
func (a *SMTP) Name() string { return SMTPName }

// sent is what the server has answered about the messages of a cut, so that another attempt sends only the others. It is
// lost with the process: then all are sent again, with the same Message-IDs.
type sent struct {
	cut     string // its name
	known   bool
	limit   uint64 // at the first attempt, 0: none. Another one later would make other parts
	taken   map[string]bool
	anyText bool              // a taken message has a text. A filter that refuses all texts may still take files
	doubted map[string]string // by name: a refusal that may be about the message or about all mail
	refused map[string]string // by name: why the server will never take it
}

// Deliver implements compliance.Adapter. It returns a receipt after the server has taken or refused for good each message.
// After a crash or a lost answer it sends the same messages again, with the same Message-IDs. The receipt is that of the
// list that their files would have, and names what was refused.
func (a *SMTP) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	drafts, err := a.cfg.Format.drafts(ctx, cut, run)
	if err != nil || len(drafts) == 0 {
		return compliance.Receipt{}, err
	}
	if name := cut.FileName(""); a.sent.cut != name {
		a.sent = sent{cut: name, taken: map[string]bool{}, doubted: map[string]string{}, refused: map[string]string{}}
	}
	a.pace.settings = cut.CurrentSettings
	defer func() { a.pace.settings = nil }() // it keeps the state of the cut in memory
	if err := a.send(ctx, a.envelopeSender(cut.State().PoolURI()), drafts); err != nil {
		if ctx.Err() != nil {
			err = errors.Join(ctx.Err(), err)
		}
		server, advice := a.cfg.Server.Address, a.senderAdvice(cut.Feed, err)
		return compliance.Receipt{}, fmt.Errorf("cannot send to the mail server %s: %w%s", server, err, advice)
	}
	all := messages(drafts, a.sent.limit)
	var list []byte
	var listed uint64
	var x compliance.Exceptions
	if len(all) > len(drafts) {
		x.Limit = a.sent.limit
	}
	for _, m := range all {
		hash := sha256.New()
		if err := m.write(ctx, hash); err != nil {
			return compliance.Receipt{}, err
		}
		list = compliance.Receipt{Name: m.name, SHA256: [sha256.Size]byte(hash.Sum(nil))}.AppendListed(list)
		listed += m.size()
		if why, ok := a.sent.refused[m.name]; ok {
			x.Refused = append(x.Refused, event.RefusedFile{Name: m.name, Reason: why})
		}
	}
	r := compliance.Receipt{Name: cut.FileName(compliance.ListExt), Bytes: uint64(len(list)), SHA256: sha256.Sum256(list)}
	r.Listed = listed
	if x.Limit != 0 || x.Refused != nil {
		r.Exceptions = &x
	}
	return r, nil
}

// send sends the messages that the server has not answered yet. A message that it refuses does not hold up the others.
func (a *SMTP) send(ctx context.Context, from string, drafts []unsplit) error {
	if a.sent.known && len(a.sent.waiting(messages(drafts, a.sent.limit))) == 0 {
		return nil // only the receipt was lost
	}
	c, err := a.connect(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	if !a.sent.known {
		a.sent.known, a.sent.limit = true, c.limit()
		if n := a.cfg.Limit; n > 0 && (a.sent.limit == 0 || n < a.sent.limit) {
			a.sent.limit = n
		}
	}
	all := messages(drafts, a.sent.limit)
	var later error
	var doubtful []message
	witnessed := false // the server has taken a message after the last doubtful one
	for _, m := range a.sent.waiting(all) {
		switch err := a.offer(ctx, c, from, m); {
		case err == nil:
			witnessed = witnessed || a.sent.taken[m.name]
		case m.causeOf(err) == notNow:
			later = cmp.Or(later, err)
		case m.causeOf(err) == perhaps:
			a.sent.doubted[m.name], doubtful, witnessed = reasonOf(err), append(doubtful, m), false
		case reasonOf(err) != "":
			return fmt.Errorf("%w; this answer concerns all mail (the sender, a recipient, a quota or the server), so the feed waits", err)
		default:
			return err
		}
	}
	if later != nil {
		return later
	}
	if len(doubtful) > 0 {
		if err := a.judge(ctx, c, from, doubtful, witnessed, a.sent.witness(all, drafts[0])); err != nil {
			return err
		}
	}
	c.quit()
	return nil
}

// offer sends a message. It returns nil if the server takes it, or refuses it with an answer that the feed is set to pass over.
// In the form with recipients, a part that exceeds the limit counts as refused without being sent.
func (a *SMTP) offer(ctx context.Context, c *connection, from string, m message) error {
	if limit := a.sent.limit; a.cfg.Format.Recipients && limit > 0 && m.size() > limit {
		const why = "not sent: it has %d bytes and cannot be split further, and max_size or the server allows %d"
		return a.sent.refuse(m, fmt.Sprintf(why, m.size(), limit))
	}
	err := a.transmit(ctx, c, from, &m)
	switch why := reasonOf(err); {
	case err == nil:
		a.sent.taken[m.name] = true
		if m.role != sharedFile {
			a.sent.anyText, a.passed = true, 0
		}
		return nil
	case why != "" && a.cfg.PassOver != "" && strings.Contains(why, a.cfg.PassOver):
		return a.sent.refuse(m, why)
	}
	return fmt.Errorf("%s: %w", m.name, err)
}

// maxPassed is how many deliveries in a row can have no other result than a refusal for good.
const maxPassed = 2

// judge decides about messages whose refusal may be about themselves. It is if the server takes another message afterwards,
// and then refuses them again, unless it seems to refuse all transcripts.
func (a *SMTP) judge(
	ctx context.Context, c *connection, from string, doubtful []message, witnessed bool, witness message,
) error {
	wait := func(because string) error {
		m := doubtful[0]
		return fmt.Errorf("%s: %s; %s, so the feed waits. If the answer is only about this mail, set the option pass_over to some of its words", m.name, a.sent.doubted[m.name], because)
	}
	if !a.sent.anyText && (countTexts(doubtful) > 1 || a.passed >= maxPassed) {
		return wait("the server refuses one transcript after the other")
	}
	if !witnessed {
		if err := a.transmit(ctx, c, from, &witness); err != nil {
			return wait(fmt.Sprintf("the server takes no other mail either (%v)", err))
		}
	}
	for _, m := range doubtful {
		err := a.offer(ctx, c, from, m)
		if err != nil && m.causeOf(err) == perhaps {
			err = a.sent.refuse(m, reasonOf(err))
		}
		if err != nil {
			return err
		}
	}
	if !a.sent.anyText {
		a.passed++
	}
	return nil
}

// waiting returns the messages that the server has neither taken nor refused for good. Doubted ones are first among
// their role, so that the others can be their witnesses.
func (s *sent) waiting(all []message) []message {
	var first, rest []message
	for _, m := range all {
		switch {
		case s.taken[m.name] || s.refused[m.name] != "":
		case s.doubted[m.name] != "":
			first = append(first, m)
		default:
			rest = append(rest, m)
		}
	}
	return slices.SortedStableFunc(slices.Values(append(first, rest...)), byRole)
}

// witness returns a message that shows whether the server takes mail at the moment: one that it has already, or else a probe.
func (s *sent) witness(all []message, d unsplit) message {
	if i := slices.IndexFunc(all, func(m message) bool { return s.taken[m.name] }); i >= 0 {
		return all[i]
	}
	return d.probe()
}

func (s *sent) refuse(m message, why string) error {
	if len(s.refused) >= compliance.MaxRefused {
		return fmt.Errorf("the mail server has permanently refused %d messages of one delivery, so the cause is "+
			"probably the server or its settings, not the messages: %s. If it is the messages, make the delivery "+
			"smaller with `parley feed cut`", len(s.refused), why)
	}
	s.refused[m.name] = why
	return nil
}
