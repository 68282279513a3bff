// Package rooms decides the commands about categories, rooms and what is in them: sessions, messages, files and read
// markers, and their retention, legal holds and removal.
package rooms

import "parley/projections/chat/internal/rules"

// Decider has a method for each command of this package. The table in package chat says who may give the command.
type Decider struct{ *rules.Decider }
