package transfer_test

import (
	"strings"
	"testing"

	"parley/internal/export/exportformat"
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
