package proof

import (
	"bytes"

	"parley/internal/export/guestlist"
	"parley/log/event"
)

// checkGuestFile compares the list of guests with the signed one in proof.json.
func (v *verifier) checkGuestFile(want map[string]bool) error {
	if v.proof.Case == nil || len(v.proof.Case.Guests) == 0 {
		return nil
	}
	want[guestlist.File] = true
	right := guestlist.Of(v.proof.Case.Guests).CSV()
	content, err := readSmall(v.dir, guestlist.File, int64(len(right))+maxReport)
	if err != nil {
		return v.missing(guestlist.File, err)
	}
	if !bytes.Equal(content, right) {
		v.find(guestlist.File, "is not the list in %s: %s", FileProof, difference(content, right))
		return nil
	}
	v.report.Files++
	v.report.Bytes += uint64(len(content))
	return nil
}

// checkGuestAuthor compares the list of guests with what the events say about the author of a selected message. A
// selection lacks those events, and an export of an earlier release has no list.
func (c *comparison) checkGuestAuthor(e *event.Head) {
	if c.vouched != nil || c.show != nil || !c.proof.Has(featureCheckedAuthors) || e.Kind() != event.KindPosted {
		return
	}
	if c.guests == nil {
		c.guests = guestlist.Of(c.proof.Case.Guests)
	}
	if c.scene.IsGuest(e.By) != c.guests.Has(e.By, e.Room, e.Offset) && !c.hasWrongGuest {
		c.hasWrongGuest = true
		c.find(guestlist.File, "contradicts the audit log about whether the author of event %d is a guest", e.Offset)
	}
}
