package event

// Archives show the texts of profiles as if they were written in a room with this name and id.
const (
	ProfilesName        = "Profiles"
	ProfilesID   RoomID = "70726f66-696c-4573-8000-000000000000"
)

// ProfileSet replaces what Meta.By says of themselves to their colleagues. It belongs to no room.
//
//wiregen:kind 132
type ProfileSet struct {
	Title  string `wire:"1" hidden:"body"` // job title
	Status string `wire:"2" hidden:"body"`
	// StatusUntil is when clients stop showing the status; 0: never.
	StatusUntil Time `wire:"3" json:",omitempty" hidden:"label" since:"v0.6"`
}

func (*ProfileSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentRoomText, Body: ErasableBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Changed their profile",
	}
}

// PictureSet replaces or removes the profile picture of Meta.By.
//
//wiregen:kind 133
type PictureSet struct {
	Removed bool   `wire:"1" json:",omitempty"`
	JPEG    []byte `wirebody:"1" json:",omitempty"` // body
}

func (*PictureSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentAttachment, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "{{if .Removed}}Removed{{else}}Changed{{end}} their profile picture",
	}
}

// PictureSynced gives an account the picture of its entry in a directory, or removes that picture.
//
//wiregen:kind 135
type PictureSynced struct {
	User Principal `wire:"1"`
	// Checksum identifies the directory's file, of which JPEG is a smaller copy; 0: the picture is removed.
	Checksum uint64 `wire:"2" json:",omitempty" hidden:"label"`
	JPEG     []byte `wirebody:"1" json:",omitempty"` // body
}

func (*PictureSynced) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, Topics: NoTopic, Content: ContentAttachment, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Updated the profile picture of {{.User.Address}} from the directory",
		About:    about(func(e *PictureSynced) Principal { return e.User }),
	}
}

// PictureOf returns the profile picture that an event contains, which may be empty, and whose it is.
func PictureOf(e *Envelope) (jpeg []byte, user Principal) {
	switch v := e.Event.(type) {
	case *PictureSet:
		return v.JPEG, e.By
	case *PictureSynced:
		return v.JPEG, v.User
	}
	return nil, ""
}

// ProfileCleared empties the profile of a person, and releases all its earlier texts and pictures for erasure. The pool
// erases them with TextsErased once no legal hold and no minimum retention covers them.
//
//wiregen:kind 134
type ProfileCleared struct {
	User   Principal `wire:"1" siem:"send"` // the account may be removed
	Person UserID    `wire:"2" siem:"send"`
}

func (*ProfileCleared) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Cleared the profile of {{.User.Address}}",
		About: about(func(e *ProfileCleared) Principal { return e.User }),
	}
}
