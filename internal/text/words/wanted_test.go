package words

import (
	"slices"
	"testing"
)

func TestWantedTerms(t *testing.T) {
	got := WantedTerms(`(falcon OR "side letter" OR wire NEAR/5 falcon) NOT (lunch NOT bribe)`)
	if want := []string{"falcon", "side letter", "wire", "bribe"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
