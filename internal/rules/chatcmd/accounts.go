package chatcmd

import (
	"parley/log/event"
)

// IssueOwnToken gives the caller a short-lived token with their present roles.
type IssueOwnToken struct {
	SHA256      []byte        `wire:"1"`
	Lifetime    event.Time    `wire:"2"` // 0: the default
	Description string        `wire:"3"`
	Parent      event.TokenID `wire:"4"` // with which the caller has authenticated, if any
}

// RevokeOwnToken ends a token of the caller, whoever has issued it.
type RevokeOwnToken struct {
	Token event.TokenID `wire:"1"`
}

// ConfirmSignIn stores the result of a renewal. The fields are those of event.SignInConfirmed.
type ConfirmSignIn struct {
	User           event.Principal `wire:"1"`
	ID             event.SignInID  `wire:"2"`
	Expires        event.Time      `wire:"3"`
	RefreshSeconds uint64          `wire:"4"`
	RefreshToken   []byte          `wire:"5"` // encrypted; empty: the earlier one stays
	Lease          event.Time      `wire:"25"`

	Groups GroupsClaim `wire:"22"`
}

// EndProviderSignIns ends sign-ins that the provider no longer vouches for. It skips those that have ended before.
type EndProviderSignIns struct {
	SignIns []SignInKey         `wire:"1"`
	Reason  event.SignOutReason `wire:"2"`
}

// IssueDevicePassword gives By a password for one SIP device.
type IssueDevicePassword struct {
	SignIn event.SignInID `wire:"1"` // of the browser that asks
	ID     event.SignInID `wire:"2"`
	Name   string         `wire:"3"`
	Sealed []byte         `wire:"4"` // the encrypted hashes
}

// SetDeviceRule says whether SIP devices can sign in only with device passwords.
type SetDeviceRule struct {
	Required bool `wire:"1"`
}

// ResetPassword is IssuePasswordLink for a link that a visitor has asked for, and that goes to the user by mail.
type ResetPassword struct {
	Link PasswordLink `wire:"1"`
	To   string       `wire:"2"` // the mail address to which the caller will send it
}

// SetProfile replaces the title and the status of By.
type SetProfile struct {
	Title  string `wire:"1"`
	Status string `wire:"2"`
	// StatusUntil is when the status ends; 0: never.
	StatusUntil event.Time `wire:"3"`
}

// SetOwnName gives By a display name, if the account has none.
type SetOwnName struct {
	Name string `wire:"1"`
}

// SetPicture replaces the profile picture of By. Without a picture it removes the present one.
type SetPicture struct {
	JPEG []byte `wire:"1"` // that the node has written itself
}

// ClearProfile empties the profile of a person, and lets the pool erase its earlier texts and pictures.
type ClearProfile struct {
	Person event.UserID `wire:"1"`
}

// OrderErasure clears the profile of a person, and lets the pool erase their texts. The fields are as in
// event.ErasureOrdered.
type OrderErasure struct {
	User      event.Principal `wire:"1"`
	Person    event.UserID    `wire:"2"`
	Addresses []event.Tenure  `wire:"3"`
	UpTo      event.Offset    `wire:"4"`
}

// EraseReactions is chat.EraseTexts for reactions to messages that stay.
type EraseReactions struct {
	Room      event.RoomID        `wire:"1"`
	Events    []event.Offset      `wire:"2"`
	Holds     event.Offset        `wire:"3"`
	Reactions []event.ReactionRef `wire:"4"`
}

// SyncPicture gives an account the picture that its directory has. The fields are as in event.PictureSynced.
type SyncPicture struct {
	Person   event.UserID `wire:"1"`
	Checksum uint64       `wire:"2"`
	JPEG     []byte       `wire:"3"`
}

// ChangeContacts changes the contact list of By. A group with the id 0 is new and gets a free id, unless the list has a
// group of that name.
type ChangeContacts struct {
	Change event.ContactChange `wire:"1"`
}

// PublishStatus sets the status of a SIP device or a browser of By.
type PublishStatus struct {
	SignIn     event.SignInID     `wire:"1"`
	Status     event.DeviceStatus `wire:"2"`
	KeepChoice bool               `wire:"3"` // Status.Chosen is ignored
	Overrule   bool               `wire:"4"` // what the user has chosen on other devices ends

	// OnlyStream keeps the status, and says whether a browser HasStream on the sending node.
	OnlyStream bool `wire:"5"`
	HasStream  bool `wire:"6"`
}

// SignInKey names a sign-in.
type SignInKey struct {
	User event.Principal `wire:"1"`
	ID   string          `wire:"2"`
}

// PasswordLink has the fields of chat.IssuePasswordLink.
type PasswordLink struct {
	User    event.Principal `wire:"1"`
	SignIn  event.SignInID  `wire:"2"`
	SHA256  []byte          `wire:"3"`
	Expires event.Time      `wire:"4"`
}
