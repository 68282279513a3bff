package event

import (
	"fmt"
	"hash/fnv"
)

// WallID is the GUID of a wall, same form as RoomID.
type WallID string

// Side is a set of the two sides of a wall.
type Side uint8

// The sides. A room of both is frozen.
const (
	SideA Side = 1 << iota
	SideB
	SideBoth = SideA | SideB
)

// WallInfo has the fields of a wall. Only Exempt can change.
type WallInfo struct {
	Name string `wire:"1" hidden:"label" siem:"send"`
	// an account, a group, a unit or a domain. An account is followed to a new address
	A, B   Principal `wire:"2,3" siem:"send"`
	Exempt []RoomID  `wire:"4" siem:"send"` // rooms that both sides may read, ascending
}

// WallSet puts up a wall, or replaces its exemptions.
//
//wiregen:kind 160
type WallSet struct {
	Wall WallID   `wire:"1" siem:"send"`
	Info WallInfo `wire:"2" siem:"send"`
}

func (*WallSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicWalls, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// WallRemoved takes a wall down. Its rooms belong to no side any more.
//
//wiregen:kind 161
type WallRemoved struct {
	Wall WallID `wire:"1" siem:"send"`
	Name string `wire:"2" hidden:"label" siem:"send"`
}

func (*WallRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicWalls, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the information barrier “{{.Name}}”",
	}
}

// Claim gives rooms to a side of a wall, or freezes them.
type Claim struct {
	Wall  WallID   `wire:"1" siem:"send"`
	Side  Side     `wire:"2" siem:"send"`
	Rooms []RoomID `wire:"3" siem:"send"`
}

// RoomsSided says which side of a wall rooms belong to from now on. Meta.Room is set if it is about one room.
//
//wiregen:kind 162
type RoomsSided struct {
	Claims []Claim `wire:"1" siem:"send"`
	Chosen bool    `wire:"2" siem:"send"` // an administrator has decided about frozen rooms
}

func (*RoomsSided) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicWalls, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// CrossingAsked applies for letting a person into the room Meta.Room, through the walls that keep them out.
//
//wiregen:kind 163
type CrossingAsked struct {
	User   Principal `wire:"1" siem:"send"`
	Walls  []WallID  `wire:"2" siem:"send"`
	Until  Time      `wire:"3" siem:"send"`
	Reason string    `wire:"4" hidden:"body"`
}

func (*CrossingAsked) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicWalls, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom,
		Sentence: "Applied for {{name .User}} to cross an information barrier until {{minute .Until}}",
		Reason:   "{{.Reason}}",
		About:    about(func(e *CrossingAsked) Principal { return e.User }),
	}
}

// CrossingApproved lets the person of a CrossingAsked into the room Meta.Room.
//
//wiregen:kind 164
type CrossingApproved struct {
	User      Principal `wire:"1" siem:"send"`
	GivesRole bool      `wire:"2" siem:"send"` // the person becomes a member for the time of the crossing
}

func (*CrossingApproved) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicWalls, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Approved the crossing of {{name .User}}",
		About: about(func(e *CrossingApproved) Principal { return e.User }),
	}
}

// CrossingEnded ends a crossing into the room Meta.Room, or the application for it.
//
//wiregen:kind 165
type CrossingEnded struct {
	User    Principal `wire:"1" siem:"send"`
	Expired bool      `wire:"2" siem:"send"` // its time is over; else an administrator has ended it
}

func (*CrossingEnded) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicWalls, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Ended the crossing of {{name .User}}, " +
			"{{if .Expired}}whose time was over{{else}}or the application for it{{end}}",
		About: about(func(e *CrossingEnded) Principal { return e.User }),
	}
}

// Attempt says what a user has tried across an information barrier.
type Attempt string

// The attempts.
const (
	AttemptRoom         Attempt = "room"         // to enter, read, write to or change a room
	AttemptConversation Attempt = "conversation" // to begin a direct conversation
	AttemptMembers      Attempt = "members"      // to bring people into a room
)

// WallRefused says that information barriers have stopped the user Meta.By. Meta.Room is set if the room exists. The
// same attempt is recorded once an hour.
//
//wiregen:kind 253
type WallRefused struct {
	Walls   []WallID    `wire:"1" siem:"send"`
	Attempt Attempt     `wire:"2" siem:"send"`
	People  []Principal `wire:"3" siem:"send"` // the others whom the barriers have kept apart
	AtLimit bool        `wire:"4" siem:"send"` // further attempts of the user in this hour are not recorded
}

// Fingerprint is the same for equal attempts in a room.
func (e *WallRefused) Fingerprint(room RoomID) uint64 {
	sum := fnv.New64a()
	sum.Write(fmt.Appendln(nil, room, e.Walls, e.Attempt, e.People))
	return sum.Sum64()
}

func (*WallRefused) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: TopicWalls | TopicRefusals, Content: NoContent,
		Body:  NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsClosedRoom,
		Sentence: "Was stopped by an information barrier from {{if eq .Attempt `room`}}using the room" +
			"{{else if eq .Attempt `conversation`}}beginning a conversation with {{name .People}}" +
			"{{else}}bringing {{name .People}} into a room{{end}}" +
			"{{if .AtLimit}}; further attempts in that hour are not recorded{{end}}",
	}
}
