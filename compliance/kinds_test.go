package compliance_test

import (
	"testing"

	"parley/compliance"
	"parley/compliance/proof/contents"
	"parley/compliance/render"
	"parley/log/event"
)

// The verifier has its own lists of kinds. They must agree with the traits, which the archives follow.
func TestWhatIsWrittenIsArchivedAndVerified(t *testing.T) {
	for _, k := range event.Kinds() {
		e := event.Envelope{Event: event.New(k)}
		writes := k.Traits().Writes == event.Yes
		if contents.Written(e.Event) != writes {
			t.Errorf("%s: Written in compliance/proof/contents disagrees with the trait Writes", k)
		}
		if !writes {
			continue
		}
		acts := 0
		if err := render.Acts(compliance.Cut{}, e, func(render.Act) { acts++ }); err != nil || acts == 0 {
			t.Errorf("%s has Writes: Yes, but no act in compliance/render/acts.go (%v)", k, err)
		}
		if contents.Unshown("lyncxml", &e) {
			t.Errorf("%s has Writes: Yes, but acts and Unshown in compliance/proof/contents lack it", k)
		}
	}
}
