package pool

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// ArchivingFeed is the feed that does what the compliance configuration of the pool says.
const ArchivingFeed = "compliance-configuration"

// ArchivingOf returns the settings of ArchivingFeed for a compliance configuration. It reports false if the configuration archives
// nothing: it has no directory, or its adapter is not that of Microsoft's server for XML.
func ArchivingOf(i *event.ComplianceInfo) (out event.FeedInfo, archives bool) {
	name, _, _ := strings.Cut(strings.ToLower(i.AdapterType), ",") // a .NET type ends with its assembly
	if i.OutputDirectory == "" || name != "lyncxml" && !strings.HasSuffix(name, "xmladapter") {
		return out, false
	}
	out = event.FeedInfo{Adapter: "lyncxml", Every: i.RunInterval, Options: []event.FeedOption{{Name: "dir", Value: i.OutputDirectory}}}
	for _, o := range []struct {
		name string
		on   bool
	}{{"attachments_manifest", i.AttachmentsManifest}, {"one_room_per_file", i.OneRoomPerFile}, {"room_details", i.AddRoomDetails}, {"user_details", i.AddUserDetails}} {
		if o.on {
			out.Options = append(out.Options, event.FeedOption{Name: o.name, Value: "true"})
		}
	}
	return out, true
}

// archiving adds to a decision what ArchivingFeed needs after a change, which may have given the pool another compliance
// configuration. A new feed begins with the change.
func (d Decider) archiving(change event.Event, out rules.Decision, err error) (rules.Decision, error) {
	if err != nil {
		return out, err
	}
	now := d.State.Book.After(change).Archiving()
	info, archives := ArchivingOf(&now)
	f, exists := d.State.Feed(ArchivingFeed)
	info.Options = append(info.Options, d.filesOptionOf(&f)...)
	var feed rules.Decision
	switch {
	case archives && exists:
		feed, err = d.SetFeed(&SetFeed{Feed: ArchivingFeed, Info: info})
	case archives:
		feed, err = d.SetFeed(&SetFeed{Feed: ArchivingFeed, Info: info, From: d.State.Offset() + 1})
	case exists && f.Active():
		feed, err = d.RemoveFeed(&RemoveFeed{Feed: ArchivingFeed})
	}
	if err != nil {
		return rules.Decision{}, err
	}
	out.Events = append(out.Events, feed.Events...)
	return out, nil
}

// filesOptionOf returns the option for shared files, which a compliance configuration does not have. A new feed
// includes them, and a stored one keeps its choice. Before Format08, a leader of release 0.7 would drop the option.
func (d Decider) filesOptionOf(stored *state.Feed) []event.FeedOption {
	if !stored.Configured() && d.State.Uses(event.Format08) {
		return []event.FeedOption{{Name: "files", Value: "true"}}
	}
	isOther := func(o event.FeedOption) bool { return o.Name != "files" }
	return slices.DeleteFunc(slices.Clone(stored.Info.Options), isOther)
}
