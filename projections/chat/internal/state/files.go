package state

import (
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
)

// BytesIn returns how much the files of some rooms have together.
func (s *State) BytesIn(in func(*Room) bool) (sum uint64) {
	s.Tallies.Visit(func(t *tally) {
		if r := s.RoomTable.Get(t.room); t.FileBytes > 0 && r != nil && in(r) {
			sum += t.FileBytes
		}
	})
	return sum
}

// FileBytes returns how much the files of all rooms have together.
func (s *State) FileBytes() uint64 { return s.BytesIn(func(*Room) bool { return true }) }

// fileBytes changes how much the files of a room have together. The room may have been removed.
func (s *State) fileBytes(room event.RoomID, change func(uint64) uint64, save Saver) {
	if s.RoomTable.Get(room) == nil {
		return
	}
	t := s.Tally(room)
	t.FileBytes = change(t.FileBytes)
	s.Tallies.Put(save, t)
}

func (s *State) fileUploaded(e *event.Envelope, v *event.FileUploaded, save Saver) error {
	room := s.RoomTable.Get(e.Room)
	if room == nil {
		return contradiction("there is no room %s", e.Room)
	}
	s.fileBytes(e.Room, func(b uint64) uint64 { return b + v.Size }, save)
	if isImported := v.Endpoint == ""; !isImported && s.ReadsFiles() && s.Uses(event.Format08) {
		s.Oversight.NoteUpload(save, s.Dir, oversight.Upload{By: e.By, Category: room.Info.Category, Offset: e.Offset})
	}
	return nil
}

// reviseFiles notes an event after which a command that was made from an older list of files may be wrong.
func (s *State) reviseFiles(e *event.Envelope) {
	if s.Uses(event.Format07) {
		s.Head.FilesRevision = e.Offset
	}
}

func (s *State) filesRemoved(e *event.Envelope, v *event.FilesRemoved, save Saver) {
	s.reviseFiles(e)
	for _, file := range v.Files {
		s.Oversight.ForgetUpload(save, file.Offset)
	}
	s.fileBytes(e.Room, func(b uint64) uint64 {
		for _, f := range v.Files {
			b -= min(b, f.Size)
		}
		return b
	}, save)
}
