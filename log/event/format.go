package event

import (
	"cmp"

	"golang.org/x/mod/semver"
)

// The formats of the stored data, in the form of the tag since. Each has the number of the release that introduced it.
// A pool uses a format from its first event, or from FormatRaised. Pools of 0.1 and 0.2 name no format. The files of
// feeds, eDiscovery exports and proofs keep Format03.
const (
	Format03 = "v0.3"
	Format04 = "v0.4"
	Format05 = "v0.5"
	Format06 = "v0.6"
	Format07 = "v0.7"
	Format08 = "v0.8"
)

// This version reads all formats, and decides commands in two.
const (
	// NewestFormat is the format of new pools. Others use it once an operator has finished their upgrade.
	NewestFormat = Format08
	// PreviousFormat is the format of a rolling upgrade, in which nodes can go back to the previous release.
	PreviousFormat = Format07
)

// Supported reports whether this version can read a format.
func Supported(format string) bool { return semver.Compare(format, NewestFormat) <= 0 }

// OldestRelease returns the oldest release that may open data with this event, such as v0.4. It is empty for most
// events. Format 0.3 alone requires nothing, because releases 0.2 and 0.3 cannot be refused separately.
func OldestRelease(e Event) string {
	var release string
	switch v := e.(type) {
	case *PoolFormed:
		release = v.Format
	case *FormatRaised:
		release = cmp.Or(v.Oldest, v.Format)
	default:
		return ""
	}
	if semver.Compare(release, Format04) < 0 {
		return ""
	}
	return semver.MajorMinor(release)
}

// FormatRaised says that all members of the pool know a format, and that the following events have it. Nodes of earlier
// versions cannot take part any more.
//
//wiregen:kind 86
type FormatRaised struct {
	Format string `wire:"1" siem:"send"`
	// Oldest is the oldest release that may open the data. It is set if the pool has skipped the release of Format.
	Oldest string `wire:"2" json:",omitempty" since:"v0.4"`
}

func (*FormatRaised) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// CommandKeySet sets the key with which the ids of the following commands are encrypted in Meta.Command. An id is a hash of
// what the client sent, so without a key it would confirm a guessed text.
//
//wiregen:kind 87
type CommandKeySet struct {
	Key []byte `wirebody:"1"` // body: for AES-128. It is erased when no command with it is remembered any more
}

func (*CommandKeySet) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
