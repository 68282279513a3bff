package shortage

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
)

// keyEffect is the attribute that has the message of the code that met the shortage.
const keyEffect = "effect"

// LogHandler returns a handler that names a shortage in the message of each warning and error that it caused. The code
// that logs a failure rarely knows the cause, and operators read the message first.
func LogHandler(next slog.Handler) slog.Handler { return logHandler{next} }

type logHandler struct{ slog.Handler }

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return logHandler{h.Handler.WithAttrs(attrs)}
}

func (h logHandler) WithGroup(name string) slog.Handler { return logHandler{h.Handler.WithGroup(name)} }

func (h logHandler) Handle(ctx context.Context, record slog.Record) error {
	if record.Level >= slog.LevelWarn {
		if cause := causeInRecord(&record); cause != "" {
			record = record.Clone()
			record.AddAttrs(slog.String(keyEffect, record.Message))
			record.Message = cause
		}
	}
	return h.Handler.Handle(ctx, record)
}

// causeInRecord looks at the message and at errors. Other attributes may have words that users chose.
func causeInRecord(record *slog.Record) string {
	cause := causeInText(record.Message)
	record.Attrs(func(attr slog.Attr) bool {
		if cause != "" {
			return false
		}
		value := attr.Value.Resolve()
		if err, isError := value.Any().(error); isError {
			cause = Cause(err)
		} else if attr.Key == "error" || attr.Key == "detail" {
			cause = cmp.Or(causeInText(value.String()), causeInFinding(value.String()))
		}
		return true
	})
	return cause
}

// causeInFinding recognises the findings of the health checks that measure a shortage, and so have no error number.
func causeInFinding(text string) string {
	switch {
	case strings.HasPrefix(text, NoDescriptors):
		return NoDescriptors
	case strings.HasPrefix(text, DataDiskFull):
		return noSpace
	}
	return ""
}
