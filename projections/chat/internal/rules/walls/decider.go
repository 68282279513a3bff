// Package walls decides the commands about information barriers (walls) and their crossings. It also checks the events
// of every other command against the walls, and answers which rooms and people a wall concerns.
package walls

import "parley/projections/chat/internal/rules"

// Decider has a method for each command of this package. The table in package chat says who may give the command.
type Decider struct{ *rules.Decider }
