// Package tracing sends spans to an OpenTelemetry collector. The spans show where a command spends its time: on the
// node that received the command, on the leader, and on each node that applies its events.
//
// The trace ID is the ID of the command, which all of these nodes know. So nodes need not send each other a trace
// context.
package tracing

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/url"
	"strings"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"parley/app/internal/config"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections/chat"
)

// Tracer reports spans. A nil Tracer reports nothing.
type Tracer struct {
	// ID returns the id that a command gets in the log, from which all nodes derive its trace. The client's id may confirm a guessed text.
	ID func(*chat.Origin) event.CommandID

	provider *sdk.TracerProvider
	tracer   trace.Tracer
	logger   *slog.Logger
}

// Open returns a Tracer for a node, nil if the configuration names no collector.
func Open(c config.Tracing, node event.NodeID, logger *slog.Logger) (*Tracer, error) {
	if c.Collector == "" {
		return nil, nil
	}
	u, err := url.Parse(c.Collector)
	if err != nil {
		return nil, err
	}
	if strings.Trim(u.Path, "/") == "" {
		u.Path = "/v1/traces"
	}
	exporter, err := otlptracehttp.New(context.Background(), otlptracehttp.WithEndpointURL(u.String()))
	if err != nil {
		return nil, fmt.Errorf("open the connection to the collector of traces: %w", err)
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { logger.Warn("traces were not delivered", "error", err) }))
	p := sdk.NewTracerProvider(sdk.WithBatcher(exporter), sdk.WithSampler(part(c.Part)), sdk.WithIDGenerator(ids{}), sdk.WithResource(resource.NewSchemaless(
		attribute.String("service.name", "parley"), attribute.String("service.instance.id", string(node)), attribute.String("service.version", version.Number))))
	return &Tracer{ID: func(o *chat.Origin) event.CommandID { return o.ID },
		provider: p, tracer: p.Tracer("parley"), logger: logger}, nil
}

// flushWithin is how long a stop waits for the collector.
const flushWithin = time.Second

// Close delivers the last spans, if the collector accepts them at once. Traces are optional, so it cannot fail.
func (t *Tracer) Close(ctx context.Context) {
	if t == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, flushWithin)
	defer cancel()
	if err := t.provider.Shutdown(ctx); err != nil {
		t.logger.Info("the last traces were not delivered", "error", err)
	}
}

// Receive begins the span of a command on the node that received it. The returned function ends it with the answer.
func (t *Tracer) Receive(q *chat.Request) func(chat.Outcome, error) {
	if t == nil || q.ID.IsZero() {
		return func(chat.Outcome, error) {}
	}
	return t.span(context.WithValue(context.Background(), idKey{}, root(t.ID(&q.Origin), q.Node)), "command", trace.SpanKindServer, q)
}

// Lead returns a function that begins the span of a command on the leader. That function returns another one, which ends the span
// when the command is committed or refused. Without a collector Lead returns nil.
func (t *Tracer) Lead() func(*chat.Request) func(chat.Outcome, error) {
	if t == nil {
		return nil
	}
	return func(q *chat.Request) func(chat.Outcome, error) {
		if q.ID.IsZero() {
			return func(chat.Outcome, error) {}
		}
		return t.span(trace.ContextWithRemoteSpanContext(context.Background(), root(t.ID(&q.Origin), q.Node)), "decide and commit", trace.SpanKindInternal, q)
	}
}

func (t *Tracer) span(ctx context.Context, name string, kind trace.SpanKind, q *chat.Request) func(chat.Outcome, error) {
	_, s := t.tracer.Start(ctx, name, trace.WithSpanKind(kind))
	if !s.IsRecording() {
		return func(chat.Outcome, error) {}
	}
	_, command, _ := strings.Cut(fmt.Sprintf("%T", q.Command), ".")
	s.SetAttributes(attribute.String("parley.command", command))
	return func(o chat.Outcome, err error) {
		if err != nil {
			code := chat.AsRefusal(err).Code
			s.SetAttributes(attribute.String("parley.refused", string(code)))
			if code == chat.CodeUnavailable || code == chat.CodeInternal { // the others are answers of a working pool
				s.SetStatus(codes.Error, err.Error())
			}
		} else {
			s.SetAttributes(attribute.Int64("parley.offset", int64(o.Offset)), attribute.String("parley.room", string(o.Result.Room)))
		}
		s.End()
	}
}

// Apply reports how long a node needs to apply consecutive events and to pass them to its clients. The caller calls
// Apply at the beginning, and the returned function at the end.
func (t *Tracer) Apply(run []event.Envelope) (end func()) {
	if t == nil {
		return func() {}
	}
	begin := time.Now()
	return func() {
		done := time.Now()
		for i := range run {
			e := &run[i]
			if e.Command.IsZero() {
				continue
			}
			_, s := t.tracer.Start(trace.ContextWithRemoteSpanContext(context.Background(), root(e.Command, e.Node)), "apply", trace.WithTimestamp(begin))
			if s.IsRecording() {
				s.SetAttributes(attribute.Int64("parley.offset", int64(e.Offset)), attribute.String("parley.event", e.Event.Kind().String()))
			}
			s.End(trace.WithTimestamp(done))
		}
	}
}

// root returns the place of a command's first span, which the receiving node reports. Every node can derive it.
func root(id event.CommandID, receiver event.NodeID) trace.SpanContext {
	sum := sha256.Sum256(append(id[:], receiver...))
	return trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID(id), SpanID: trace.SpanID(sum[:8]), TraceFlags: trace.FlagsSampled})
}

type idKey struct{}

// ids gives the first span of a command its derived ID, and the others random ones.
type ids struct{}

func (ids) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	c := ctx.Value(idKey{}).(trace.SpanContext) // only Receive begins traces
	return c.TraceID(), c.SpanID()
}

func (ids) NewSpanID(context.Context, trace.TraceID) trace.SpanID {
	var id trace.SpanID
	binary.BigEndian.PutUint64(id[:], rand.Uint64())
	return id
}

// part samples a part of all commands, from 0 to 1. All nodes select the same ones.
type part float64

func (p part) ShouldSample(s sdk.SamplingParameters) sdk.SamplingResult {
	sum := sha256.Sum256(s.TraceID[:]) // the IDs of some clients are not random in all bits
	if float64(binary.BigEndian.Uint64(sum[:])) < float64(p)*math.MaxUint64 || p >= 1 {
		return sdk.SamplingResult{Decision: sdk.RecordAndSample}
	}
	return sdk.SamplingResult{Decision: sdk.Drop}
}

func (p part) Description() string { return fmt.Sprintf("%g of all commands", float64(p)) }
