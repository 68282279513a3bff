// Package accounts decides the commands about users, groups and directory sync, about sign-ins with their second
// factors and push subscriptions, and about administrators and their tokens.
package accounts

import "parley/projections/chat/internal/rules"

// Decider has a method for each command of this package. The table in package chat says who may give the command.
type Decider struct{ *rules.Decider }
