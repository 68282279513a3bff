package desk

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/projectionstest"
)

// sipRoom is a log with one room, in which Bob posts from a browser.
type sipRoom struct{ *projectionstest.Log }

func userNamed(name string) event.Principal { return event.UserPrincipal(name + "@d.test") }

func newSIPRoom(t *testing.T, format string, direct uint64) sipRoom {
	const general = "00000000-0000-4000-8000-000000000003"
	r := sipRoom{projectionstest.NewLog(t)}
	r.add("root", &event.PoolFormed{Domain: "d.test", Format: format})
	r.add("root", &event.CategoryCreated{Category: general})
	r.add("root", &event.RoomCreated{Info: event.RoomInfo{Name: "Lobby", Category: general, Direct: direct}})
	r.add("root", &event.UserCreated{User: userNamed("awake")})
	return r
}

func (r sipRoom) add(by string, e event.Event) {
	r.Add(event.Draft{Meta: event.Meta{By: userNamed(by), Room: lobby, Node: "n1"}, Event: e})
}

func (r sipRoom) expectReaders(t *testing.T, want ...string) {
	t.Helper()
	d := deskOf(t, r.Log)
	room, _ := d.State.Room(lobby)
	readers, err := d.Readers(t.Context(), room, Subject{})
	var got []string
	for _, reader := range readers {
		got = append(got, fmt.Sprint(reader.By.Address(), " ", reader.Way, " perhaps=", reader.Perhaps))
	}
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the readers are %q, %v\nwant %q", got, err, want)
	}
}

func TestSIPReadersAreCertainOnlyWithAReceipt(t *testing.T) {
	r := newSIPRoom(t, event.Format06, 0)
	r.add("asleep", &event.Joined{Endpoint: "phone"})
	r.add("awake", &event.Joined{Endpoint: "phone"})
	r.add("browser", &event.Joined{Endpoint: "web-1"})
	r.add("bob", &event.Posted{MessageID: 1, Text: "Buy 500"})
	r.add("outside", &event.HistoryRead{Endpoint: "phone", First: 1, Last: 1})
	asleep := []event.Principal{userNamed("asleep")}
	r.add("n1", &event.Received{Receipt: received.Shown(1), Present: true, Except: asleep})
	r.add("asleep", &event.Parted{Endpoint: "phone", Reason: event.PartKicked})
	r.add("awake", &event.Parted{Endpoint: "phone", Reason: event.PartClosed})
	r.Pass(time.Hour)
	r.add("asleep", &event.HistoryRead{Endpoint: "phone", First: 1, Last: 1})
	r.add("n1", &event.Received{Receipt: received.Shown(1), Users: asleep})
	r.expectReaders(t, "asleep@d.test history perhaps=false", "asleep@d.test live perhaps=true",
		"awake@d.test live perhaps=false", "browser@d.test live perhaps=false", "outside@d.test history perhaps=true")
}

func TestTimeAloneProvesNoDelivery(t *testing.T) {
	r := newSIPRoom(t, event.Format06, 0)
	r.add("asleep", &event.Joined{Endpoint: "phone"})
	r.add("bob", &event.Posted{MessageID: 1, Text: "just before the power fails"})
	r.Pass(time.Hour)
	r.add("bob", &event.Posted{MessageID: 2, Text: "reaches a device on another node"})
	elsewhere := &event.Received{Receipt: received.Shown(2), Users: []event.Principal{userNamed("asleep")}}
	r.Add(event.Draft{Meta: event.Meta{By: "node:n2", Room: lobby, Node: "n2"}, Event: elsewhere})
	r.add("n1", &event.NodeStarted{Incarnation: 1})
	r.expectReaders(t, "asleep@d.test live perhaps=true")
}

func TestDeliveriesOfFormat05AreReceipts(t *testing.T) {
	r := newSIPRoom(t, event.Format05, 3)
	r.add("bob", &event.Posted{MessageID: 1, Text: "Buy 500"})
	r.add("asleep", &event.HistoryRead{Endpoint: "phone", First: 1, Last: 1})
	r.add("awake", &event.HistoryRead{Endpoint: "phone", First: 1, Last: 1})
	r.add("awake", &event.Delivered{Endpoint: "phone", ForRoom: lobby, UpTo: 1})
	r.expectReaders(t, "asleep@d.test history perhaps=true", "awake@d.test history perhaps=false")
}

func TestReceiptForAReplacementProvesNoOriginal(t *testing.T) {
	r := newSIPRoom(t, event.Format06, 0)
	r.add("asleep", &event.Joined{Endpoint: "phone"})
	r.add("bob", &event.Posted{MessageID: 1, Text: "the secret"})
	secret := event.MessageRef{MessageID: 1, Offset: r.Appended()}
	r.add("root", &event.MessagesRemoved{Messages: []event.MessageRef{secret}, Replaced: true, Text: "Replaced"})
	r.add("n1", &event.Received{Receipt: received.Shown(1), Users: []event.Principal{userNamed("asleep")}})
	r.expectReaders(t, "asleep@d.test live perhaps=true")
}
