package admin_test

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestSettingsThatAreOnlyStoredGetAWarning(t *testing.T) {
	f := newFixture(t)
	const stored = "stored but not applied"
	f.expectWarning(stored, "stylesheet", "PATCH", "/compliance/global", `{"custom_configuration":"<xsl/>"}`)
	f.expectWarning(stored, "", "PATCH", "/compliance/global", `{"custom_configuration":""}`)
	f.expectWarning("archives nothing", "XML", "PATCH", "/compliance/global", `{"adapter_type":"Akonix"}`)
	f.expectWarning(stored, "site:paris", "POST", "/policies?what_if=true", `{"identity":"site:Paris"}`)
	f.expectWarning(stored, "pool:other.test", "POST", "/policies", `{"identity":"pool:other.test"}`)
	f.expectWarning(stored, "", "POST", "/policies", `{"identity":"user:traders"}`)
	want[any](f, 200, "PATCH", "/pool", `{"site":"Paris"}`)
	f.expectWarning(stored, "", "POST", "/policies", `{"identity":"site:Paris"}`)
}

// Scripts for release 0.4 remove the category of parley init, which had no room then.
func TestFirstCategoryIsRemovedWithItsUnusedRoom(t *testing.T) {
	f := newFixture(t)
	create := func() event.RoomID {
		want[any](f, 201, "POST", "/categories", `{"name":"General","chat_history":true}`)
		return want[struct{ ID event.RoomID }](f, 201, "POST", "/rooms", `{"name":"general","category":"General"}`).ID
	}
	create()
	before := f.head()
	f.expectWarning("empty room", "general", "DELETE", "/categories/General?what_if=true", "")
	if f.head() != before {
		t.Error("the preview has changed the pool")
	}
	f.expectWarning("empty room", "general", "DELETE", "/categories/General", "")

	old := chat.ImportedMessage{ID: 1, Author: "sip:alice@contoso.test", PostedAt: 1, Text: "hello"}
	boss := chat.Origin{By: "admin:boss"}.AsPool()
	f.pool.Must(t, boss, &chat.ImportMessages{Room: create(), Messages: []chat.ImportedMessage{old}})
	f.refused(409, chat.CodeConflict, "DELETE", "/categories/General", "")
}
