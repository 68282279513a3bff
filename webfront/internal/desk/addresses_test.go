package desk

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// Commands that arrive together share a log entry and its time. If an address changes its owner in that entry, the
// lists of a room and its insider list name the person who got the role, and not the other owner of the address.
func TestAddressChangesOwnerWithinAnEntry(t *testing.T) {
	const (
		bob, robert = "sip:bob@d.test", "sip:robert@d.test"
		room        = "00000000-0000-4000-8000-000000000001"
		category    = "00000000-0000-4000-8000-000000000002"
	)
	var commands byte
	command := func(in event.RoomID, e event.Event) event.Draft {
		commands++
		return event.Draft{Meta: event.Meta{By: "admin:root", Room: in, Command: event.CommandID{commands}}, Event: e}
	}
	oldBob := event.UserInfo{DisplayName: "Old Bob", Enabled: true}
	info := event.RoomInfo{Name: "Deal", Category: category, Type: event.RoomNormal, Privacy: event.PrivacyClosed}
	everybody := event.CategoryInfo{Name: "General", Allowed: []event.Principal{event.Everyone}}
	start := []event.Draft{
		command("", &event.PoolFormed{Domain: "d.test"}),
		command("", &event.CategoryCreated{Category: category, Info: everybody}),
		command("", &event.UserCreated{User: bob, Info: oldBob}),
		command(room, &event.RoomCreated{Info: info}),
	}
	member := []event.Access{{Principal: bob, Role: event.RoleMember}}
	grant := command(room, &event.RoomChanged{Info: info, Access: member})
	rename := command("", &event.UserRenamed{User: bob, To: robert, Info: oldBob})
	create := command("", &event.UserCreated{User: bob, Info: event.UserInfo{DisplayName: "New Bob", Enabled: true}})

	for name, c := range map[string]struct {
		entry []event.Draft
		want  string
	}{
		"role first":    {[]event.Draft{grant, rename, create}, robert + " Old Bob"},
		"address first": {[]event.Draft{rename, create, grant}, bob + " New Bob"},
	} {
		t.Run(name, func(t *testing.T) {
			log := projectionstest.NewLog(t)
			log.Add(start...)
			d := &Desk{State: chat.NewStateToRead(), Log: log}
			if err := logreplay.Advance(t.Context(), log, d.State, log.Add(c.entry...), nil); err != nil {
				t.Fatal(err)
			}
			moment, err := d.Moment(t.Context(), room, 0)
			if err != nil {
				t.Fatal(err)
			}
			insiders, err := d.admitted(t.Context(), room, event.Period{})
			if err != nil {
				t.Fatal(err)
			}
			var listed, admitted []string
			for _, x := range moment.Lists {
				listed = append(listed, fmt.Sprintf("%s %s", string(x.Principal), x.Name))
			}
			for _, x := range insiders {
				admitted = append(admitted, fmt.Sprintf("%s %s", string(x.By), x.Name))
			}
			if !slices.Equal(listed, []string{c.want}) {
				t.Errorf("the members are %q, want %s", listed, c.want)
			}
			if !slices.Equal(admitted, []string{c.want}) {
				t.Errorf("the insiders are %q, want %s", admitted, c.want)
			}
		})
	}
}
