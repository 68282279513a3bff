// Package coverage compares two states, and says in words where the later one keeps less: which messages lose a legal
// hold, an archive feed or a minimum retention. Such a change needs a four-eyes approval.
package coverage
