// Package slack reads an export of Slack for `parley data convert` (docs/administer/migrate-from-slack.md). It asks no
// server, and unpacks nothing.
//
// Memory grows with the people, the conversations, the names of the export's files and the recorded edits of one conversation, not
// with the messages.
package slack

import (
	"context"
	"maps"
	"slices"

	"parley/app/internal/importer/convert"
	"parley/log/event"
)

// Nouns of the report, besides the kinds of rows.
const (
	accountNoun    = "account"
	roleNoun       = "role"
	blockNoun      = "block"
	attachmentNoun = "attachment"
	reactionNoun   = "reaction"
	exportFileNoun = "file of the export"
)

// conversion is one run.
type conversion struct {
	ctx    context.Context
	w      *convert.Writer
	export *export

	people map[string]*person // by Slack's id
	rooms  map[string]*room   // by Slack's id

	givenTeams map[*workspace]string // by --team

	guestAccounts map[event.Principal]bool // empty without --guests-until

	unknown map[string]bool // the types and subtypes that the report names

	done, total int64 // bytes of messages
}

// Read is the convert.Source for an export, as a zip or unpacked.
func Read(ctx context.Context, path string, w *convert.Writer) error { return With("")(ctx, path, w) }

// With is Read with the name of a file that gives people other addresses than the export does, and with the
// values of --team.
func With(addresses string, teams ...string) convert.Source {
	return func(ctx context.Context, path string, w *convert.Writer) error {
		e, err := openExport(ctx, path, w.Defer)
		if err != nil {
			return err
		}
		c := &conversion{ctx: ctx, w: w, export: e, people: map[string]*person{}, rooms: map[string]*room{},
			unknown: map[string]bool{}}
		spaces := e.workspaces()
		if err := c.readTeamOptions(spaces, teams); err != nil {
			return err
		}
		if err := c.readPeople(spaces, addresses); err != nil {
			return err
		}
		listed, err := c.readLists(spaces)
		if err != nil {
			return err
		}
		if err := c.findFullMembers(spaces, listed); err != nil {
			return err
		}
		c.chooseRooms(listed, spaces[0])
		c.findGuestAccounts(spaces)
		c.addRooms(spaces)
		c.startCount(path)
		for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
			if err := c.readMessages(c.rooms[id]); err != nil {
				return err
			}
		}
		c.addPeople()
		c.addStatuses(spaces)
		c.countFiles()
		return nil
	}
}
