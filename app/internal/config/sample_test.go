package config_test

import (
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
)

// TestSample: the sample is what a node takes, but for the certificates that are not beside it.
func TestSample(t *testing.T) {
	c, err := config.Load(config.Sources{File: "../../../cmd/packaging/parley.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range config.Problems(c.Check(time.Now())) {
		if !strings.HasPrefix(p.Error(), "tls.") && !strings.HasPrefix(p.Error(), "signing_key") {
			t.Error(p)
		}
	}
}
