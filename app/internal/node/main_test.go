package node

import (
	"os"
	"testing"

	"parley/app/internal/backup"
	"parley/internal/testutil/binaries"
)

//suite:slow it starts whole nodes
//suite:cost race=220 long=250

func TestMain(m *testing.M) {
	backup.ScryptWorkFactor = 10
	os.Exit(binaries.Run(m))
}
