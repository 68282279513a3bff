package adminapi

import "parley/internal/text/plain"

// ReceivedLeftOut counts what an export or a search without with_rooms leaves out of what its people received or read.
type ReceivedLeftOut struct {
	Count      int
	Incomplete bool // the count was given up, so there may be more
}

// Warnings returns the warning for the answer, or none if nothing is left out. noun is what was counted.
func (l ReceivedLeftOut) Warnings(noun string) []string {
	const whose = " that these people received or read"
	var what string
	switch {
	case l.Count == 0 && !l.Incomplete:
		return nil
	case l.Count == 0:
		what = "any " + noun + "s" + whose + ", which were not counted"
	case l.Incomplete:
		what = "at least " + plain.Count(l.Count, noun) + whose
	default:
		what = plain.Count(l.Count, noun) + whose
	}
	return []string{"left out: " + what + ". To include them, add --with-rooms, or with_rooms=true in the API"}
}
