package blocks

import "parley/projections/chat"

// Recent narrows a request for a room's newest messages before the read is recorded.
type Recent struct {
	Count       uint64
	First, Last uint64 // ids; messages outside are left out
	LiveAfter   uint64 // the client has got the messages after this id live, apart from imported ones
}

// Narrow returns the pages that read only the wanted messages. See also WithoutEmpty.
func (r Recent) Narrow(room chat.Room, pages []Page) []Page {
	r.Last = min(r.Last, max(r.LiveAfter, room.LastImported))
	for i := range pages {
		read := &pages[i].Read
		if !pages[i].ByTime() {
			room.LastMessage = r.Last
			read.Last = min(r.Count, chat.MaxHistory)
			read.From, read.UpTo = chat.FirstOfNewest(&room, read.Last), r.Last
		}
		read.From, read.UpTo = max(read.From, r.First), min(read.UpTo, r.Last)
		pages[i].oldest = r.First
	}
	return WithoutEmpty(pages)
}
