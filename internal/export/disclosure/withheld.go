package disclosure

import (
	"fmt"
	"slices"

	"parley/compliance/proof"
	"parley/log/event"
)

// describeOmissions adds to proof.json what the case leaves out, once the files are written.
func (w *writing) describeOmissions() {
	for _, room := range w.Withheld {
		w.about.Withheld = append(w.about.Withheld, proof.WithheldRoom{Room: room, Messages: w.WithheldMessages(room)})
	}
	w.about.OmittedKinds, w.about.SealedPurges = w.Omission.Result()
	for id := range w.elsewhere {
		if !w.shared[id] {
			w.about.FilesElsewhere++
		}
	}
}

// describeLaterChanges adds to proof.json how many messages of the period were imported or corrected after it.
func (w *writing) describeLaterChanges() {
	if l := w.Later(); l.Messages > 0 {
		w.about.Later = &proof.CaseLater{Messages: l.Messages, First: l.First, Last: l.Last}
	}
	if l := w.Corrected(); l.Messages > 0 {
		w.about.Newer = &proof.CaseLater{Messages: l.Messages, First: l.First, Last: l.Last}
	}
}

// sealWithheld keeps the names and topics of withheld rooms out of the file context, whatever has asked for them.
// outside has the events of that file. It returns those of named whose labels may be disclosed.
func (w *writing) sealWithheld(outside, named []event.Offset) ([]event.Offset, error) {
	sealed := map[event.Offset]bool{}
	for _, o := range slices.Concat(outside, named) {
		run, err := w.Read(o, 1)
		if err != nil {
			return nil, fmt.Errorf("read event %d: %w", o, err)
		}
		for i := range run {
			if err := w.CheckStored(&run[i]); err != nil {
				return nil, err
			}
			sealed[o] = slices.Contains(w.Withheld, run[i].Room)
		}
	}
	return slices.DeleteFunc(named, func(o event.Offset) bool { return sealed[o] }), nil
}
