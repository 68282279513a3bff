package event

// An event has two times. Envelope.At is what the pool's clock showed, and is the time for people, searches, retention
// and archives. Envelope.LogTime rises from entry to entry, and is the time in hashes. They are equal except after a
// ClockCorrected, until the clock has caught up with the log.

// LogTime returns the time of the event's entry, which never goes back.
func (e *Envelope) LogTime() Time { return e.At + e.Ahead }

// envelope returns the event at a position, without its hashes.
func (e *Entry) envelope(i int, d *Draft) Envelope {
	out := Envelope{Offset: e.Base + Offset(i), At: e.At - d.Ahead, Meta: d.Meta, Event: d.Event}
	if d.Salted {
		out.BodySalt = saltOf(e.Body(i))
	}
	return out
}

// TimeSkipped says that the time has moved on by more than the leader has measured: it was not running, or the clock
// has leapt ahead. Only such a step is taken back by a ClockCorrected without an administrator.
//
//wiregen:kind 230
type TimeSkipped struct {
	From Time `wire:"1"` // the time of the event before, plus what the leader has measured since
}

func (*TimeSkipped) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Continued after a stop, or after a leap of the clock",
	}
}

// ClockCorrected says that a clock which was ahead has been set back. It is the only event whose time is earlier than
// that of the event before, and it is the first one of its entry.
//
//wiregen:kind 231
type ClockCorrected struct {
	From Time `wire:"1"` // the time of the event before
}

func (*ClockCorrected) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Followed the clock back from {{.From}}",
	}
}

// Correction is the position and the time of a ClockCorrected.
type Correction struct {
	Offset Offset `json:"offset"`
	At     Time   `json:"at"` // nanoseconds since 1970
}

// CorrectionsOf returns the corrections of the log behind a reader's interface, or none if the source lists none.
func CorrectionsOf(source any) []Correction {
	if l, ok := source.(interface{ Corrections() []Correction }); ok {
		return l.Corrections()
	}
	return nil
}

// NotAfterCorrections returns the time by which an event is found: its own, or that of a later correction if that is
// earlier. Unlike At, it never goes back from one event to the next.
func NotAfterCorrections(o Offset, at Time, corrections []Correction) Time {
	for _, c := range corrections {
		if c.Offset > o {
			at = min(at, c.At)
		}
	}
	return at
}
