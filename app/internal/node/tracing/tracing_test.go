package tracing

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	collected "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	spans "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"parley/app/internal/config"
	"parley/log/event"
	"parley/projections/chat"
)

// A collector gets the spans of a command from three nodes, and they fit together.
func TestTrace(t *testing.T) {
	got := map[string]*spans.Span{}
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var all collected.ExportTraceServiceRequest
		b, err := io.ReadAll(r.Body)
		if err != nil || r.URL.Path != "/v1/traces" || proto.Unmarshal(b, &all) != nil {
			t.Errorf("%s: %v", r.URL, err)
		}
		for _, of := range all.ResourceSpans {
			for _, scope := range of.ScopeSpans {
				for _, s := range scope.Spans {
					got[s.Name] = s
				}
			}
		}
	}))
	defer collector.Close()
	open := func(n event.NodeID) *Tracer {
		x, err := Open(config.Tracing{Collector: collector.URL, Part: 1}, n, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		return x
	}
	n1, n2, n3 := open("n1"), open("n2"), open("n3")

	q := &chat.Request{Origin: chat.Origin{ID: event.CommandID{1, 2, 15: 3}, Node: "n1"}, Command: &chat.Post{Text: "secret"}}
	received := n1.Receive(q)
	decided := n2.Lead()(q)
	decided(chat.Outcome{Offset: 7}, nil)
	end := n3.Apply([]event.Envelope{{Offset: 7, Meta: event.Meta{Command: q.ID, Node: "n1"}, Event: &event.Posted{Text: "secret"}}, {Offset: 8, Event: &event.Parted{}}})
	end()
	received(chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "no leader"))
	for _, n := range []*Tracer{n1, n2, n3} {
		n.Close(t.Context())
	}

	first := got["command"]
	if len(got) != 3 || first == nil || first.ParentSpanId != nil || first.Status.GetCode() != spans.Status_STATUS_CODE_ERROR {
		t.Fatalf("the collector has %v", got)
	}
	for name, s := range got {
		if string(s.TraceId) != string(q.ID[:]) || name != "command" && string(s.ParentSpanId) != string(first.SpanId) {
			t.Errorf("%s does not belong to the command: %v", name, s)
		}
	}
}

func TestWithoutCollector(t *testing.T) {
	x, err := Open(config.Default().Tracing, "n1", nil)
	if x != nil || err != nil || x.Lead() != nil {
		t.Errorf("%v, %v", x, err)
	}
	x.Receive(&chat.Request{Origin: chat.Origin{ID: event.CommandID{1}}})(chat.Outcome{}, nil)
	x.Apply(nil)()
	x.Close(t.Context())
}

func sampling(id event.CommandID) sdk.SamplingParameters {
	return sdk.SamplingParameters{TraceID: trace.TraceID(id)}
}

// All nodes select the same commands, and about as many as they should, also of clients whose IDs are UUIDs.
func TestPart(t *testing.T) {
	n := 0
	for i := range 10_000 {
		id := event.CommandID{0: byte(i), 1: byte(i >> 8), 6: 0x40, 8: 0x80}
		if part(0.1).ShouldSample(sampling(id)).Decision != 0 {
			n++
		}
		if part(0).ShouldSample(sampling(id)).Decision != 0 || part(1).ShouldSample(sampling(id)).Decision == 0 {
			t.Fatalf("%x is wrong with none or all", id)
		}
	}
	if n < 900 || n > 1100 {
		t.Errorf("%d of 10,000 are a tenth", n)
	}
}

// The context of the test has no deadline, and the collector never answers.
func TestCloseDoesNotWaitForAHangingCollector(t *testing.T) {
	asked, closed := make(chan struct{}, 1), make(chan struct{})
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		asked <- struct{}{}
		<-closed
	}))
	defer collector.Close()
	defer close(closed)
	var logged strings.Builder
	tracer, err := Open(config.Tracing{Collector: collector.URL, Part: 1}, "n1", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	tracer.logger = slog.New(slog.NewTextHandler(&logged, nil))
	answered := tracer.Receive(&chat.Request{Origin: chat.Origin{ID: event.CommandID{1}}, Command: &chat.Post{}})
	answered(chat.Outcome{}, nil)
	tracer.Close(t.Context())
	<-asked
	if !strings.Contains(logged.String(), "deadline exceeded") {
		t.Errorf("Close has not given up by itself: %q", &logged)
	}
}
