package compare

import (
	"fmt"
	"path/filepath"
	"testing"

	"parley/internal/past/logreplay"
	"parley/internal/testutil/released"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// releasedStates has, by fixture, what "parley log state" of release 0.7 prints for the last event.
var releasedStates = map[string]struct {
	at   event.Offset
	hash string
}{
	"all-0.1.0": {85, "bab7b89e21b5f5a2209daa97113ab0a7826fb364a4ea6ae943fd732eb77b2027"},
	"all-0.2.0": {118, "02c5ef28129b31c003f0568013731861b202ab3c68aa947f784b97e15616c461"},
	"all-0.3.0": {174, "1fc9c2cf5341ffb70fac9d953b8a5e3137cfe1f3fa87c331dc10b83bdfc58f70"},
	"all-0.4.0": {163, "4dd66244291fb57ed116069917548ebd8690799449d0c675270a7938e2e2f0f4"},
	"all-0.5.0": {257, "c019aa363818dbf81a40c2ff6683fe138f65102ef406a33ac6f2fa5187aa6bba"},
	"all-0.6.0": {477, "01ff9894320b5c7cbc9a3f8a0a73f71208ba71c6d4a0a643ff612f7af8abffa1"},
	"all-0.7.0": {872, "7d898baf269a3c834f439df7f490fc51f300486521c872d058184e061e63da4b"},

	"upgraded-0.2.0": {183, "070eaec58c5e731f4920be7df82b9aed94b868f2f78c654a0b3143305ef749ba"},
	"upgraded-0.4.0": {381, "956a4374c9a9ad4665ed0f185f8e949c45f998837b6e0de5991ac69a1c8f9cf7"},
	"upgraded-0.6.0": {619, "4a2f176708f68149f2edbc97a9b189cbed38508287bd438c01fb3a7d67b32737"},
	"upgraded-0.7.0": {745, "f62d9c76b2d562b3ddf7d0ceb923c907b45f0b7c23cfefab6b835a9e18d19d3f"},
}

func TestStatesHaveTheHashesOfTheReleases(t *testing.T) {
	for _, fixture := range released.Fixtures() {
		c, isKnown := releasedStates[fixture.Name()]
		if !isKnown {
			t.Fatalf("releasedStates lacks %s", fixture.Name())
		}
		l, err := log.Open(filepath.Join(fixture.Unpack(t), "data", "log"), log.Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		if _, err := l.Commit(l.LastIndex()); err != nil {
			t.Fatal(err)
		}
		s := chat.NewState()
		if err := logreplay.Advance(t.Context(), l, s, c.at, nil); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%x", s.Hash()); got != c.hash {
			t.Errorf("the log of %s leads to the hash %s, want %s", fixture.Name(), got, c.hash)
		}
	}
}
