package state

import (
	"fmt"
	"iter"

	"parley/log/event"
	"parley/projections/chat/keys"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
)

// foldPool folds the events of policies, configurations, add-ins, administrators, holds, feeds, keys and supervision.
func (s *State) foldPool(e *event.Envelope, save Saver) (known bool, err error) {
	if recovered, ok := e.Event.(*event.PoolRecovered); ok {
		if recovered.ExtendsLoss() {
			return true, nil
		}
		s.Head.idFloor = max(s.Head.idFloor, recovered.IDFloor)
		s.beginTimeline(e, recovered, save)
	}
	limit := s.Book.Limits().ParticipantUpdateLimit
	if known, err = s.Book.Fold(e.Event, e.Offset, save); !known {
		known, err = s.Reg.Fold(e, save)
	}
	if !known && err == nil {
		if known, err = s.HoldTable.Fold(e, save); known && err == nil {
			s.HoldTable.Follow(&s.PeopleTable, e)
		}
	}
	if !known && err == nil {
		known, err = s.FeedTable.Fold(e, save)
		if cut, ok := e.Event.(*event.FeedCut); ok && err == nil && s.Uses(event.Format06) {
			s.FeedTable.SendFilesApart(cut.Feed, save)
			if s.Uses(event.Format08) {
				s.FeedTable.SaltCut(cut.Feed, save)
			}
		}
	}
	if !known && err == nil {
		known, err = s.Keys.Fold(e, save)
	}
	if !known && err == nil {
		known, err = s.Oversight.Fold(e, save)
	}
	if err != nil {
		return true, fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	if _, placed := e.Event.(*event.PoolPlaced); placed {
		s.Book.Place(s.Head.Domain, s.Reg.Site())
	}
	if now := s.Book.Limits().ParticipantUpdateLimit; now != limit {
		s.requiet(save)
	}
	return known, nil
}

// Site returns the site of the pool, "" if none is set.
func (s *State) Site() string { return s.Reg.Site() }

// Endpoint returns another SIP address of the pool.
func (s *State) Endpoint(address event.Principal) (registry.Endpoint, bool) {
	return s.Reg.Endpoint(address)
}

// Endpoints returns the other SIP addresses of the pool, by address.
func (s *State) Endpoints() iter.Seq[registry.Endpoint] { return s.Reg.Endpoints() }

// SigningKeys returns the rotations of the signing key, to be read only.
func (s *State) SigningKeys() *keys.Keys { return &s.Keys }

// Policies returns the policies and configurations, to be read only.
func (s *State) Policies() *policy.Book { return &s.Book }

// Limits returns the configuration that applies to the pool.
func (s *State) Limits() event.ConfigurationInfo { return s.Book.Limits() }
