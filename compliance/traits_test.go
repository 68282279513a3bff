package compliance_test

import (
	"reflect"
	"testing"

	"parley/compliance/adaptertest"
	"parley/internal/testutil/traits"
	"parley/log/event"
	"parley/projections/chat"
)

// Each adapter writes each trait of a message, and the verifier misses it. The text is followed too, as a field that is known to be there.
func TestTraitsReachArchives(t *testing.T) {
	s := newStage()
	s.raise()
	s.post(chat.Post{Text: "Trait: a=1\n[Trait: a=1]", Traits: traits.Sample()})
	s.Must(trusted(&chat.ImportMessages{Room: adaptertest.Lobby, Source: "old.test",
		Messages: []chat.ImportedMessage{{ID: 100, Author: adaptertest.Bob, PostedAt: 1e18, Text: "old", Traits: traits.Sample()}}}))
	fields, erased := []string{"Text"}, s.log()
	for _, f := range reflect.VisibleFields(reflect.TypeFor[event.Traits]()) {
		if !f.Anonymous {
			fields = append(fields, f.Name)
		}
	}
	messages := []event.Offset{s.Head() - 1, s.Head()}
	for _, o := range messages {
		e := &erased.events[o-1]
		e.Event, e.Erased = event.WithoutBody(e.Event, e.Salted), true
	}
	for _, k := range fileKinds {
		info := &event.FeedInfo{Adapter: k.Name}
		files := s.write(t, k, info, event.Format03, s.log())
		check := func(when string, files map[string][]byte, src *ledger, lost bool) {
			if diff, _ := s.compare(t, info, event.Format03, files, src, lost); len(diff) > 0 {
				t.Errorf("%s and compliance/proof/contents disagree%s: %v", k.Name, when, diff)
			}
		}
		check("", files, s.log(), false)
		check(" on texts that were erased before the delivery", s.write(t, k, info, event.Format03, erased), erased, false)
		check(" on texts that were erased after the delivery", files, erased, true)
		for _, o := range messages {
			for _, name := range fields {
				without := s.log()
				e := &without.events[o-1]
				e.Event = clone(e.Event)
				reflect.ValueOf(e.Event).Elem().FieldByName(name).SetZero()
				if diff, _ := s.compare(t, info, event.Format03, s.write(t, k, info, event.Format03, without), s.log(), false); len(diff) == 0 {
					t.Errorf("%s does not write %s of %s, or compliance/proof/contents does not miss it", k.Name, name, e.Kind())
				}
			}
		}
	}
}
