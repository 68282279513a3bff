package admin_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

func TestPreviewsAndImportsKnowWalls(t *testing.T) {
	f := newFixture(t)
	f.town()
	banking := want[objects.Group](f, 201, "POST", "/groups", `{"name":"Banking","members":{"add":["alice"]}}`)
	research := want[objects.Group](f, 201, "POST", "/groups", `{"name":"Research","members":{"add":["bob"]}}`)
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Deal","category":"General","members":{"add":["alice","carol"]}}`)
	f.pool.Must(t, chat.Origin{By: "admin:root", Trusted: true},
		&chat.SetWall{Info: event.WallInfo{Name: "deals", A: event.GroupPrincipal(banking.ID), B: event.GroupPrincipal(research.ID)}})

	addCarol := `{"members":{"add":["carol"]}}`
	losing := want[adminapi.WhatIf](f, 200, "PATCH", "/groups/Research?what_if=true", addCarol).Losing
	if losing == nil || len(losing.Users) != 1 || !slices.Equal(losing.Users[0].Rooms, []string{"Deal"}) {
		t.Errorf("the preview says %+v", losing)
	}
	for _, query := range []string{"?what_if=true", ""} {
		got := want[adminapi.DirectoryImported](f, 200, "POST", "/directory/import"+query,
			`{"rows":[{"line":2,"kind":"group","name":"Research","members":["alice@contoso.test"]}]}`).Walls
		if got == nil || !slices.Equal(*got,
			[]string{`barrier "deals": alice@contoso.test is on both sides, and has only exempt rooms`,
				`barrier "deals": alice@contoso.test moves from "Banking" to both sides, and loses 1 room`,
				`barrier "deals": bob@contoso.test moves from "Research" to no side, and is no longer hindered`}) {
			t.Errorf("the import%s reports %q", query, got)
		}
	}
}

func TestPreviewNamesWhoCanNoLongerPostOrManage(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[objects.Room](f, 201, "POST", "/rooms",
		`{"name":"Deal","category":"General","members":{"add":["alice","bob"]},"managers":{"add":["carol"]}}`)
	for change, expected := range map[string]string{
		`{"type":"auditorium","presenters":{"add":["alice"]}}`: "bob@contoso.test post [Deal]",
		`{"managers":{"set":["bob"]}}`:                         "carol@contoso.test manage [Deal]",
		`{"members":{"remove":["bob"]}}`:                       "",
	} {
		losing := want[adminapi.WhatIf](f, 200, "PATCH", "/rooms/Deal?what_if=true", change).Losing
		if losing == nil {
			t.Fatalf("%s takes nothing from anybody", change)
		}
		got := ""
		for _, r := range losing.Restricted {
			got += fmt.Sprintf("%s %s %v", r.User.Address(), r.Right, r.Rooms)
		}
		f.same(change, got, expected)
	}
}
