package im

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/display"
)

// Busy is the explanation for a message whose outcome is unknown.
const Busy = "Your message may not have been delivered, because the server is busy. Send it again."

// NotDelivered returns the explanation for a refused message.
func NotDelivered(r *chat.Refusal) string {
	switch {
	case r.Code == chat.CodeUnavailable:
		return Busy
	case r.Code == chat.CodeNotJoined:
		return "Not delivered: you are not in this room. If you cannot enter it again, your access has ended."
	case r.Room != "": // the line appears in the room's window, and users do not know its id
		byID := "room " + string(r.Room)
		return "Not delivered: " + strings.NewReplacer("no "+byID, "no such room", byID, "this room").Replace(r.Text)
	}
	return "Not delivered: " + r.Text
}

// ExplainByService is Explain in the window of the chat service.
func (d *Device) ExplainByService(text string) { d.Explain(d.service().address, text) }

// Explain tells the user why a request to an address was refused, in the window of that address. Most clients do not
// show the reason of a SIP error, and some do not even show the error.
func (d *Device) Explain(to event.Principal, text string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.binding.Contact == "" || !plainURI(string(to)) {
		return
	}
	timerRuns := len(d.unexplained) > 0
	d.unexplained.add(to, text)
	if !timerRuns {
		d.explainLocked()
	}
}

// explainLocked queues the explanations that the allowance permits, and starts a timer for the others.
func (d *Device) explainLocked() {
	for len(d.unexplained) > 0 && d.explained.Take(time.Now()) {
		first := d.unexplained[0]
		d.unexplained = slices.Delete(d.unexplained, 0, 1)
		text := d.streak.next(first.String(), time.Now())
		if text == "" {
			continue
		}
		d.addLocked("", item{optional: true, send: func(ctx context.Context) error {
			from := sender{address: first.to}
			if first.to == "" {
				from = d.service()
			}
			return d.say(ctx, from, display.Notice(text))
		}})
	}
	if len(d.unexplained) > 0 && d.ctx.Err() == nil {
		time.AfterFunc(explanationEvery, func() {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.explainLocked()
		})
	}
}

// explanation is one line about the refused requests to an address. Without an address, it is about several.
type explanation struct {
	to    event.Principal
	count int
	last  string
}

func (e explanation) String() string {
	switch {
	case e.to == "":
		return fmt.Sprintf("Not delivered: %d of your messages to other addresses.", e.count)
	case e.count > 1:
		return fmt.Sprintf("%d of your messages were refused. The last one: %s", e.count, e.last)
	}
	return e.last
}

// maxUnexplained is for how many addresses refusals are counted separately.
const maxUnexplained = 20

// pendingExplanations are those that wait for the allowance, oldest first.
type pendingExplanations []explanation

func (p *pendingExplanations) add(to event.Principal, text string) {
	i := slices.IndexFunc(*p, func(e explanation) bool { return e.to == to })
	switch {
	case i >= 0:
		(*p)[i].count++
		(*p)[i].last = text
	case len(*p) >= maxUnexplained && to != "":
		p.add("", "")
	default:
		*p = append(*p, explanation{to: to, count: 1, last: text})
	}
}

// Allowance limits explanations, so that a program which answers each message cannot cause a flood.
type Allowance struct {
	mu   panics.Mutex
	full time.Time
}

const (
	explanationBurst = 10
	explanationEvery = 5 * time.Second
)

// Take reports whether another explanation may be sent.
func (a *Allowance) Take(now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.full.Before(now) {
		a.full = now
	}
	if a.full.Sub(now) >= explanationBurst*explanationEvery {
		return false
	}
	a.full = a.full.Add(explanationEvery)
	return true
}

// explanationStreak counts the explanations since the last pause. It ends the loop with a program that answers each
// explanation, and whose answer is refused again.
type explanationStreak struct {
	count int
	last  time.Time
}

const (
	longestStreak = 30
	streakPause   = time.Minute
)

// next returns the text to send for an explanation, or "" during the pause.
func (s *explanationStreak) next(text string, now time.Time) string {
	if now.Sub(s.last) >= streakPause {
		s.count = 0
	}
	if s.count == longestStreak {
		return ""
	}
	s.count++
	s.last = now
	if s.count == longestStreak {
		return text + " (For the next minute, you are not told of further refusals.)"
	}
	return text
}
