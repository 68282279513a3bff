package proof

import (
	"errors"
	"fmt"
	"slices"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// checkImportedDirect returns an error if the list of imported direct messages is malformed or has no use.
func (p *Proof) checkImportedDirect() error {
	if rooms := p.Case.ImportedDirect; len(rooms) > 0 && p.Adapter != contents.RSMF || !slices.IsSorted(rooms) {
		return fmt.Errorf("%s: imported_direct must ascend, and is only for the format %s", FileProof, contents.RSMF)
	}
	return nil
}

// compareDays compares the files of a case in the format RSMF with the events, whose first reading was sound.
func (v *verifier) compareDays() error {
	var names []string
	for i := range v.deliveries {
		listed, ok, err := v.namesOf(&v.deliveries[i])
		if !ok {
			return err
		}
		names = append(names, listed...)
	}
	check := contents.NewDayCheck(v.dir, names, v.proof.Case.ImportedDirect, v.proof.Case.Restored)
	check.Hidden, check.Joins = v.proof.Case.Hidden, v.proof.Has(featureRSMFJoins)
	for visit := check.Measure; ; visit = check.Add {
		if err := v.readAgain(visit); err != nil {
			return err
		}
		again, err := check.Again()
		if err != nil {
			return err
		}
		if !again {
			break
		}
	}
	for _, difference := range check.Differences() {
		v.find(difference.File, "%s", difference.What)
	}
	return nil
}

// readAgain calls visit for each selected event, with its text and its recipients.
func (v *verifier) readAgain(visit func(*contents.Cut, *event.Head) error) error {
	again, scratch := *v, *v.report // the events were counted before
	again.report, scratch.Said, scratch.Findings = &scratch, Said{}, nil
	c := again.comparison()
	c.show = func(e *event.Head) error {
		if contents.MayHaveLine(&c.files.Settings, &e.Meta, e.Event) {
			if err := c.recipients.Follow(e); err != nil {
				return err
			}
		}
		return visit(c.files, e)
	}
	err := c.walk()
	if errors.Is(err, errFound) {
		return errors.New("its files have changed while they were checked")
	}
	return err
}
