package state

import "parley/log/event"

// HoldWidenings returns the events that go with raising a pool to format 0.8. Since that format, a legal hold on people
// keeps what they received, unless it says otherwise. Earlier holds cannot say so, and keeping more is safe.
func (s *State) HoldWidenings() (widenings []*event.HoldSet) {
	if s.Uses(event.Format08) {
		return nil
	}
	for hold := range s.HoldTable.All() {
		if !hold.Released && len(hold.Info.Authors) > 0 && !hold.Info.KeepsConversations() {
			hold.Info.WithRooms = true
			widenings = append(widenings, &event.HoldSet{Hold: hold.Name, Info: hold.Info})
		}
	}
	return widenings
}
