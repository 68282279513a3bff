package proof

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/culling"
	"parley/log/event"
)

// plan returns the plan of a case, or nil. c may be nil.
func (c *Case) plan() *culling.Plan {
	if c == nil {
		return nil
	}
	return c.Culling
}

// checkCulling returns an error if the fields about listed and withheld messages are malformed.
func (c *Case) checkCulling() error {
	if c.Culling == nil && len(c.CulledLists) == 0 {
		return nil
	}
	lists := slices.Sorted(maps.Keys(c.CulledLists))
	if c.Culling == nil || !slices.Equal(lists, culling.Files) && !slices.Equal(lists, c.Culling.Lists()) {
		return fmt.Errorf("%s: culling and the hashes of %v must go together", FileProof, culling.Files)
	}
	if err := c.Culling.Check(); err != nil {
		return fmt.Errorf("%s: %w", FileProof, err)
	}
	return nil
}

// listsUnsearched reports whether a case has culling.FileUnsearched.
func (c *Case) listsUnsearched() bool {
	_, has := c.CulledLists[culling.FileUnsearched]
	return has
}

// countUnselected returns how many messages outside its selection a case withholds.
func (c *Case) countUnselected() int {
	if c.plan() == nil {
		return 0
	}
	return len(c.Culling.Unselected)
}

// hashLists compares the lists of a case with their signed hashes, and adds them to the files that it must have.
func (v *verifier) hashLists(want map[string]bool) error {
	if v.proof.Case.plan() == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(v.proof.Case.CulledLists)) {
		want[name] = true
		sum := v.proof.Case.CulledLists[name]
		if err := v.file(name, sum[:], unknownSize); err != nil {
			return err
		}
	}
	return nil
}

// listReaders has the lists of a case by their names, while they agree with the events.
type listReaders map[string]*csv.Reader

// openLists begins to read the lists of a case, in the first reading of its events. The caller must call done.
func (c *comparison) openLists() (done func() error, err error) {
	var files []io.Closer
	done = func() (err error) {
		for _, file := range files {
			err = errors.Join(err, file.Close())
		}
		return err
	}
	if c.sieve == nil || c.show != nil {
		return done, nil
	}
	c.lists = listReaders{}
	for _, name := range culling.Files {
		file, err := c.dir.Open(name)
		if errors.Is(err, fs.ErrNotExist) { // hashLists has reported that
			continue
		}
		if err != nil {
			return nil, errors.Join(err, done())
		}
		files = append(files, file)
		c.lists[name] = csv.NewReader(bufio.NewReaderSize(file, 1<<16))
		c.lists[name].ReuseRecord, c.lists[name].FieldsPerRecord = true, -1
		c.expectRow(name, culling.FirstRow(name), false)
	}
	return done, nil
}

// expectRow reads the next row of a list. After a row that is not the expected event's, it reads no further.
func (c *comparison) expectRow(name string, want []string, withAnyRecipients bool) {
	if c.lists[name] == nil {
		return
	}
	got, err := c.lists[name].Read()
	if err == nil && withAnyRecipients && len(got) == len(want) {
		want[culling.RecipientsColumn] = got[culling.RecipientsColumn]
	}
	switch {
	case err == io.EOF:
		c.find(name, "lacks the row %s at its end", excerpt(strings.Join(want, ","), 0))
	case err != nil:
		c.find(name, "%v; the row must be %s", err, excerpt(strings.Join(want, ","), 0))
	case slices.Equal(got, want):
		return
	default:
		line, _ := c.lists[name].FieldPos(0)
		difference := lineDifference(line, strings.Join(got, ","), strings.Join(want, ","))
		c.find(name, "does not say what the events say: %s", difference)
		if len(got) == len(want) && got[len(got)-1] == want[len(want)-1] {
			return
		}
	}
	delete(c.lists, name)
}

// endLists checks the rows after those of the messages.
func (c *comparison) endLists() {
	if c.lists == nil {
		return
	}
	rows, unselected := culling.Rows{Guard: contents.Guard}, c.proof.Case.Culling.Unselected
	for i := range unselected {
		c.expectRow(culling.FilePrivilegeLog, rows.OfUnselected(&unselected[i]), false)
	}
	for _, withheld := range c.proof.Case.Withheld {
		c.expectRow(culling.FilePrivilegeLog, rows.OfRoom(withheld.Room, withheld.Messages), false)
	}
	for _, name := range slices.Sorted(maps.Keys(c.lists)) {
		if row, err := c.lists[name].Read(); err == nil {
			line, _ := c.lists[name].FieldPos(0)
			c.find(name, "has more rows than the events give: line %d is %s", line, excerpt(strings.Join(row, ","), 0))
		} else if err != io.EOF {
			c.find(name, "has more rows than the events give: %v", err)
		}
	}
}

// addSealed counts an event that the case selects and seals, and checks its row if it is a message.
func (c *comparison) addSealed(e *event.Head) {
	said, plan := &c.report.Said, c.proof.Case.Culling
	if _, isMessage := event.MessageOf(&e.Envelope); !isMessage {
		said.Sealed++
		return
	}
	fate := plan.Fate(e.Offset)
	if fate == culling.IsWithheld {
		said.WithheldMessages++
	} else {
		said.Listed++
	}
	if c.show == nil {
		c.countCulledErasure(e)
		if c.paging != nil {
			c.paging.LearnCulled(e, plan.Reason(e.Offset))
		}
	}
	if len(c.lists) > 0 {
		rows := culling.Rows{Plan: plan, Guard: contents.Guard}
		name, row := rows.Of(&e.Envelope, c.scene.Room(e.Room), func() []event.Principal { return nil })
		c.expectRow(name, row, fate == culling.IsWithheld)
	}
}

// followSealed lets the scene follow a sealed event. A selection vouches for its names instead.
func (c *comparison) followSealed(e *event.Head) {
	if c.vouched == nil {
		c.scene.Follow(e)
	}
}
