package archivewatch

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/receipts"
)

// sharedDir is the subdirectory with the copies of shared files.
const sharedDir = "files"

// upload is an event that shares a file, and whose delivery has no receipt yet.
type upload struct {
	offset   event.Offset
	name     string // of the copy
	room     event.RoomID
	category event.CategoryID
}

func fileID(copyName string) event.FileID {
	id, _, _ := strings.Cut(path.Base(copyName), ".")
	return event.FileID(id)
}

// isCopiedUnder reports whether a feed with the settings of a feed_set copies the file, as compliance.Filter decides.
func (u *upload) isCopiedUnder(set *receipts.Row) bool {
	if !set.Copies || len(set.Kinds) > 0 && !slices.Contains(set.Kinds, event.KindFileUploaded.String()) {
		return false
	}
	return len(set.Rooms)+len(set.Categories) == 0 ||
		slices.Contains(set.Rooms, u.room) || slices.Contains(set.Categories, u.category)
}

func (l *ledger) addUpload(r *receipts.Row) {
	name := path.Join(sharedDir, r.Name)
	if known := l.uploads[name]; known == nil || !bytes.Equal(known.sum, r.SHA256) { // an import can repeat a file
		l.uploads[name] = &knownFile{name: name, sum: r.SHA256}
	}
	l.uploads[name].uploadedAt = r.Offset
	l.undelivered = append(l.undelivered, upload{r.Offset, name, r.Room, r.Category})
}

// takeCopies returns the names of the copies that a receipt vouches for, and forgets the uploads up to its end. As for
// the verifier, a file that was removed before the receipt may be absent.
func (l *ledger) takeCopies(r *receipts.Row) (names, removed []string) {
	end, _ := slices.BinarySearchFunc(l.undelivered, r.Last+1,
		func(u upload, o event.Offset) int { return cmp.Compare(u.offset, o) })
	for _, u := range l.undelivered[:end] {
		switch {
		case u.offset < r.First || !u.isCopiedUnder(&l.cutSettings):
		case l.removedAt[fileID(u.name)] < u.offset:
			names = append(names, u.name)
		default:
			removed = append(removed, u.name)
		}
	}
	l.undelivered = l.undelivered[end:]
	return names, removed
}

// neededCopies returns the copies of a delivery that the archive must have. A later message can link to the file of a
// retired delivery, so its copy is needed until the file's removal from the pool is retired too.
func (l *ledger) neededCopies(delivery *knownFile) []string {
	if delivery.Last > l.retired {
		return delivery.copies
	}
	return slices.DeleteFunc(slices.Clone(delivery.copies), func(name string) bool {
		removal := l.removedAt[fileID(name)]
		return delivery.Last < removal && removal <= l.retired
	})
}

// hasCopies reports whether the last survey has found all copies of a delivery.
func (l *ledger) hasCopies(delivery *knownFile) bool {
	return !slices.ContainsFunc(l.neededCopies(delivery), func(name string) bool { return !l.uploads[name].present })
}

// findMissingCopies adds the needed copies to the survey.
func (w *Watch) findMissingCopies() {
	s := &w.survey
	for _, d := range w.ledger.deliveries {
		// A node without the file that the receipt names leaves the copies to a node that has it.
		needsWhole := d.present || d.name == ""
		for _, name := range w.ledger.neededCopies(d) {
			f := w.ledger.uploads[name]
			if f.present {
				s.Found++
				continue
			}
			f.missed = true
			fault := f.fault(Missing, "")
			fault.Delivery, fault.Listed = d.Delivery, needsWhole
			s.Missing = append(s.Missing, fault)
		}
	}
}

// IsCopy reports whether the file is the copy of a shared file, which no replay writes.
func (f *Fault) IsCopy() bool { return strings.HasPrefix(f.Name, sharedDir+"/") }
