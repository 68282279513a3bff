package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"parley/internal/admin/objects"
	"parley/log/event"
)

// custodianCount returns how many people a hold names, directly or through groups.
func custodianCount(hold map[string]json.RawMessage) int {
	var named, members []event.Principal
	_ = json.Unmarshal(hold["user_uri"], &named)  // each node sends it
	_ = json.Unmarshal(hold["members"], &members) // only a hold on groups has them
	all := slices.DeleteFunc(append(named, members...), func(p event.Principal) bool {
		_, isGroup := p.Group()
		return isGroup
	})
	slices.Sort(all)
	return len(slices.Compact(all))
}

// withGroupNames returns a hold in which each group is a text for people. It leaves other answers as they are.
func withGroupNames(answer json.RawMessage) json.RawMessage {
	var hold struct {
		Groups json.RawMessage `json:"groups"`
	}
	var groups []objects.HeldGroup
	if json.Unmarshal(answer, &hold) != nil || json.Unmarshal(hold.Groups, &groups) != nil {
		return answer
	}
	var names []string
	for _, group := range groups {
		if group.Exists {
			names = append(names, group.Name)
		} else {
			names = append(names, fmt.Sprintf("a removed group (%s)", group.Group))
		}
	}
	list, _ := json.Marshal(names)                     // strings cannot fail
	return bytes.Replace(answer, hold.Groups, list, 1) // in place, so that the fields keep their order
}
