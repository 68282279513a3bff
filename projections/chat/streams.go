package chat

// HasStream reports whether a node that still runs has said that the browser of a sign-in has an open stream.
func (s *State) HasStream(in *SignedIn) bool { return s.state.HasStream(in) }
