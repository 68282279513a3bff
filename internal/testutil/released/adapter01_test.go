//go:build adapters01

package released_test

import (
	"testing"

	lines "parley/internal/testutil/released/testdata/lines01"
)

func TestAdapterOf01(t *testing.T) { runAdapter(t, lines.Kind) }
