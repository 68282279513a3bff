package stopped

import (
	"fmt"
	"slices"
	"time"

	"parley/log/event"
)

// CheckSurvivors returns what is wrong with the list of survivors on one node. members is empty if it knows none.
func CheckSurvivors(survivors []event.NodeID, self event.NodeID, members []event.NodeID) error {
	for _, id := range survivors {
		if len(members) > 0 && !slices.Contains(members, id) {
			return fmt.Errorf("the pool has no node %q; its nodes are %s", id, event.And(members))
		}
	}
	if self != "" && !slices.Contains(survivors, self) {
		return fmt.Errorf("this is node %s, which --survivors does not name; "+
			"name it too, or run the command only on the machines of the survivors", self)
	}
	return nil
}

// Forecast says how a pool would continue with some of its members.
func Forecast(survivors, members []event.NodeID) string {
	lost := slices.DeleteFunc(slices.Clone(members), func(id event.NodeID) bool {
		return slices.Contains(survivors, id)
	})
	text := "The pool continues with " + event.And(survivors)
	if len(lost) > 0 {
		text += ", and without " + event.And(lost)
	}
	return text + "."
}

// Members returns the nodes of the pool before the recovery.
func (s Survey) Members() (ids []event.NodeID) {
	for _, m := range s.members {
		ids = append(ids, m.ID)
	}
	slices.Sort(ids)
	return ids
}

// Keep makes Recover keep the other survivors in the pool, as standbys. The caller has found that none of them has a
// longer log. The recovery is dropped unless the node starts before the time expires.
func (s *Survey) Keep(survivors []event.NodeID, expires time.Time) {
	s.survivors, s.expires = survivors, expires
}
