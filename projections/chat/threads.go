package chat

import "parley/projections/chat/internal/rules/rooms"

// MarkThread changes who follows a thread, or how far By has read it. The room state has no threads, so the caller
// leaves out what changes nothing.
type MarkThread = rooms.MarkThread
