package event

// FileID is the GUID of an uploaded file, same form as RoomID.
type FileID string

// FileUploaded says that Meta.By uploaded a file to the room Meta.Room, and that a majority of the nodes has its content.
// The name of the file is in the messages that link to it, because it is a text that may have to be erased.
//
//wiregen:kind 16
type FileUploaded struct {
	Endpoint  Endpoint `wire:"1"`
	File      FileID   `wire:"2"`
	Size      uint64   `wire:"3"`                // bytes
	SHA256    []byte   `wire:"4" hidden:"label"` // of the content
	Type      string   `wire:"5" hidden:"label"` // media type, according to the content
	Extension string   `wire:"6" hidden:"label"` // of the name, in lower case, without the dot; may be empty
	Width     uint64   `wire:"7" hidden:"label"` // of a picture, in pixels; 0: it is no picture
	Height    uint64   `wire:"8" hidden:"label"`
	Scanner   string   `wire:"9"` // that found no virus; empty: the file was not scanned
}

func (*FileUploaded) traits() KindTraits {
	return KindTraits{
		Since: "v0.2", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentAttachment, Body: NoBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FileDownloaded says that Meta.By got a file of the room Meta.Room.
//
//wiregen:kind 17
type FileDownloaded struct {
	Endpoint  Endpoint `wire:"1"`
	File      FileID   `wire:"2"`
	Extension string   `wire:"3" json:",omitempty" hidden:"label"` // as in FileUploaded
}

func (*FileDownloaded) traits() KindTraits {
	return KindTraits{
		Since: "v0.2", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Downloaded a file{{with .Extension}} of the type {{.}}{{end}}",
	}
}

// Name returns the name of a file in the pool's store. It does not tell the name that the user gave it.
func (f FileID) Name(extension string) string {
	if extension == "" {
		return string(f)
	}
	return string(f) + "." + extension
}

// FileRef names a file by both its id and the offset of its FileUploaded.
type FileRef struct {
	File   FileID `wire:"1" siem:"send"`
	Offset Offset `wire:"2"`
	Size   uint64 `wire:"3"`
}

// FilesRemoved says that no message of the room Meta.Room links to these files any more. Each node deletes their contents
// after all feeds have delivered them.
//
//wiregen:kind 47
type FilesRemoved struct {
	Files []FileRef `wire:"1" siem:"send"`
}

func (*FilesRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.2", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
