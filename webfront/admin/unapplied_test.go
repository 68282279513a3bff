package admin_test

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestSettingsWithoutEffectAreRefused(t *testing.T) {
	f := newFixture(t)
	f.refused(400, chat.CodeInvalid, "PATCH", "/compliance/global", `{"custom_configuration":"<xsl/>"}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/compliance/global", `{"adapter_type":"Akonix"}`)
	f.refused(400, chat.CodeInvalid, "PATCH", "/compliance/global", `{"adapter_type":"lyncxml"}`)
	for _, path := range []string{"/policies", "/policies?what_if=true", "/configurations", "/compliance"} {
		f.refused(400, chat.CodeInvalid, "POST", path, `{"identity":"site:Paris"}`)
		f.refused(400, chat.CodeInvalid, "POST", path, `{"identity":"pool:other.test"}`)
	}
	want[any](f, 200, "PATCH", "/pool", `{"site":"Paris"}`)
	want[any](f, 201, "POST", "/policies", `{"identity":"site:Paris"}`)
}

func TestImportedSettingsWithoutEffectAreNoObstacle(t *testing.T) {
	f := newFixture(t)
	info := event.ComplianceInfo{AdapterType: "Akonix", CustomConfiguration: "<xsl/>", RunInterval: 15 * 60e9}
	importer := chat.Origin{By: "admin:other", Trusted: true}
	for _, scope := range []event.Scope{"pool:contoso.test", "site:paris"} {
		f.pool.Must(t, importer, &chat.SetCompliance{Scope: scope, Info: info, Create: true})
	}
	want[any](f, 200, "PATCH", "/compliance/pool:contoso.test", `{"add_user_details":true}`)
	want[any](f, 200, "DELETE", "/compliance/site:paris", "")
}
