package admin_test

import "testing"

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
