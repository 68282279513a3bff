package evidence

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/objects"
	"parley/internal/testutil/suite"
)

// Each message that a client of a person got, or that was addressed to them, is in the person's export and is kept by
// their hold. Neither has a message that the person could never read.
func TestNothingReceivedIsMissing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(suite.Size(1, 5)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m, steps := newRecipientModel(t, seed), suite.Size(80, 240)
			m.setHolds(0)
			m.deliverInEveryWay()
			for step := range steps {
				if step == steps/2 {
					m.setHolds(1)
				}
				if m.random.IntN(3) == 0 {
					m.changeRights()
				} else {
					m.act()
				}
			}
			for _, p := range m.people {
				m.goOffline(p)
			}
			m.setHolds(2)
			t.Logf("%d messages in %d rooms", len(m.messages), len(m.rooms))
			for _, p := range m.people {
				m.checkExport(p)
			}
			for _, room := range m.rooms {
				m.checkRefusals(room)
			}
			m.checkDeletion(m.people[seed%uint64(len(m.people))])
		})
	}
}

// setHolds sets the holds of a third of the people.
func (m *recipientModel) setHolds(third int) {
	for i, p := range m.people {
		if i%3 == third {
			m.admin.Must(`PUT /holds/%s {"user_uri":[%q]}`, p.hold, p.name)
		}
	}
}

// deliverInEveryWay makes the rooms, and lets a message reach somebody in each way, whatever the seed.
func (m *recipientModel) deliverInEveryWay() {
	ann, anton, bea, cem, dora := m.people[0], m.people[1], m.people[2], m.people[3], m.people[4]
	lobby, closed := m.createRoom("open"), m.createRoom("closed", dora)
	m.createRoom("secret", bea, cem)
	for i, clientType := range clientTypes {
		reader, missed := m.people[i], m.post(dora, lobby, nil)
		inbox := m.connect(reader, clientType, lobby, true)
		live := m.post(dora, lobby, nil)
		if !inbox.Await(live.word) {
			m.t.Fatalf("the %s has not got the new message, but %q", clientType, inbox.Text())
		}
		m.goOffline(reader)
		if reader.received[missed] == "" {
			m.t.Fatalf("the %s has not got the earlier message", clientType)
		}
	}
	quiet := m.createRoom("open")
	m.post(dora, quiet, ann)
	m.follow(anton, quiet, true)
	m.post(dora, quiet, nil)
	m.toggleGroupMember(m.groups[0], bea)
	m.toggleGroup(closed, m.groups[0])
	m.importMessage(closed)
	m.rename(bea)
	first := m.post(dora, closed, nil)
	m.replyTo(first, bea)
	m.edit(first, nil)
	m.openDirect(cem, ann)

	eastern := m.createRoom("closed", ann, anton)
	m.toggleBarrier()
	m.toggleMember(eastern, bea)
	m.post(ann, eastern, bea)

	// These rooms take no part in the random changes, so there is a message for everybody that they can never read.
	for _, p := range []*person{cem, dora} {
		m.post(p, m.createRoom("secret", p), nil)
	}
	m.rooms = m.rooms[:len(m.rooms)-2]
	if len(m.messages) != len(m.byWord) {
		m.t.Fatalf("the pool has taken only %d of %d messages", len(m.messages), len(m.byWord))
	}
}

// checkExport exports what a person received, and verifies the export.
func (m *recipientModel) checkExport(p *person) {
	zipped := m.admin.Must("GET /case/zip?with_rooms=true&user=%s@%s", p.name, pooltest.Domain).Text
	file := filepath.Join(m.t.TempDir(), "export.zip")
	must(m.t, os.WriteFile(file, []byte(zipped), 0o600))
	if result := m.pool.Verify(file); !result.OK() {
		m.t.Fatalf("the export of %s is not proven: %v", p.name, result)
	}
	records, everything := pooltest.ZipContents(m.t, zipped, ".csv"), pooltest.ZipContents(m.t, zipped, "")
	for _, msg := range m.messages {
		if how := p.received[msg]; how != "" && !strings.Contains(records, msg.word) {
			m.t.Errorf("the export of %s lacks %s, %s", p.name, msg.word, how)
		}
		if !msg.couldRead[p] && strings.Contains(everything, msg.word) {
			m.t.Errorf("the export of %s has %s, which they could never read", p.name, msg.word)
		}
	}
}

func (m *recipientModel) remove(room *chatRoom, ids ...uint64) pooltest.Reply {
	list := strings.ReplaceAll(fmt.Sprint(ids), " ", ",")
	return m.admin.Do(`POST /rooms/%s/messages/remove {"ids":%s,"remove":true}`, room.id, list)
}

var keptBy = regexp.MustCompile(`message (\d+) is kept by (\\"[^}]*)`)

// checkRefusals tries to remove the messages of a room that anybody received, and compares the holds that the refusal
// names for each.
func (m *recipientModel) checkRefusals(room *chatRoom) {
	received := slices.DeleteFunc(slices.Clone(m.messages), func(msg *message) bool {
		return msg.room != room || !slices.ContainsFunc(m.people, func(p *person) bool { return p.received[msg] != "" })
	})
	for part := range slices.Chunk(received, 40) { // a refusal lists 100 versions
		var ids []uint64
		for _, msg := range part {
			ids = append(ids, msg.original.id)
		}
		reply := m.remove(room, ids...)
		if reply.Status != http.StatusConflict {
			m.t.Fatalf("the removal of %v is not refused: %v", ids, reply)
		}
		holdsByID := map[string]string{}
		for _, row := range keptBy.FindAllStringSubmatch(reply.Text, -1) {
			holdsByID[row[1]] = row[2]
		}
		for _, msg := range part {
			m.checkHolds(msg, holdsByID[strconv.FormatUint(msg.id, 10)])
		}
	}
}

// checkHolds compares the holds that keep a message with its recipients.
func (m *recipientModel) checkHolds(msg *message, holds string) {
	for _, p := range m.people {
		isKept := strings.Contains(holds, p.hold)
		if how := p.received[msg]; how != "" && !isKept {
			m.t.Errorf("the hold of %s does not keep %s, %s", p.name, msg.word, how)
		}
		if isKept && !msg.couldRead[p] {
			m.t.Errorf("the hold of %s keeps %s, which they could never read", p.name, msg.word)
		}
	}
}

// checkDeletion releases the holds of the others, removes a message, and lets all messages expire.
func (m *recipientModel) checkDeletion(custodian *person) {
	for _, p := range m.people {
		if p != custodian {
			m.admin.Must("DELETE /holds/%s?reason=settled", p.hold)
		}
	}
	unread := slices.DeleteFunc(slices.Clone(m.messages), func(msg *message) bool {
		return msg.original.couldRead[custodian]
	})
	if reply := m.remove(unread[0].room, unread[0].id); !reply.OK() || m.isStored(unread[0]) {
		m.t.Errorf("%s is not removed: %v", unread[0].word, reply)
	}
	m.expireMessages()
	m.admin.Must("POST /categories/Work/purge {}")
	for _, msg := range unread {
		if !msg.room.direct && m.isStored(msg) { // direct conversations may be in another category
			m.t.Errorf("%s is not purged, although %s could never read it", msg.word, custodian.name)
		}
	}
	m.pool.AwaitErasure()
	m.checkExport(custodian)
}

// isStored reports whether an administrator finds a message in its room.
func (m *recipientModel) isStored(msg *message) bool {
	return strings.Contains(m.admin.Must("GET /rooms/%s/messages", msg.room.id).Text, msg.word)
}

func (m *recipientModel) expireMessages() {
	m.admin.Must(`PATCH /categories/Work {"retention_days":1}`)
	m.pool.PassDays(2)
}

// Nobody asks for a purge here: the leader looks up what a new custodian received, and what came since the last day.
func TestLeaderResolvesHolds(t *testing.T) {
	t.Parallel()
	m := newRecipientModel(t, 0)
	ann, bea, dora := m.people[0], m.people[2], m.people[4]
	shared, other := m.createRoom("closed", ann, dora), m.createRoom("closed", bea, dora)
	m.admin.Must(`PUT /holds/team {"user_uri":["group:sales"],"with_rooms":true}`)
	before := m.post(dora, shared, nil)
	m.admin.Must(`PATCH /groups/sales {"members":{"add":["ann"]}}`)
	changes := m.pool.Events(1, "kind=group_changed")
	joined := changes[len(changes)-1].Offset
	pooltest.Until(t, "the hold to know the past of its new custodian", func() bool {
		return !pooltest.Decode[objects.Hold](t, m.admin.Do("GET /holds/team")).Unresolved
	})
	if len(m.pool.Events(joined, "kind=hold_resolved")) == 0 {
		t.Error("the hold is resolved without an event")
	}

	since, unrelated := m.post(dora, shared, nil), m.post(dora, other, nil)
	m.expireMessages()
	pooltest.Until(t, "the purge of a message that no custodian got", func() bool { return !m.isStored(unrelated) })
	m.admin.Must("POST /categories/Work/purge {}") // the leader may not have come to the other room yet
	if !m.isStored(before) || !m.isStored(since) {
		t.Error("a message that the custodian received is purged")
	}
}
