package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/config"
)

func TestEveryMistypedKeyGetsASuggestion(t *testing.T) {
	file := filepath.Join(t.TempDir(), "parley.yaml")
	documents := map[string]string{"organization: x": "organisation", "kerberos_keytab: x": "sip.kerberos_keytab"}
	for _, e := range config.Reference() {
		parts := strings.Split(e.Key, ".")
		text := "{q" + parts[len(parts)-1] + ": x}"
		for i := len(parts) - 2; i >= 0; i-- {
			name, isList := strings.CutSuffix(parts[i], "[]")
			if isList {
				text = "[" + text + "]"
			}
			text = "{" + name + ": " + text + "}"
		}
		documents[text] = e.Key
	}
	for text, key := range documents {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := config.Load(config.Sources{File: file})
		if err == nil || !strings.Contains(err.Error(), "did you mean "+key+"?") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
