package event

import (
	"slices"
	"strings"
	"time"
)

// DirectoryInfo says how an LDAP directory is read.
type DirectoryInfo struct {
	URL         string   `wire:"1" hidden:"label"` // since format 0.4 also several, separated by blanks: see URLs
	BindDN      string   `wire:"2" hidden:"label"` // the account that reads
	Base        string   `wire:"3" hidden:"label"`
	CA          string   `wire:"4" hidden:"label"` // certificates in PEM; empty: the authorities of the system
	AddressFrom []string `wire:"5" hidden:"label"` // attributes that can have the SIP address; empty: the usual ones
	Every       uint64   `wire:"6"`                // seconds between runs; 0: only when asked

	// an LDAP filter for people; empty: everybody
	Filter string `wire:"7" json:",omitempty" hidden:"label" since:"v0.4"`
}

// URLs returns the servers of the directory, in the order in which they are tried.
func (i *DirectoryInfo) URLs() []string { return strings.Fields(i.URL) }

// ReadsAs reports whether two settings read the same people from the same servers, whatever their schedules are.
func (i *DirectoryInfo) ReadsAs(other *DirectoryInfo) bool {
	return i.Account() == other.Account() && i.Base == other.Base && i.Filter == other.Filter &&
		slices.Equal(i.AddressFrom, other.AddressFrom)
}

// Account returns what the password of the directory is sealed for, so that it is sent to no other server.
func (i *DirectoryInfo) Account() string { return i.URL + "\n" + i.BindDN + "\n" + i.CA }

// Origin says that a directory keeps an account, group or unit up to date. It is zero for those that were made in the pool.
type Origin struct {
	Directory string `wire:"1" json:",omitempty"` // it may have been removed since
	DN        string `wire:"2" json:",omitempty"` // as the server spells it; empty: the entry is gone
	Off       bool   `wire:"3" json:",omitempty"` // the account is disabled there, or gone
	// the entry's time of change, when the pool last took something from it
	Changed     Time   `wire:"4" json:",omitempty"`
	AddressFrom string `wire:"5" json:",omitempty"` // the attribute that gave an account its address, in lower case
	// of the account that the person signs in with, which may be in another forest
	SID string `wire:"6" json:",omitempty"`
	// the directory's id of a unit, which may have had another one before
	Entry string `wire:"7" json:",omitempty"`
	// when an account's password was changed, in whole seconds; 0: not lately. Earlier Kerberos tickets are refused
	PasswordChanged Time `wire:"8" json:",omitempty" since:"v0.5"`
	// for a user of another forest: their entry's time of change there, when it was first seen, disabled or enabled
	HomeChanged Time `wire:"9" json:",omitempty" since:"v0.5"`
}

// PasswordChangedAfter reports whether the account's password is known to be newer than a time.
func (o *Origin) PasswordChangedAfter(t time.Time) bool {
	return o.PasswordChanged != 0 && o.PasswordChanged.UTC().After(t)
}

// DirectoryMark says how far a controller of Active Directory had got when it was read. It is zero for other servers.
type DirectoryMark struct {
	Server     string `wire:"1"` // dsServiceName
	Invocation string `wire:"2"` // its invocationId, which a restore replaces
	USN        uint64 `wire:"3"` // highestCommittedUSN
}

// DirectorySet adds a directory, or replaces its fields and its password.
//
//wiregen:kind 140
type DirectorySet struct {
	Directory string        `wire:"1" hidden:"label" siem:"send"`
	Info      DirectoryInfo `wire:"2"`
	Secret    Secret        `wirebody:"inline"` // body
}

func (*DirectorySet) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Set up or changed the directory “{{.Directory}}”",
	}
}

// DirectoryRemoved removes a directory. Its accounts, groups and units stay as they are.
//
//wiregen:kind 141
type DirectoryRemoved struct {
	Directory string `wire:"1" hidden:"label" siem:"send"`
}

func (*DirectoryRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the directory “{{.Directory}}”",
	}
}

// DirectorySynced stands before changes that follow from a read of a directory. A large run has several.
//
//wiregen:kind 142
type DirectorySynced struct {
	Directory string        `wire:"1" hidden:"label" siem:"send"`
	Mark      DirectoryMark `wire:"2" hidden:"label"`
	Confirmed bool          `wire:"3" siem:"send"` // the run had stopped and asked, and Meta.By let it go on
}

func (*DirectorySynced) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
