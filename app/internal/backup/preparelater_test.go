package backup

import (
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"filippo.io/age"

	"parley/internal/testutil/released"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

func TestPreparationReadsOnlyTheBeginningOfAFullArchive(t *testing.T) {
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	large := make([]byte, 16<<20) // it does not compress, and is more than any buffer
	rand.Read(large)
	pool.upload(string(large))
	pool.upload("plan")
	pool.backup(Creating{})
	s.prepare(Moment{})
	pool.upload("photo")
	pool.backup(Creating{Full: true, Keep: 1})
	archives := reopen(t, pool.dir).Shared
	flipByte(t, archives[len(archives)-1].Name, len(large)-1<<20) // whoever reads so far fails
	if r := s.prepare(Moment{}); r.Contents != (Contents{Files: 3}) {
		t.Errorf("%+v", r.Contents)
	}
}

// everyEventUploads is an index with a file for each event.
type everyEventUploads struct{}

func (everyEventUploads) Between(after, until event.Offset, limit int) (found []files.File, _ event.Offset, _ error) {
	for after < until && len(found) < limit {
		after++
		found = append(found, files.File{Offset: after})
	}
	return found, after, nil
}

func TestNewestFirstYieldsEachFileOnce(t *testing.T) {
	const after = 7
	for _, until := range []event.Offset{after, after + 1, after + listed, after + 2*listed + 1} {
		next := until
		for file, err := range newestFirst(everyEventUploads{}, after, until) {
			if err != nil || file.Offset != next {
				t.Fatalf("got %+v, %v, want the file of event %d", file, err, next)
			}
			next--
		}
		if next != after {
			t.Errorf("of the files up to event %d, that of event %d is missing", until, next)
		}
	}
}

func TestRestoreSaysWhatItLeavesToTheNodes(t *testing.T) {
	pool, s := preparedTown(t)
	pool.pool.Must(t, asBoss, &chat.ClearRoom{Room: pool.room, Until: pool.pool.Now()})
	pool.pool.Must(t, asBoss, &chat.SetFeed{Feed: "later", Info: event.FeedInfo{Adapter: "jsonl"}})
	pool.backup(Creating{})
	want := func(prepared string, nodesErase bool, waiting ...string) {
		t.Helper()
		r, err := s.tryRestore(prepared, Moment{}, 1)
		check(t, err)
		if r.NodesErase != nodesErase || !slices.Equal(r.Waiting, waiting) {
			t.Errorf("left to the nodes: %t, waiting for %v", r.NodesErase, r.Waiting)
		}
	}
	want("", false)
	want(s.dir, true, "later")
	s.prepare(Moment{})
	want(s.dir, false)
}

func TestPreparationFollowsANewKeyAndPruning(t *testing.T) {
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	for i, keep := range []int{0, 0, 1} {
		//nolint:staticcheck // most users have such keys
		id, err := age.GenerateX25519Identity()
		check(t, err)
		lock, err := NewLock("", []string{id.Recipient().String()})
		check(t, err)
		keys := fmt.Sprint("signing keys ", i)
		pool.upload(fmt.Sprint("plan ", i))
		pool.backup(Creating{Lock: lock, Keys: []byte(keys), Keep: keep})
		if i > 0 {
			_, err := s.tryPrepare(Moment{})
			wantRefusal(t, err, "another passphrase or key")
		}
		s.key = &Key{identities: []age.Identity{id}}
		s.prepare(Moment{})
		if r := s.restoreBothWays(Moment{}); string(r.Applied.Keys) != keys || r.Contents != (Contents{Files: i + 1}) {
			t.Errorf("with key %d: %q, %+v", i, r.Applied.Keys, r.Contents)
		}
	}
}

func TestPreparationFromTheBackupsOfReleases(t *testing.T) {
	for _, version := range released.Versions[1:] { // the data of 0.1 has no backup
		t.Run(version, func(t *testing.T) {
			s := newSpare(t, filepath.Join(released.UnpackAll(t, version), "backup"))
			s.prepare(Moment{Event: reopen(t, s.backup).Last().To.Event / 2})
			s.restoreBothWays(Moment{})
			s.prepare(Moment{})
			s.restoreBothWays(Moment{})
		})
	}
}

func TestStoredBackupOfFormat1IsPrepared(t *testing.T) {
	suite.Long(t)
	s := newSpare(t, filepath.Join("testdata", "format1"))
	s.key = keyFor(t, "secretsecret")
	s.prepare(Moment{Event: 20})
	s.restoreBothWays(Moment{})
}
