package event

import "slices"

// valueSince returns the first version that knows the values in an event, if that is later than the version of their
// fields. A node of an earlier version would fold such an event, but not act on it.
func valueSince(e Event) string {
	switch v := e.(type) {
	case *AdminChanged:
		if slices.Contains(v.Roles, "reviewer") {
			return Format05
		}
		if slices.Contains(v.Roles, "compliance-officer") {
			return Format04
		}
	case *RoomCreated:
		if v.Info.Direct == 1 { // notes to oneself
			return Format07
		}
	case *SignedIn:
		if v.ForAllRooms() {
			return Format05
		}
	case *ContentPolicySet:
		if v.Info.Unreadable == UnreadableFlagDocuments {
			return Format08
		}
	case *MessageImported:
		if slices.ContainsFunc(v.Reactions, func(r Reaction) bool { return len(r.Bots) > 0 }) {
			return Format08
		}
	case *DirectorySet:
		if len(v.Info.URLs()) > 1 {
			return Format04
		}
	case *HoldSet:
		if slices.ContainsFunc(v.Info.Authors, isGroup) {
			return Format04
		}
	case *FeedSet:
		if v.Info.Adapter == "syslog" && slices.ContainsFunc(v.Info.Options, isSyslogOptionOf05) {
			return Format05
		}
		if slices.ContainsFunc(v.Info.Options, isMailOptionOf05) && slices.Contains(mailAdapters, v.Info.Adapter) {
			return Format05
		}
		if v.Info.Adapter == "syslog" {
			return Format04
		}
		if slices.ContainsFunc(v.Info.Options, isOptionOf03) {
			return Format03
		}
	}
	return ""
}

func isGroup(p Principal) bool {
	_, ok := p.Group()
	return ok
}

func isOptionOf03(o FeedOption) bool { return o.Name == "bucket" || o.Name == "pass_over" }

func isSyslogOptionOf05(o FeedOption) bool { return o.Name == "fingerprint" || o.Name == "max_size" }

// mailAdapters are the built-in adapters that name participants. A firm's own adapter may have any option.
var mailAdapters = []string{"eml", "smtp", "actiance"}

func isMailOptionOf05(o FeedOption) bool { return o.Name == "participants" || o.Name == "rate" }
