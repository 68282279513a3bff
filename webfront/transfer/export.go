package transfer

import (
	"context"

	"parley/projections/chat"
	"parley/webfront/transfer/internal/exporter"
)

// History returns the messages of a room with first <= id <= last, oldest first.
type History = exporter.History

// Selection says what to export. The zero value exports everything.
type Selection = exporter.Selection

// Export writes the pool as of state s. It does not export removed messages, rooms without history, passwords,
// sessions and followed rooms.
func Export(ctx context.Context, s *chat.State, messages History, sel Selection, emit func(line []byte) error) error {
	return exporter.Export(ctx, s, messages, sel, emit)
}
