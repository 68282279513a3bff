// Package rules has what the rules of all commands share: the origin of a command, the Decider that turns it into
// events, its result, and the checks of names and texts. The commands are in the subpackages.
package rules
