package access

import (
	"fmt"
	"maps"
	"sync"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/storage/s3/s3test"
)

// officer is the administrator who acts in the tests. The audit log is read by another one, so that these reads can
// be told apart.
const officer = "admin:boss"

// A fixture is what the scenarios of one test share.
type fixture struct {
	pool     *pooltest.Pool
	keytab   *pooltest.Keytab
	officer  *pooltest.Client
	approver *pooltest.Client // gives the second approval of a wall crossing
	archive  *scenario        // its room is in an archive feed
	markers  sync.Map         // those of all scenarios, by their words
}

// newFixture starts a pool that asks everybody for credentials. config has further keys.
func newFixture(t *testing.T, nodes int, config pooltest.Config) *fixture {
	t.Helper()
	f := &fixture{keytab: pooltest.NewKeytab(t)}
	options := pooltest.Options{Nodes: nodes, Demo: true, Config: pooltest.Config{
		"feeds":                          nil,
		"locked_buckets":                 pooltest.LockedBuckets(t),
		"sip.kerberos_keytab":            f.keytab.File,
		"sip.loopback_without_challenge": false,
	}}
	if nodes > 1 { // a busy machine must not cause an election
		options.Config["raft.heartbeat_timeout"] = "3s"
		options.Config["raft.leader_lease"] = "3s"
	}
	maps.Copy(options.Config, config)
	f.pool = pooltest.New(t, options)
	f.officer = f.pool.NewAdmin("boss", "administrator")
	f.approver = f.pool.NewAdmin("deputy", "administrator")

	archive := f.newScenario(t, "vault", closedRoom)
	archive.must(`POST /policies {"identity":"off","enable_persistent_chat":false}`)
	archive.deliverToLockedBucket()
	f.archive = archive
	return f
}

// deliverToLockedBucket posts anArchivedMessage, and lets a feed deliver it. The placeholder {proven} becomes the query
// for the texts of the feed's proof.
func (s *scenario) deliverToLockedBucket() {
	s.must(`PUT /feeds/{feed} {"adapter":"jsonl","rooms":["{name}"],"kinds":["posted"],"every":"0s",` +
		`"options":{"bucket":"` + s3test.Bucket + `","lock":"1d"}}`)
	s.planted[anArchivedMessage] = s.post(anArchivedMessage)
	s.awaitDelivery("{feed}", s.planted[anArchivedMessage].offset)
	s.must(`POST /feeds/{feed}/pause {}`)

	type proof struct {
		First, Last, End uint64
		Size             uint64 `json:"tree_size"`
	}
	p := pooltest.Decode[struct{ Proof proof }](s.t, s.must(`GET /feeds/{feed}/proof?texts=true`)).Proof
	s.set("proven", fmt.Sprintf("from=%d&to=%d&end=%d&size=%d", p.First, p.Last, p.End, p.Size))
}

// awaitDelivery waits until a feed has a receipt for an event.
func (s *scenario) awaitDelivery(feed string, offset uint64) {
	s.t.Helper()
	pooltest.Until(s.t, "the delivery of "+s.fill(feed), func() bool {
		return pooltest.Decode[struct{ Offset uint64 }](s.t, s.try("GET /feeds/"+feed)).Offset >= offset
	})
}
