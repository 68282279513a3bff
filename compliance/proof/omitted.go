package proof

import (
	"fmt"
	"slices"

	"parley/internal/export/mentioned"
	"parley/log/event"
)

// checkOmitted returns an error if a case leaves out what it may not, or names events outside its range.
func (p *Proof) checkOmitted() error {
	if i := slices.IndexFunc(p.Case.OmittedKinds, p.mustSelect); i >= 0 {
		return fmt.Errorf("%s: no export may leave out the events of the kind %s", FileProof, p.Case.OmittedKinds[i])
	}
	before := p.First - 1
	for _, purge := range p.Case.SealedPurges {
		if purge <= before || purge > p.Last {
			return fmt.Errorf("%s: the sealed purges are not ascending events of the export", FileProof)
		}
		before = purge
	}
	return nil
}

// mustSelect reports whether a name is that of a known kind which the case may not leave out.
func (p *Proof) mustSelect(name string) bool {
	if name == event.KindFileUploaded.String() && p.Kind == KindSelection && p.Case.Culling != nil {
		return false // it would seal all of them
	}
	hasName := func(k event.Kind) bool { return k.String() == name }
	return slices.ContainsFunc(event.Kinds(), hasName) &&
		!slices.ContainsFunc(event.KindsRevealing(^event.RevealsNothing), hasName)
}

// checkMentioned returns an error if a mentioned person belongs to no events of the case.
func (p *Proof) checkMentioned() error {
	isOutside := func(name mentioned.Name) bool {
		return name.First < p.First || name.Last < name.First || name.Last > p.Last
	}
	if slices.ContainsFunc(p.Case.Mentioned, isOutside) {
		return fmt.Errorf("%s: a mentioned person belongs to no events of the export", FileProof)
	}
	return nil
}

// seals reports whether an event is a purge whose label the case lacks. c may be nil.
func (c *Case) seals(e *event.Head) bool {
	if c == nil || e.Kind() != event.KindMessagesPurged {
		return false
	}
	_, isListed := slices.BinarySearch(c.SealedPurges, e.Offset)
	return isListed
}
