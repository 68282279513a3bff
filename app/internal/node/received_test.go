package node

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/internal/admin/objects"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

// Each message that a client of a person got, or that was addressed to them, is in the person's export and is kept by
// their hold. Neither has a message that the person could never read.
func TestNothingReceivedIsMissing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(suite.Size(1, 5)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			o, steps := newOffice(t, seed), suite.Size(80, 240)
			o.setHolds(0)
			o.everyWayOnce()
			for step := range steps {
				if step == steps/2 {
					o.setHolds(1)
				}
				if o.random.IntN(3) == 0 {
					o.administer()
					o.updateBooks()
				} else {
					o.act()
				}
			}
			for _, p := range o.people {
				o.goOffline(p)
			}
			o.setHolds(2)
			t.Logf("%d messages in %d rooms", len(o.memos), len(o.rooms))
			for _, p := range o.people {
				o.checkExport(p)
			}
			for _, room := range o.rooms {
				o.checkRefusals(room)
			}
			o.checkDeletion(o.people[seed%uint64(len(o.people))])
		})
	}
}

// setHolds sets the holds of a third of the people.
func (o *office) setHolds(third int) {
	for i, p := range o.people {
		if i%3 == third {
			o.must(fmt.Sprintf(`PUT /holds/%s {"user_uri":[%q],"with_rooms":true}`, p.hold, p.name))
		}
	}
}

// everyWayOnce makes the rooms, and lets a message reach somebody in each way, whatever the seed.
func (o *office) everyWayOnce() {
	ann, anton, bea, cem, dora := o.people[0], o.people[1], o.people[2], o.people[3], o.people[4]
	lobby, desk := o.createRoom("open"), o.createRoom("closed", dora)
	o.createRoom("secret", bea, cem)
	for i, clientType := range clientTypes {
		visitor, missed := o.people[i], o.write(dora, lobby, nil, "")
		c := o.connect(visitor, clientType, lobby, true)
		live := o.write(dora, lobby, nil, "")
		if !c.sent.await(live.word) {
			o.t.Fatalf("the %s has not got the new message, but %q", clientType, c.sent.take())
		}
		if o.goOffline(visitor); visitor.received[missed] == "" {
			o.t.Fatalf("the %s has not got the earlier message", clientType)
		}
	}
	quiet := o.createRoom("open")
	o.write(dora, quiet, ann, "")
	o.follow(anton, quiet, true)
	o.write(dora, quiet, nil, "")
	o.toggleTeamMember(o.teams[0], bea)
	o.toggleTeam(desk, o.teams[0])
	o.importMemo(desk)
	o.rename(bea)
	first := o.write(dora, desk, nil, "")
	o.write(bea, desk, nil, fmt.Sprintf(`,"reply_to":%d`, first.id))
	o.edit(first, nil)
	o.openDirect(cem, ann)

	eastern := o.createRoom("closed", ann, anton)
	o.toggleBarrier()
	o.toggleMember(eastern, bea)
	o.write(ann, eastern, bea, "")

	// These rooms take no part in the random changes, so there is a message for everybody that they can never read.
	for _, p := range []*employee{cem, dora} {
		o.write(p, o.createRoom("secret", p), nil, "")
	}
	o.rooms = o.rooms[:len(o.rooms)-2]
	if len(o.memos) != len(o.byWord) {
		o.t.Fatalf("the node has taken only %d of %d messages", len(o.memos), len(o.byWord))
	}
}

// checkExport exports what a person received, and verifies the export.
func (o *office) checkExport(p *employee) {
	answer := o.must("GET /case/zip?with_rooms=true&user=" + p.name + "@" + doorsDomain).text
	archive, err := zip.NewReader(strings.NewReader(answer), int64(len(answer)))
	if err != nil {
		o.t.Fatal(err)
	}
	var records, everything strings.Builder
	o.clock.verified(func(write func(string, []byte) error) error {
		for _, file := range archive.File {
			content, err := fs.ReadFile(archive, file.Name)
			if err != nil {
				return err
			}
			if everything.Write(content); strings.HasSuffix(file.Name, ".csv") {
				records.Write(content)
			}
			if err := write(file.Name, content); err != nil {
				return err
			}
		}
		return nil
	})
	for _, m := range o.memos {
		if how := p.received[m]; how != "" && !strings.Contains(records.String(), m.word) {
			o.t.Errorf("the export of %s lacks %s, %s", p.name, m.word, how)
		}
		if !m.couldRead[p] && strings.Contains(everything.String(), m.word) {
			o.t.Errorf("the export of %s has %s, which they could never read", p.name, m.word)
		}
	}
}

func (o *office) remove(room *officeRoom, ids []uint64) reply {
	list := strings.Join(strings.Fields(fmt.Sprint(ids)), ",")
	return o.try(fmt.Sprintf(`POST /rooms/%s/messages/remove {"ids":%s,"remove":true}`, room.id, list))
}

var keptBy = regexp.MustCompile(`message (\d+) is kept by (\\"[^}]*)`)

// checkRefusals tries to remove the messages of a room that anybody received, and compares the holds that the refusal
// names for each.
func (o *office) checkRefusals(room *officeRoom) {
	memos := slices.DeleteFunc(slices.Clone(o.memos), func(m *memo) bool {
		return m.room != room || !slices.ContainsFunc(o.people, func(p *employee) bool { return p.received[m] != "" })
	})
	for part := range slices.Chunk(memos, 40) { // a refusal lists 100 versions
		var ids []uint64
		for _, m := range part {
			ids = append(ids, m.original.id)
		}
		answer, holds := o.remove(room, ids), map[string]string{}
		if answer.status != http.StatusConflict {
			o.t.Fatalf("the removal of %v is not refused: %d %s", ids, answer.status, answer.text)
		}
		for _, row := range keptBy.FindAllStringSubmatch(answer.text, -1) {
			holds[row[1]] = row[2]
		}
		for _, m := range part {
			for _, p := range o.people {
				kept := strings.Contains(holds[strconv.FormatUint(m.id, 10)], p.hold)
				if how := p.received[m]; how != "" && !kept {
					o.t.Errorf("the hold of %s does not keep %s, %s", p.name, m.word, how)
				}
				if kept && !m.couldRead[p] {
					o.t.Errorf("the hold of %s keeps %s, which they could never read", p.name, m.word)
				}
			}
		}
	}
}

// checkDeletion releases the holds of the others, removes a message, and lets all messages expire.
func (o *office) checkDeletion(custodian *employee) {
	for _, p := range o.people {
		if p != custodian {
			o.must("DELETE /holds/" + p.hold + "?reason=settled")
		}
	}
	unread := slices.DeleteFunc(slices.Clone(o.memos), func(m *memo) bool { return m.original.couldRead[custodian] })
	if answer := o.remove(unread[0].room, []uint64{unread[0].id}); !answer.ok() || o.stores(unread[0]) {
		o.t.Errorf("%s is not removed: %s", unread[0].word, answer.text)
	}
	o.expire("Office")
	o.must("POST /categories/Office/purge {}")
	for _, m := range unread {
		if !m.room.direct && o.stores(m) { // direct conversations may be in another category
			o.t.Errorf("%s is not purged, although %s could never read it", m.word, custodian.name)
		}
	}
	head := o.head()
	until(o.t, "the erasure", func() bool { return o.node.log.Erased() >= head })
	o.checkExport(custodian)
}

// stores reports whether an administrator finds a message in its room.
func (o *office) stores(m *memo) bool {
	return strings.Contains(o.must("GET /rooms/"+string(m.room.id)+"/messages").text, m.word)
}

// expire lets the messages of a category expire. The clock goes in steps that are no leaps.
func (o *office) expire(category string) {
	o.must("PATCH /categories/" + category + ` {"retention_days":1}`)
	for range 2 {
		o.clock.off.Add(int64(oneDay))
		o.must(fmt.Sprintf(`POST /groups {"name":"day%d"}`, o.next()))
	}
}

// Nobody asks for a purge here: the leader looks up what a new custodian received, and what came since the last day.
func TestLeaderResolvesHolds(t *testing.T) {
	t.Parallel()
	o := newOffice(t, 0)
	ann, bea, dora := o.people[0], o.people[2], o.people[4]
	desk, other := o.createRoom("closed", ann, dora), o.createRoom("closed", bea, dora)
	o.must(`PUT /holds/team {"user_uri":["group:sales"],"with_rooms":true}`)
	before := o.write(dora, desk, nil, "")
	o.toggleTeamMember(o.teams[0], ann)
	joined := o.head()
	until(t, "the hold knows the past of its new custodian", func() bool {
		var hold objects.Hold
		o.decode(o.must("GET /holds/team"), &hold)
		return !hold.Unresolved
	})
	resolutions := auditlog.From(t, o.clock.n.log, joined).Where(func(e event.Envelope) bool {
		return e.Kind() == event.KindHoldResolved
	})
	if len(resolutions.Now()) == 0 {
		t.Error("the hold is resolved without an event")
	}

	since, unrelated := o.write(dora, desk, nil, ""), o.write(dora, other, nil, "")
	o.expire("Office")
	until(t, "the purge of a message that no custodian got", func() bool { return !o.stores(unrelated) })
	o.must("POST /categories/Office/purge {}") // the leader may not have come to the other room yet
	if !o.stores(before) || !o.stores(since) {
		t.Error("a message that the custodian received is purged")
	}
}
