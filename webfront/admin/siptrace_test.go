package admin_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/front/siptrace"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// tracing returns a fixture whose node n1 traces with a function.
func tracing(t *testing.T, source func(siptrace.NodeRequest, func(siptrace.Record) error) error) *fixture {
	return newFixture(t, func(o *core.Options) {
		o.Trace = func(_ context.Context, r siptrace.NodeRequest, emit func(siptrace.Record) error) error {
			return source(r, emit)
		}
	})
}

func TestTraceIsRecordedFirst(t *testing.T) {
	var keys [][]byte
	var f *fixture
	f = tracing(t, func(r siptrace.NodeRequest, emit func(siptrace.Record) error) error {
		want := event.TraceStarted{User: "sip:ann@contoso.test", Seconds: 1}
		if got, ok := f.last().Event.(*event.TraceStarted); !ok || *got != want || r.User != string(want.User) {
			t.Errorf("%+v is traced after %+v", r.Request, f.last().Event)
		}
		keys = append(keys, r.Key)
		return emit(siptrace.Record{Node: "n1", Kind: siptrace.Ended})
	})
	header := append(as(f.issue("otto", "operator")), "Idempotency-Key", "again")
	for range 2 {
		w := f.do("POST", "/sip/trace", `{"user":"Ann@contoso.test","seconds":1}`, header...)
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"kind":"ended"`) {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
	}
	if f.kinds("trace_started") != 2 || len(keys) != 2 || bytes.Equal(keys[0], keys[1]) {
		t.Errorf("two traces have %d records, and the keys %x", f.kinds("trace_started"), keys)
	}

	f.pool.BeforeSubmit = func(chat.Request) error { return chat.Refuse(chat.CodeUnavailable, "no leader") }
	f.refused(503, chat.CodeUnavailable, "POST", "/sip/trace", `{"user":"ann"}`)
	for _, body := range []string{`{}`, `{"user":"ann","address":"::1"}`, `{"address":"pc7"}`, `{"user":"a b"}`,
		`{"user":"ann","seconds":3601}`, `{"user":"ann","seconds":-1}`} {
		f.refused(400, chat.CodeInvalid, "POST", "/sip/trace", body)
	}
	if len(keys) != 2 {
		t.Error("a trace has run without a record")
	}
}

func TestTraceNamesAndRetriesALostNode(t *testing.T) {
	var calls atomic.Int32
	f := tracing(t, func(_ siptrace.NodeRequest, emit func(siptrace.Record) error) error {
		if calls.Add(1) == 1 {
			return errors.New("dial zanzibar.test: refused")
		}
		return emit(siptrace.Record{Node: "n1", Kind: siptrace.Sent, Text: strings.Repeat("x", siptrace.MaxBytes)})
	})
	body := f.do("POST", "/sip/trace", `{"address":"::ffff:192.0.2.7"}`).Body.String()
	if !strings.Contains(body, `"node":"n1","kind":"untraced"`) || !strings.Contains(body, `"kind":"full"`) ||
		strings.Contains(body, "zanzibar") || strings.Contains(body, "xxx") {
		t.Errorf("%.2000s", body)
	}
	if got := f.last().Event.(*event.TraceStarted); got.Address != "192.0.2.7" || got.Seconds != 600 {
		t.Errorf("%+v", got)
	}
}

func TestTraceEndsWithTheRight(t *testing.T) {
	var f *fixture
	f = tracing(t, func(_ siptrace.NodeRequest, emit func(siptrace.Record) error) error {
		issued := want[[]adminapi.Token](f, 200, "GET", "/admin-tokens?admin=otto", "")
		f.do("DELETE", "/admin-tokens/"+string(issued[0].Token), "")
		return emit(siptrace.Record{Node: "n1", Kind: siptrace.Sent, Text: "too late"})
	})
	body := f.do("POST", "/sip/trace", `{"user":"ann"}`, as(f.issue("otto", "operator"))...).Body.String()
	if strings.Contains(body, "too late") || !strings.Contains(body, "revoked") {
		t.Error(body)
	}
}

func TestTraceWarnsOfAnAddressWithoutAccount(t *testing.T) {
	f := tracing(t, func(_ siptrace.NodeRequest, emit func(siptrace.Record) error) error {
		return emit(siptrace.Record{Node: "n1", Kind: siptrace.Ended})
	})
	if w := f.do("POST", "/users", `{"user":"zora@contoso.test"}`); w.Code >= 300 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	warns := map[string]bool{`{"user":"zorra"}`: true, `{"user":"Zora"}`: false, `{"address":"::1"}`: false}
	for request, want := range warns {
		body := f.do("POST", "/sip/trace", request).Body.String()
		if strings.Contains(body, `"kind":"warning"`) != want || !strings.Contains(body, `"kind":"ended"`) ||
			strings.Contains(body, "zor") {
			t.Errorf("%s: %s", request, body)
		}
	}
}
