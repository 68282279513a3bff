package proof_test

import (
	"bytes"
	"context"
	"fmt"
	"hash"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// pool makes a log with the real rules, or with a part of them switched off.
type pool struct {
	decoded []event.Envelope // the events of the log

	format string         // in which it is formed
	losses []verdict.Loss // that its reports on walls know of

	t      testing.TB
	state  *chat.State
	free   *chat.State // has no walls and crossings; nil: it is not needed
	now    event.Time
	ahead  event.Time // by how much the time of the log is later than now
	ids    int
	salts  *rand.ChaCha8
	log    []logged
	events []event.Envelope // the same, decoded
	hashes []tlog.Hash
	chain  event.Chain
	signer note.Signer
	key    note.Verifier
}

type logged struct {
	at            event.Time
	kind          event.Kind
	stored, label []byte
}

const (
	olivia = event.Principal("admin:olivia")
	oscar  = event.Principal("admin:oscar")
	hour   = event.Time(time.Hour)
)

func newPool(t testing.TB, format string) *pool {
	p := &pool{t: t, state: chat.NewState(), free: chat.NewState(), now: event.Time(time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC).UnixNano()), salts: rand.NewChaCha8([32]byte{})}
	p.format = format
	p.signer, p.key = keys(t, "contoso.test", 1)
	p.must(olivia, &chat.FormPool{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"})
	p.must(olivia, &chat.StartNode{Version: "test"})
	return p
}

func guid[T ~string](n int) T { return T(fmt.Sprintf("00000000-0000-4000-8000-%012d", n)) }

func user(name string) event.Principal { return event.Principal("sip:" + name + "@contoso.test") }

// decide asks the rules. Whoever has no account is an administrator.
func (p *pool) decide(s *chat.State, by event.Principal, c chat.Command) ([]event.Draft, error) {
	o := chat.Origin{By: by, Node: "n1", Trusted: true}
	switch c.(type) {
	case *chat.RecordRead, *chat.AskCrossing, *chat.ApproveCrossing:
	default:
		if n, _ := s.Node("n1"); by.Address() != string(by) {
			o = chat.Origin{By: by, Node: "n1", Endpoint: "pc", Incarnation: n.Incarnation}
		}
	}
	request := chat.Request{Origin: o, Command: c}
	d, err := projectionstest.DecideIn(p.format, s, request, chat.Env{At: p.now, NewID: p.newID})
	return d.Events, err
}

func (p *pool) newID() string {
	p.ids++
	return guid[string](1e6 + p.ids)
}

// upgrade brings a pool of 0.2 to the newest format.
func (p *pool) upgrade() {
	p.t.Helper()
	p.must(olivia, &chat.RaiseFormat{Members: list[event.NodeID]("n1")})
	p.commit(draft(olivia, "", &event.FormatRaised{Format: event.NewestFormat}))
}

// must lets a minute pass and commits a decision, as the changes leave it.
func (p *pool) must(by event.Principal, c chat.Command, changes ...func([]event.Draft) []event.Draft) {
	p.t.Helper()
	p.by(p.state, by, c, changes...)
}

// unwalled commits what the rules decide if they know no walls.
func (p *pool) unwalled(by event.Principal, c chat.Command) {
	p.t.Helper()
	p.by(p.free, by, c)
}

func (p *pool) by(s *chat.State, by event.Principal, c chat.Command, changes ...func([]event.Draft) []event.Draft) {
	p.t.Helper()
	p.now += hour / 60
	events, err := p.decide(s, by, c)
	if err != nil {
		p.t.Fatalf("%T: %v", c, err)
	}
	for _, change := range changes {
		events = change(events)
	}
	p.commit(events...)
}

// without drops the events of a kind from a decision, which must have one.
func (p *pool) without(kind event.Kind) func([]event.Draft) []event.Draft {
	return func(all []event.Draft) []event.Draft {
		rest := slices.DeleteFunc(slices.Clone(all), func(d event.Draft) bool { return d.Event.Kind() == kind })
		if len(rest) == len(all) {
			p.t.Fatalf("the decision has no %s", kind)
		}
		return rest
	}
}

// edit changes the events of a type in a decision.
func edit[T event.Event](change func(*event.Meta, T)) func([]event.Draft) []event.Draft {
	return func(all []event.Draft) []event.Draft {
		for i := range all {
			if v, ok := all[i].Event.(T); ok {
				change(&all[i].Meta, v)
			}
		}
		return all
	}
}

func draft(by event.Principal, room event.RoomID, e event.Event) event.Draft {
	return event.Draft{Meta: event.Meta{By: by, Room: room, Node: "n1", Salted: true}, Event: e}
}

// commit folds events, and appends them to the log.
func (p *pool) commit(events ...event.Draft) {
	p.t.Helper()
	for _, d := range events {
		d.Ahead = p.ahead
		for _, s := range []*chat.State{p.state, p.free} {
			if s == nil || s == p.free && d.Event.Kind() >= event.KindWallSet && d.Event.Kind() <= event.KindCrossingEnded {
				continue
			}
			if err := s.Fold(event.Envelope{Offset: s.Offset() + 1, At: p.now, Meta: d.Meta, Event: d.Event}, nil); err != nil {
				p.t.Fatal(err)
			}
		}
	}
	p.append(events...)
}

// append is for last events, which the state need not accept.
func (p *pool) append(events ...event.Draft) {
	if len(events) == 0 {
		return
	}
	for i := range events {
		events[i].Ahead = p.ahead
	}
	b := event.Batch{Base: event.Offset(len(p.log) + 1), At: p.now + p.ahead, Prev: p.chain, Events: events}
	b.Salts = p.salts
	data, chain, err := b.Seal()
	p.check(err)
	head, bodies, err := event.Split(data)
	p.check(err)
	entry, err := event.ParseEntry(head, bodies)
	p.check(err)
	run, err := entry.Envelopes(1)
	p.check(err)
	p.decoded = append(p.decoded, run...)
	for i, e := range run {
		p.hash(e, logged{e.LogTime(), e.Kind(), entry.Stored(i), entry.Label(i)})
	}
	p.chain, p.events = chain, append(p.events, run...)
}

func (p *pool) hash(e event.Envelope, as logged) {
	more, err := tlog.StoredHashesForRecordHash(int64(len(p.log)), e.RecordHash(), p)
	p.check(err)
	p.hashes, p.log = append(p.hashes, more...), append(p.log, as)
}

func (p *pool) check(err error) {
	if err != nil {
		p.t.Helper()
		p.t.Fatal(err)
	}
}

func (p *pool) ReadHashes(at []int64) (out []tlog.Hash, err error) {
	for _, i := range at {
		out = append(out, p.hashes[i])
	}
	return out, nil
}

func (p *pool) Tree(context.Context, int64) (tlog.HashReader, error) { return p, nil }

func (p *pool) Read(event.Offset, int) ([]event.Envelope, error) {
	panic("the proof of a wall reads no bodies")
}

func (p *pool) checkpoint() []byte {
	root, err := tlog.TreeHash(int64(len(p.log)), p)
	p.check(err)
	signed, err := proof.Checkpoint{Origin: p.key.Name(), Size: int64(len(p.log)), Root: root}.Sign(p.signer)
	p.check(err)
	return signed
}

// correctClock sets the clock back.
func (p *pool) correctClock(to event.Time) {
	from := p.now
	p.now, p.ahead = to, p.ahead+from-to
	p.commit(draft("node:n1", "", &event.ClockCorrected{From: from}))
}

func (p *pool) corrections() (all []event.Correction) {
	for _, e := range p.events {
		if e.Kind() == event.KindClockCorrected {
			all = append(all, event.Correction{Offset: e.Offset, At: e.At})
		}
	}
	return all
}

func (p *pool) write(wall event.WallID, period event.Period, earlier int64) (fstest.MapFS, error) {
	dir := fstest.MapFS{}
	return dir, proof.WriteWall(context.Background(), &proof.WallSource{Source: p, Checkpoint: p.checkpoint(), Size: int64(len(p.log)), Key: p.signer, Earlier: earlier,
		Corrections: p.corrections(), Losses: p.losses,
		Stored: func(o event.Offset) (event.Time, []byte, []byte, error) {
			return p.log[o-1].at, p.log[o-1].stored, p.log[o-1].label, nil
		}}, wall, period, func(name string, piece []byte) error {
		if dir[name] == nil {
			dir[name] = new(fstest.MapFile)
		}
		dir[name].Data = append(dir[name].Data, piece...)
		return nil
	})
}

func (p *pool) prove(wall event.WallID, period event.Period) fstest.MapFS {
	p.t.Helper()
	dir, err := p.write(wall, period, 0)
	p.check(err)
	return dir
}

func (p *pool) verify(dir fstest.MapFS) *proof.Report {
	p.t.Helper()
	r, err := proof.Verify(dir, nil, p.key)
	p.check(err)
	return r
}

// reportIn returns the report that the verifier works out from the events if the proof has an earlier format.
func (p *pool) reportIn(format string, wall event.WallID) *proof.Report {
	p.t.Helper()
	dir := p.prove(wall, event.Period{})
	statement := dir[proof.FileProof]
	old, err := proof.ParseProof(statement.Data)
	p.check(err)
	old.Format = format
	statement.Data, err = old.Encode()
	p.check(err)
	p.resign(dir)
	return p.verify(dir)
}

// rewordCover changes a file of the cover, and signs the cover again with a result.
func (p *pool) rewordCover(dir fstest.MapFS, name, old, replacement string, result verdict.Result) {
	p.t.Helper()
	if !bytes.Contains(dir[name].Data, []byte(old)) {
		p.t.Fatalf("%s lacks %q", name, old)
	}
	dir[name] = &fstest.MapFile{Data: bytes.Replace(dir[name].Data, []byte(old), []byte(replacement), 1)}
	p.resign(dir)
	signature, err := proof.SignCoverOfReport(dir, result, p.signer)
	p.check(err)
	dir[proof.FileCoverSignature] = &fstest.MapFile{Data: signature}
}

// resign signs a proof again after a change, as a pool would that lies.
func (p *pool) resign(dir fstest.MapFS) {
	sums := map[string]hash.Hash{}
	for name, f := range dir {
		sums[name] = proof.NewContextHash()
		sums[name].Write(f.Data)
	}
	signed, err := proof.SignFiles(p.checkpoint(), dir[proof.FileProof].Data, sums, p.signer)
	p.check(err)
	dir[proof.FileCheckpoint].Data = signed
}

// bank is a pool in which Research (side A) and Banking (side B) use the same category.
type bank struct{ *pool }

var (
	deals = guid[event.WallID](1)

	general, analysts                     = guid[event.CategoryID](1), guid[event.CategoryID](2)
	research, equities                    = guid[event.GroupID](1), guid[event.GroupID](2) // Equities is in Research
	banking, mergers, backOffice          = guid[event.UnitID](11), guid[event.UnitID](12), guid[event.UnitID](13)
	notes, deal, shared, townHall, vacant = guid[event.RoomID](1), guid[event.RoomID](2), guid[event.RoomID](3), guid[event.RoomID](4), guid[event.RoomID](5)
	forum                                 = guid[event.RoomID](6) // open, among the analysts

	rita, ravi, bea, ben, nora = user("rita"), user("ravi"), user("bea"), user("ben"), user("nora") // Nora is on no side
)

func members(who ...event.Principal) (all []event.Access) {
	for _, p := range who {
		all = append(all, event.Access{Principal: p, Role: event.RoleMember})
	}
	return all
}

// newBank returns the pool before its wall. Everybody has a session in their rooms.
func newBank(t testing.TB) bank {
	b := bank{newPool(t, event.NewestFormat)}
	b.found()
	return b
}

func (b bank) found() {
	b.must(olivia, &chat.CreateUnit{ID: banking, Info: event.UnitInfo{Name: "Banking"}})
	b.must(olivia, &chat.CreateUnit{ID: mergers, Info: event.UnitInfo{Name: "Mergers", Parent: banking}})
	b.must(olivia, &chat.CreateUnit{ID: backOffice, Info: event.UnitInfo{Name: "CANARY back office"}})
	for i, who := range []event.Principal{rita, ravi, bea, ben, nora} {
		b.must(olivia, &chat.CreateUser{User: who, Info: event.UserInfo{DisplayName: "CANARY name", Enabled: true, Unit: []event.UnitID{"", "", banking, mergers, backOffice}[i]}})
	}
	b.must(olivia, &chat.CreateGroup{ID: equities, Info: event.GroupInfo{Name: "Equities"}, Members: []event.Principal{ravi}})
	b.must(olivia, &chat.CreateGroup{ID: research, Info: event.GroupInfo{Name: "Research"}, Members: []event.Principal{rita, event.GroupPrincipal(equities)}})
	for i, allowed := range [][]event.Principal{{"*"}, {event.GroupPrincipal(research), nora}} {
		b.must(olivia, &chat.CreateCategory{ID: guid[event.CategoryID](i + 1), Info: event.CategoryInfo{Name: fmt.Sprint("Category ", i), Allowed: allowed, ChatHistory: true, FileUpload: true, Direct: true}})
	}
	for i, who := range [][]event.Principal{{rita, ravi, nora}, {bea, ben, nora}, {rita, bea}, {rita, bea}, {nora}} {
		id := guid[event.RoomID](i + 1)
		b.must(olivia, &chat.CreateRoom{ID: id, Info: event.RoomInfo{Name: []string{"Notes", "Deal", "Shared", "Town hall", "Vacant"}[i], Category: general}, Access: members(who...)})
		for _, p := range who {
			b.must(p, &chat.Join{Rooms: []event.RoomID{id}})
		}
	}
	b.must(olivia, &chat.CreateRoom{ID: forum, Info: event.RoomInfo{Name: "CANARY forum", Category: analysts, Privacy: event.PrivacyOpen}})
	b.must(bea, &chat.Post{Room: deal, Text: "SECRET merger"})
}

func wallOfDeals(exempt ...event.RoomID) *chat.SetWall {
	return &chat.SetWall{ID: deals, Info: event.WallInfo{Name: "Deals", A: event.GroupPrincipal(research), B: event.UnitPrincipal(banking), Exempt: exempt}}
}

// room returns a change of a room.
func (p *pool) room(id event.RoomID, change func(*event.RoomInfo), access ...event.Access) *chat.ChangeRoom {
	r, _ := p.state.Room(id)
	if change != nil {
		change(&r.Info)
	}
	return &chat.ChangeRoom{ID: id, Info: r.Info, Access: access}
}

func (p *pool) account(who event.Principal, change func(*chat.ChangeUser)) *chat.ChangeUser {
	u, _ := p.state.User(who)
	c := &chat.ChangeUser{User: who, Info: u.Info}
	change(c)
	return c
}

func (p *pool) group(id event.GroupID, add, remove []event.Principal) *chat.ChangeGroup {
	return &chat.ChangeGroup{ID: id, Info: event.GroupInfo{Name: map[event.GroupID]string{research: "Research", equities: "Equities"}[id]}, Add: add, Remove: remove}
}

func (b bank) cross(who event.Principal, room event.RoomID) {
	b.must(olivia, &chat.AskCrossing{Room: room, User: who, Until: b.now + 24*hour, Reason: "SECRET reason"})
	b.must(oscar, &chat.ApproveCrossing{Room: room, User: who})
}

func history(room event.RoomID, id uint64, author event.Principal) *chat.ImportMessages {
	return &chat.ImportMessages{Room: room, Source: "old.test", Messages: []chat.ImportedMessage{{ID: id, Author: author, PostedAt: 1e18, Text: "SECRET import"}}}
}

func list[T any](all ...T) []T { return all }
