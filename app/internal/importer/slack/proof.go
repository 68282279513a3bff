package slack

import (
	"context"
	"path"

	"parley/app/internal/importer/slackcount"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// startCount has the words and files of the export counted while it is converted. The counter learns nothing from
// the converter but the room of each folder.
func (c *conversion) startCount(source string) {
	rooms := map[string]event.RoomID{}
	for _, r := range c.rooms {
		for _, day := range r.days {
			rooms[path.Dir(day.name)] = r.id
		}
	}
	c.w.CheckContent(func(ctx context.Context, add func(exportformat.Expected, bool) error) error {
		return slackcount.Count(ctx, source, func(e slackcount.Entry) error {
			return add(exportformat.Expected{Room: rooms[e.Folder], MessageID: e.ID, Parts: e.Parts}, e.Record)
		})
	})
}
