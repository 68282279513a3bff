package page

// unprovenIndex adds to the list of what a check does not prove, for a case that relies on the pool's index.
func unprovenIndex(s *sheet, f *Facts) {
	if !f.Indexed {
		return
	}
	s.line("<li><b>That the server’s index is right.</b> This case has no events of other people and rooms. " +
		"That nothing is missing follows from an index of the log, which the server has signed with the log. " +
		"Whoever has the whole log can check that index, and an export with all events does not need it.</li>")
	s.line("<li><b>Names and removals.</b> They rest on the server’s signature alone.</li>")
	if len(f.Rooms) > 0 {
		s.line("<li><b>That it has all searches in several rooms at once.</b> The index lists them for no room.</li>")
	} else if len(f.WithheldRooms) > 0 {
		s.line("<li><b>That it has all searches.</b> The index does not say which were also in a withheld room.</li>")
	}
	if f.WithConversations && f.ImportedConversations == 0 {
		s.line("<li><b>That the chosen people were in no imported direct conversation.</b> " +
			"Only the server’s signature says so.</li>")
	}
}
