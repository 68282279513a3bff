package state

import (
	"slices"

	"parley/log/event"
)

func (s *State) switchFileReading(on bool, at event.Offset) {
	if on != s.ReadsFiles() {
		s.Head.readingSwitches = append(slices.Clip(s.Head.readingSwitches), at) // clones share the array
	}
}

// ReadsFiles reports whether the pool reads the contents of files. It does from format 0.7 on, unless it is turned off.
func (s *State) ReadsFiles() bool { return len(s.Head.readingSwitches)%2 == 1 }

// ReadFilesAt reports whether the pool read the contents of files at the time of an event, such as an upload.
func (s *State) ReadFilesAt(at event.Offset) bool {
	earlierSwitches, _ := slices.BinarySearch(s.Head.readingSwitches, at)
	return earlierSwitches%2 == 1
}

// FileReadingBegan returns the event with which the pool first read the contents of files, 0 if there is none.
func (s *State) FileReadingBegan() event.Offset {
	if len(s.Head.readingSwitches) == 0 {
		return 0
	}
	return s.Head.readingSwitches[0]
}
