package chat

import (
	"errors"
	"testing"

	"parley/log/event"
)

func TestFoldDrafts(t *testing.T) {
	ann := event.Principal("sip:ann@example.test")
	created := event.Draft{
		Meta:  event.Meta{By: "admin:root", Command: event.CommandID{1}},
		Event: &event.UserCreated{User: ann},
	}
	read := event.Draft{Event: &event.AdminRead{}}
	s := NewState()

	if err := s.FoldDrafts([]event.Draft{created, read}, 20); err != nil {
		t.Fatal(err)
	}
	if _, exists := s.User(ann); !exists || s.Offset() != 2 || s.At() != 20 {
		t.Errorf("the account exists: %v; the state is at event %d and time %d", exists, s.Offset(), s.At())
	}
	if n, _ := s.Remembered(); n != 0 {
		t.Errorf("%d commands are remembered, but none has taken effect", n)
	}

	if err := s.FoldDrafts([]event.Draft{read}, 10); err != nil || s.At() != 20 {
		t.Errorf("with a clock that is behind: time %d, error %v", s.At(), err)
	}

	err := s.FoldDrafts([]event.Draft{read, created, read}, 30)
	if !errors.Is(err, ErrInternal) || s.Offset() != 4 {
		t.Errorf("with an account that exists already: the state is at event %d, error %v", s.Offset(), err)
	}
}
