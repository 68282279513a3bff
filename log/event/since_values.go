package event

import "slices"

// valueSince returns the first version that knows the values in an event, if that is later than the version of their
// fields. A node of an earlier version would fold such an event, but not act on it.
func valueSince(e Event) string {
	isNew := false
	switch v := e.(type) {
	case *AdminChanged:
		isNew = slices.Contains(v.Roles, "compliance-officer")
	case *DirectorySet:
		isNew = len(v.Info.URLs()) > 1
	case *FeedSet:
		isNew = v.Info.Adapter == "syslog"
	case *HoldSet:
		isNew = slices.ContainsFunc(v.Info.Authors, func(author Principal) bool {
			_, isGroup := author.Group()
			return isGroup
		})
	}
	if isNew {
		return Format04
	}
	return ""
}
