package directories

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"log/slog"
	"slices"
	"time"

	"parley/app/internal/importer/ldapread"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/base/ldapconn"
	"parley/internal/front/admission"
	"parley/internal/front/portrait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// picturesPerSync limits the pictures that one sync reads, so that they do not hold up the next sync, which may have to
// disable somebody.
const picturesPerSync = 2000

// accountEntry is what the sync of pictures needs of a person's entry, so that the listing need not stay in memory.
type accountEntry struct {
	person   event.UserID
	dn       string
	modified event.Time // 0: the directory does not tell
}

func accountEntries(list *dirimport.Listing) []accountEntry {
	var entries []accountEntry
	for _, entry := range list.Accounts {
		if !entry.Off && entry.ID != "" {
			entries = append(entries, accountEntry{event.UserID(entry.ID), entry.DN, entry.Changed})
		}
	}
	return entries
}

// pictureCheck is the last time that this node compared a picture with the directory's.
type pictureCheck struct {
	at, modified event.Time
	checksum     uint64 // of the profile's picture after the check
	fault        string // why the directory's picture cannot be used
}

// checkedPictures are the checks of one directory. They are only in memory: a new leader reads all pictures again.
type checkedPictures map[event.UserID]pictureCheck

// isCurrent reports whether neither the entry nor the profile has changed since the check.
func (c pictureCheck) isCurrent(entry accountEntry, profile chat.Profile) bool {
	const margin = event.Time(time.Minute) // the time of an entry is rounded, and from another clock
	return entry.modified != 0 && entry.modified == c.modified && c.at > c.modified+margin &&
		profile.Checksum == c.checksum
}

// pictureSync is one run of syncPictures.
type pictureSync struct {
	*Runner
	directory string
	origin    chat.Origin
	checked   checkedPictures
	report    adminapi.DirectoryPictures
}

// syncPictures gives the accounts of a directory the pictures of their entries. A failure does not fail the sync.
func (r *Runner) syncPictures(
	ctx context.Context, source *chat.Source, entries []accountEntry, by chat.Origin,
) adminapi.DirectoryPictures {
	run := pictureSync{Runner: r, directory: source.Name, checked: r.checkedPicturesOf(source.Name),
		origin: chat.Origin{By: by.By, Node: by.Node}.AsPool()}
	password, err := r.Vault.Reveal(source.Info.Account(), &source.Secret)
	if err == nil {
		err = ldapread.WithPictures(ctx, &source.Info, password, func(pictures *ldapread.Pictures) error {
			return run.update(ctx, pictures, entries)
		})
	}
	if err != nil {
		run.report.Failure = err.Error()
		r.Logger.Warn("the profile pictures of a directory are not up to date",
			slog.String("directory", source.Name), slog.String("error", err.Error()))
	}
	for _, entry := range entries {
		if fault := run.checked[entry.person].fault; fault != "" {
			run.report.Unreadable++
			run.report.Example = cmp.Or(run.report.Example, fault)
		}
	}
	return run.report
}

// checkedPicturesOf returns the checks of a directory. Only its present run uses them.
func (r *Runner) checkedPicturesOf(name string) checkedPictures {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pictures == nil {
		r.pictures = map[string]checkedPictures{}
	}
	if r.pictures[name] == nil {
		r.pictures[name] = checkedPictures{}
	}
	return r.pictures[name]
}

// update checks the pictures that may have changed, the longest unchecked first.
func (s *pictureSync) update(ctx context.Context, pictures *ldapread.Pictures, entries []accountEntry) error {
	st := s.Pool.State()
	var withoutPicture, withPicture []accountEntry
	for _, entry := range entries {
		user, exists := st.UserByID(entry.person)
		if !exists || user.Info.Origin.Directory != s.directory || st.IsErased(entry.person) {
			continue
		}
		switch profile, inDirectory := st.Profile(user.URI), pictures.Entries[entry.dn]; {
		case !inDirectory && profile.Checksum == 0:
			delete(s.checked, entry.person)
		case inDirectory && s.checked[entry.person].isCurrent(entry, profile):
		case profile.Checksum == 0:
			withoutPicture = append(withoutPicture, entry)
		default:
			withPicture = append(withPicture, entry)
		}
	}
	due := slices.Concat(withoutPicture, withPicture)
	slices.SortStableFunc(due, func(a, b accountEntry) int {
		return cmp.Compare(s.checked[a.person].at, s.checked[b.person].at)
	})
	s.report.Waiting = max(len(due)-picturesPerSync, 0)
	for _, entry := range due[:len(due)-s.report.Waiting] {
		if err := s.check(ctx, pictures, entry); err != nil {
			return err
		}
	}
	return nil
}

// check reads the picture of one entry, and stores it if it is new. An entry that cannot be read keeps its picture.
func (s *pictureSync) check(ctx context.Context, pictures *ldapread.Pictures, entry accountEntry) error {
	st, now := s.Pool.State(), event.Time(time.Now().UnixNano())
	user, _ := st.UserByID(entry.person)
	original, err := pictures.Read(entry.dn)
	if ldapconn.Unavailable(err) {
		return err
	}
	if err != nil {
		s.checked[entry.person] = pictureCheck{at: now, fault: user.URI.Address() + ": " + err.Error()}
		return nil //nolint:nilerr // the sync reports it as a fault of this picture
	}
	done, profile := pictureCheck{at: now, modified: entry.modified}, st.Profile(user.URI)
	picture := &chatcmd.SyncPicture{Person: entry.person, Checksum: checksumOf(original)}
	if picture.Checksum != 0 && picture.Checksum != profile.Checksum {
		if picture.JPEG, err = portrait.Of(original); err != nil {
			picture.Checksum = 0
			done.fault = user.URI.Address() + ": " + chat.AsRefusal(err).Text
		}
	}
	if picture.Checksum != profile.Checksum {
		if err := s.store(ctx, picture); err != nil {
			return err
		}
	}
	done.checksum = picture.Checksum
	s.checked[entry.person] = done
	return nil
}

// checksumOf returns 0 only for no picture.
func checksumOf(picture []byte) uint64 {
	if len(picture) == 0 {
		return 0
	}
	sum := sha256.Sum256(picture)
	return binary.BigEndian.Uint64(sum[:]) | 1
}

func (s *pictureSync) store(ctx context.Context, picture *chatcmd.SyncPicture) error {
	if err := s.Admission.Wait(ctx, admission.Import, 1, admission.Forever); err != nil {
		return err
	}
	request := chat.Request{Origin: s.origin, Command: picture}
	_, _ = rand.Read(request.ID[:]) // it never fails
	if _, err := s.Pool.Submit(ctx, request); err != nil {
		return err
	}
	s.report.Changed++
	return nil
}
