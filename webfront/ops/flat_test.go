package ops

import (
	"errors"
	"testing"
)

func TestJoinedErrorsStayApartInOneLine(t *testing.T) {
	if got := flat(errors.Join(errors.New("no sync"), errors.New("no server"))); got != "no sync; no server" {
		t.Errorf("got %q", got)
	}
}
