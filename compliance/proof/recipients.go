package proof

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// FileRecipients has the recipients of the messages and the files that they link to, as lines of
// contents.RecipientLine. A verifier cannot derive recipients without the whole directory of the pool. So the pool's
// core lists them, independently of the adapter. An absent file counts as empty.
const FileRecipients = "recipients"

// Addressed counts what the files of a proof were compared with in FileRecipients.
type Addressed struct {
	Events      int // with recipients
	FewerDirect int // of them: in direct conversations, and not addressed to all members
	Attached    int // links to files whose contents are in the files of the feed or case
	Removed     int // links to files that were removed before
	Foreign     int // links to files that were not uploaded in the room
	Missing     int // links to files whose contents the pool has lost
}

// settings returns the adapter of a case with its options and rooms.
func (p *Proof) settings() event.FeedInfo {
	info := event.FeedInfo{Adapter: p.Adapter, Rooms: p.Case.Rooms}
	for _, name := range slices.Sorted(maps.Keys(p.Case.Options)) {
		info.Options = append(info.Options, event.FeedOption{Name: name, Value: p.Case.Options[name]})
	}
	return info
}

// openRecipients begins to read FileRecipients. The caller must call done.
func (c *comparison) openRecipients() (done func() error, err error) {
	f, err := c.dir.Open(FileRecipients)
	if errors.Is(err, fs.ErrNotExist) {
		c.recipients = contents.NewRecipients(strings.NewReader(""))
		return func() error { return nil }, nil
	}
	if err != nil {
		return nil, err
	}
	c.recipients = contents.NewRecipients(f)
	return f.Close, nil
}

// address reads the recipients and the files of a selected event, if the files of the delivery have them.
func (c *comparison) address(e *event.Head) error {
	settings := &c.files.Settings
	if !contents.MayHaveLine(settings, &e.Meta, e.Event) {
		return nil
	}
	if err := c.recipients.Follow(e); err != nil || !contents.Addressed(e.Event) {
		return err
	}
	for _, reader := range c.recipients.Line.Readers {
		if about := c.proof.Case; about == nil || !about.WithRooms || !slices.Contains(about.People, reader.Person) {
			return fmt.Errorf("names a reader of event %d by whose reads nothing is selected", e.Offset)
		}
	}
	count := &c.report.Said.Addressed
	count.Events++
	if c.vouched == nil {
		fewer, err := c.crosscheck.Recipients(e, c.recipients)
		if err != nil {
			return err
		}
		if fewer {
			count.FewerDirect++
		}
	}
	var linked []event.FileID
	if contents.Attaches(settings) {
		linked = contents.Linked(&e.Envelope)
	}
	files := c.recipients.Line.Files
	if len(files) != len(linked) {
		return fmt.Errorf("has %d files for event %d, which links to %d", len(files), e.Offset, len(linked))
	}
	for i, id := range linked {
		switch state := files[i].State; {
		case state == contents.FileAttached:
			if c.unreplayed[c.files.First] == nil {
				count.Attached++
			}
			c.shared.attached[id] = true
		case state == contents.FileRemoved:
			count.Removed++
		case state == contents.FileForeign:
			count.Foreign++
		case state == contents.FileMissing && c.proof.Case != nil:
			count.Missing++
		default:
			return fmt.Errorf("a file of event %d cannot be %q", e.Offset, state)
		}
		if c.vouched != nil {
			continue
		}
		if err := c.crosscheck.File(e, id, &files[i], c.withdrawn[id] != 0); err != nil {
			return err
		}
	}
	return nil
}
