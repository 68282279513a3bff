// Package mgc converts the database of Microsoft's Persistent Chat Server 2013 and 2015, as the script
// docs/administer/Dump-Mgc.ps1 dumps it: a directory with a CSV file for each table, and the file share as "files".
// docs/spec/import-sources.md says which facts Microsoft documents, and how the others are checked against the data.
//
// Where a right is in doubt it is not given: a role is left out, a room is secret, and a denial stops the conversion.
package mgc

import (
	"context"

	"parley/app/internal/importer/convert"
)

// Read converts a dump.
func Read(ctx context.Context, dir string, w *convert.Writer) error {
	d, err := openDump(ctx, dir, w)
	if err != nil {
		return err
	}
	if err := checkTimes(d); err != nil {
		return err
	}
	if err := notePeriod(d); err != nil {
		return err
	}
	people, err := readDirectory(d)
	if err != nil {
		return err
	}
	nodes, err := readTree(d, people)
	if err != nil {
		return err
	}
	if err := nodes.write(); err != nil {
		return err
	}
	files, err := readShare(d, nodes)
	if err != nil {
		return err
	}
	if err := readMessages(d, nodes, files); err != nil {
		return err
	}
	people.write()
	people.account()
	d.account()
	return files.finish()
}
