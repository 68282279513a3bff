package culling

import (
	"slices"

	"parley/log/event"
)

// Sieve decides which events of its scope an export seals. The proof has the stored bytes of a sealed event, which show
// who acted when and where. The export has neither its label nor its body, and no record of it.
//
// The rules are a part of the proof format. They look only at the plan and at stored bytes, so that a verifier gets the
// same result. The nil Sieve seals nothing.
type Sieve struct {
	plan     *Plan
	linkedAt map[event.FileID]event.Offset // the first produced message that links to each file
}

// NewSieve returns the sieve for a plan, or nil if the plan is nil.
func NewSieve(plan *Plan) *Sieve {
	if plan == nil {
		return nil
	}
	return &Sieve{plan: plan, linkedAt: map[event.FileID]event.Offset{}}
}

// Seals reports whether the export seals an event of its scope. NoteLinks must have had the earlier produced messages.
func (s *Sieve) Seals(e *event.Envelope) bool {
	if s == nil {
		return false
	}
	switch v := e.Event.(type) {
	case *event.Posted, *event.MessageImported:
		return s.lacks(e.Offset)
	case *event.Reacted:
		return s.lacks(v.MessageOffset)
	case *event.Pinned:
		return s.lacks(v.MessageOffset)
	case *event.FileUploaded: // a produced message brings its files along by its links
		return true
	case *event.FileDownloaded:
		linkedAt, isLinked := s.linkedAt[v.File]
		return !isLinked || linkedAt > e.Offset
	case *event.MessageSearched:
		return true
	case *event.MessagesRemoved: // before format 0.3, its body can have the words of its search
		return !e.Salted || s.ReplacesLacking(v)
	}
	return slices.Contains(s.plan.SealedKinds, e.Kind().String())
}

// ReplacesLacking reports whether a removal may have put its text in the place of a message that is not produced.
func (s *Sieve) ReplacesLacking(removal *event.MessagesRemoved) bool {
	isLacking := func(message event.MessageRef) bool { return s.lacks(message.Offset) }
	return removal.Replaced && (removal.Until != 0 || slices.ContainsFunc(removal.Messages, isLacking))
}

func (s *Sieve) lacks(message event.Offset) bool { return s.plan.Fate(message) != IsProduced }

// NoteLinks takes the files that a produced message links to. The messages must ascend, but may be repeated.
func (s *Sieve) NoteLinks(message event.Offset, files []event.FileID) {
	for _, file := range files {
		if _, isLinked := s.linkedAt[file]; !isLinked {
			s.linkedAt[file] = message
		}
	}
}
