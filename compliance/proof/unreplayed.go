package proof

// The pool cannot read a mail archive, so the proof of a mail feed has the mails written again. That is impossible for
// a delivery that has lost a text or an attachment. This file lets a proof lack exactly those deliveries.

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

const mailAdapter = "smtp"

// Unreplayed is a delivery of a mail feed whose mails the proof lacks because of an erasure.
type Unreplayed struct {
	First, Last event.Offset
	From, To    event.Time // times of these events
	Messages    int        // that the feed selects, whether erased or not

	hasErasure bool
}

// noteUnreplayed reports whether a delivery is absent from a proof that may lack it. The comparison must then find its
// erasure. Only the audit log can say that a feed sends mail: a feed's name never gets another adapter there, whereas
// nobody signs the adapter in proof.json.
func (v *verifier) noteUnreplayed(d *delivery) bool {
	if !v.proof.Has(FeatureUnreplayed) || d.settings("").Adapter != mailAdapter {
		return false
	}
	if _, err := fs.Stat(v.dir, d.Name); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	v.unreplayed[d.First] = &Unreplayed{First: d.First, Last: d.Last}
	return true
}

// followUnreplayed takes each event of a delivery that the proof lacks, once its parts and its recipients are read.
// lost says that the audit log shows the erasure of its text after the delivery.
func (c *comparison) followUnreplayed(e *event.Head, d *delivery, wanted, lost bool) {
	u := c.unreplayed[d.First]
	if u == nil {
		return
	}
	if e.Offset == u.First {
		u.From = e.At
	}
	u.To = e.At
	if !wanted {
		return
	}
	if _, isMessage := event.MessageOf(&e.Envelope); isMessage {
		u.Messages++
	}
	if lost && !contents.Unshown(mailAdapter, &e.Envelope) || c.hasLostAttachment(e, d) {
		u.hasErasure = true
	}
}

// hasLostAttachment reports whether the mails had a file of the present event, and the pool has removed that since.
// Nobody signs the states in FileRecipients, so the removal must also be too late to have kept the file from the mails.
func (c *comparison) hasLostAttachment(e *event.Head, d *delivery) bool {
	if !contents.Attaches(&c.files.Settings) || !contents.Addressed(e.Event) {
		return false
	}
	for i, id := range contents.Linked(&e.Envelope) {
		if c.recipients.Line.Files[i].State == contents.FileAttached && c.withdrawn[id] > max(e.Offset, d.since) {
			return true
		}
	}
	return false
}

// endUnreplayed takes the place of the comparison for a delivery that the proof lacks.
func (v *verifier) endUnreplayed(u *Unreplayed, d *delivery) {
	if u.hasErasure {
		v.report.Unreplayed = append(v.report.Unreplayed, *u)
	} else {
		v.find(d.Name, "%s, and the proof shows no erasure of a text or an attachment in it", v.absence())
	}
}

// addUnreplayed names the deliveries that the proof of a mail feed lacks. Adjacent ones are one period.
func (l *gapList) addUnreplayed(r *Report) {
	const mostNamed = 10
	var periods []Unreplayed
	messages := 0
	for _, u := range r.Unreplayed {
		messages += u.Messages
		if n := len(periods); n > 0 && periods[n-1].Last+1 == u.First {
			periods[n-1].Last, periods[n-1].To = u.Last, u.To
		} else {
			periods = append(periods, u)
		}
	}
	if len(periods) == 0 {
		return
	}
	var named []string
	for _, p := range periods[:min(len(periods), mostNamed)] {
		named = append(named, fmt.Sprintf("records %d to %d (%s to %s)",
			p.First, p.Last, verdict.Moment(p.From), verdict.Moment(p.To)))
	}
	if len(periods) > mostNamed {
		named = append(named, "and more, which the technical record of parley-verify lists")
	}
	*l = append(*l, verdict.Gap{
		Kind: verdict.Erased, Partial: true, Name: "mails left out because of erasures",
		Text: fmt.Sprintf("Deliveries whose mails are left out and were not checked: %d, with %s: %s. The server "+
			"cannot write these mails again. It was checked only that each such delivery has a receipt, and a text or "+
			"an attachment that was erased later. The mails of all other deliveries were checked.",
			len(r.Unreplayed), plain.Count(messages, "message"), strings.Join(named, "; ")),
		Line: fmt.Sprintf("it lacks the mails of %d deliveries, which cannot be written again after an erasure",
			len(r.Unreplayed)),
	})
}
