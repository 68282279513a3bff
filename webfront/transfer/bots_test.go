package transfer_test

import (
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/webfront/transfer/exporter"
)

func TestBotsSurviveImportAndExport(t *testing.T) {
	f, scripted := newFirm(t), by("build", 1)
	scripted.Bot = true
	f.must(&exportformat.User{User: address("build"), Enabled: true, Bot: true}, scripted, by("build", 2))
	f.overwrite("slack", &exportformat.User{User: address("build"), Enabled: true})
	exported := strings.Join(export(t, f.Pool, exporter.Selection{}), "\n")
	if strings.Count(exported, `"bot":true`) != 2 {
		t.Errorf("want the account and one message marked:\n%s", exported)
	}
}

func TestReactionsOfBotsSurviveImportAndExport(t *testing.T) {
	f, m := newFirm(t), by("ann", 1)
	m.Reactions = []event.Reaction{{Emoji: "👍", By: []event.Principal{address("ann"), address("bob")},
		Bots: []event.Principal{address("bob")}}}
	f.must(m)
	other := newFirm(t)
	other.load(file(exportAll(t, f.Pool)))
	exported := strings.Join(exportAll(t, other.Pool), "\n")
	if !strings.Contains(exported, `"bots":["`+string(address("bob"))+`"]`) {
		t.Errorf("want only bob's reaction marked:\n%s", exported)
	}
	m.Reactions[0].Bots[0] = address("cy")
	if _, err := newFirm(t).bring(m); err == nil {
		t.Error("the label of somebody who has not reacted is imported")
	}
}
