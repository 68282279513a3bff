package proof

import (
	"errors"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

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
	check := contents.NewDayCheck(v.dir, names)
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
		if contents.Addressed(e.Event) {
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
