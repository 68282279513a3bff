package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/webfront/admin/admintest"
	"parley/webfront/internal/hub"
)

// senderWithNotices returns a sender of alice for which three notices and the end wait.
func senderWithNotices(t *testing.T, w http.ResponseWriter, encode func(*hub.Notice) []byte) *sender {
	t.Helper()
	h := newHouse(t)
	h.tab(t).signIn("alice")
	c := &call{front: h.front, w: w, r: httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)}
	c.in = slices.Collect(h.State().SignIns(event.UserPrincipal("alice@" + admintest.Domain)))[0]
	if err := h.front.enter(c); err != nil {
		t.Fatal(err)
	}
	l, _ := h.front.hub.Listen(&c.in, "tab")
	t.Cleanup(l.Close)
	for range 3 {
		h.front.hub.Observe(&c.in, "tab", nil)
	}
	<-h.front.hub.Routed()
	h.front.hub.Stop()
	return c.newSender(l, []byte("first"), nil, encode)
}

// flushMarker writes a bar for each flush.
type flushMarker struct{ *httptest.ResponseRecorder }

func (w flushMarker) Flush() { w.Body.WriteByte('|') }

func TestWaitingNoticesShareAFlush(t *testing.T) {
	w := flushMarker{httptest.NewRecorder()}
	why := senderWithNotices(t, w, func(*hub.Notice) []byte { return []byte("n") }).stream()
	if got := w.Body.String(); got != "first|nnn|" || why != hub.Stopped {
		t.Errorf("the stream is %q, and ends with %q", got, why)
	}
}

func TestPanicOfAnEncoderEndsOnlyItsRequest(t *testing.T) {
	s := senderWithNotices(t, httptest.NewRecorder(), func(*hub.Notice) []byte { panic("broken encoder") })
	defer func() {
		if cause := fmt.Sprint(recover()); !strings.Contains(cause, t.Name()) {
			t.Errorf("the request ends with %s", cause)
		}
	}()
	s.stream()
}
