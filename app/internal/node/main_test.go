package node

import (
	"testing"

	"parley/app/internal/backup"
)

func TestMain(m *testing.M) {
	backup.ScryptWorkFactor = 10
	m.Run()
}
