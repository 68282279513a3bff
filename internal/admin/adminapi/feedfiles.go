package adminapi

import (
	"slices"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// OptionFiles is the option with which a feed copies the files that users share.
const OptionFiles = "files"

// FeedOption returns the value of an option, which is empty if the feed lacks it.
func FeedOption(info *event.FeedInfo, name string) string {
	if i := slices.IndexFunc(info.Options, func(o event.FeedOption) bool { return o.Name == name }); i >= 0 {
		return info.Options[i].Value
	}
	return ""
}

// Delivers reports whether a feed selects a kind of event.
func Delivers(info *event.FeedInfo, kind event.Kind) bool {
	return len(info.Kinds) == 0 || slices.Contains(info.Kinds, kind.String())
}

// NeedsFilesOption reports whether a feed can carry shared files, but only with OptionFiles.
func NeedsFilesOption(info *event.FeedInfo, adapters []FeedAdapter) bool {
	writesFiles := func(adapter FeedAdapter) bool { return adapter.Name == info.Adapter && adapter.Files }
	hasPlace := FeedOption(info, "dir") != "" || FeedOption(info, "bucket") != ""
	return hasPlace && slices.ContainsFunc(adapters, writesFiles) && !contents.Attaches(info)
}

// GetsFilesOption reports whether a new feed gets OptionFiles. It does not if the administrator has chosen otherwise,
// by that option or by kinds of events without uploads.
func GetsFilesOption(info *event.FeedInfo, adapters []FeedAdapter) bool {
	isChosen := FeedOption(info, OptionFiles) != "" || !Delivers(info, event.KindFileUploaded)
	return !isChosen && NeedsFilesOption(info, adapters)
}
