package chat

import (
	"slices"
	"strconv"
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/walls"
	"parley/projections/chat/internal/state"
)

// maxWallAttempts is how many different attempts of one user are recorded in an hour.
const maxWallAttempts = 20

// takeWallAttempts returns the events that record what information barriers have stopped of a user's command. It takes
// such events out of the decision's Attempt, because they have a limit of their own.
func takeWallAttempts(s *state.State, r *Request, out *Decision, err error) []event.Draft {
	if s.Sides == nil || r.Trusted || err == nil && len(out.Result.Refused) == 0 {
		return nil
	}
	d := walls.Decider{Decider: &rules.Decider{State: s, Origin: r.Origin}}
	var attempts []event.Draft
	switch {
	case len(out.Attempt) > 0 && out.Attempt[0].Event.Kind() == event.KindWallRefused:
		attempts, out.Attempt = out.Attempt, nil
	case err != nil:
		attempts = d.AttemptOf(r.Command, AsRefusal(err))
	case !out.Result.Duplicate: // some rooms of a batch
		for i := range out.Result.Refused {
			attempts = append(attempts, d.AttemptOf(r.Command, &out.Result.Refused[i])...)
		}
	}
	return attempts
}

// limitWallAttempts drops the attempts of a user that are recorded in this hour already, or are over the limit.
//
// The records of an hour have numbered command ids. So the memory for duplicates counts them, and has their
// fingerprints, on whichever node leads.
func limitWallAttempts(s *state.State, env Env, attempts []event.Draft) (kept []event.Draft) {
	if len(attempts) == 0 || env.Trial {
		return nil
	}
	var recorded []uint64
	hour := strconv.FormatInt(int64(env.At)/int64(time.Hour), 10)
	nextID := func() event.CommandID {
		return HashID("wall refused", string(attempts[0].By), hour, strconv.Itoa(len(recorded)))
	}
	for {
		_, fingerprint, _, known := s.Recalled(nextID())
		if !known {
			break
		}
		recorded = append(recorded, fingerprint)
	}
	for _, attempt := range attempts {
		refused, ok := attempt.Event.(*event.WallRefused)
		if !ok || len(recorded) >= maxWallAttempts || slices.Contains(recorded, refused.Fingerprint(attempt.Room)) {
			continue
		}
		attempt.Salted, attempt.Command = true, rules.StoredID(s, &Origin{ID: nextID()})
		recorded = append(recorded, refused.Fingerprint(attempt.Room))
		refused.AtLimit = len(recorded) == maxWallAttempts
		kept = append(kept, attempt)
	}
	return kept
}
