package store

import (
	"errors"
)

// Raft stores each vote before it gives it, also its vote for itself. It writes two rows: first the term, then the
// candidate. setVote writes both when the second arrives, and only if the vote is earned. It writes the candidate
// first: a crash between a new term and an old candidate would leave a vote that was never given.
func (s *StableStore) setVote(candidate []byte) error {
	term, err := s.votedTerm()
	if err != nil {
		return err
	}
	if s.MayVote != nil {
		if err := s.MayVote(term, string(candidate)); err != nil {
			return err
		}
	}
	if err := s.WriteDirectly([]byte(VoteKey), candidate); err != nil {
		return err
	}
	if err := s.WriteDirectly([]byte(voteTermKey), s.voteTerm); err != nil {
		return err
	}
	return s.there()
}

func (s *StableStore) votedTerm() (uint64, error) {
	if len(s.voteTerm) != 8 {
		return 0, errors.New("store a vote: Raft must store the term of the vote first")
	}
	return be.Uint64(s.voteTerm), nil
}
