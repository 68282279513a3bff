// Package userlists has the queries under which the audit log records that a user opened a list of the web client.
package userlists

import "parley/log/event"

// Mentions returns the query of the list of messages that mention a user.
func Mentions(user event.Principal) event.Query {
	return event.Query{Text: "@" + user.Address(), Match: event.MatchExact}
}

// Threads returns the query of the list of a user's threads.
func Threads(user event.Principal) event.Query {
	return event.Query{Text: "threads:" + user.Address(), Match: event.MatchExact}
}
