package chat

import "parley/log/event"

// ReadsFiles reports whether the pool reads the contents of files. It does unless that is turned off.
func (s *State) ReadsFiles() bool { return s.state.ReadsFiles() }

// ReadFilesAt reports whether the pool read the contents of files at the time of an event, such as an upload.
func (s *State) ReadFilesAt(at event.Offset) bool { return s.state.ReadFilesAt(at) }

// FileReadingBegan returns the event with which the pool first read the contents of files, 0 if there is none.
func (s *State) FileReadingBegan() event.Offset { return s.state.FileReadingBegan() }
