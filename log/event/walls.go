package event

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
	Name   string    `wire:"1" hidden:"label"`
	A, B   Principal `wire:"2,3"` // an account, a group, a unit or a domain. An account is followed to a new address
	Exempt []RoomID  `wire:"4"`   // rooms that both sides may read, ascending
}

// WallSet puts up a wall, or replaces its exemptions.
type WallSet struct {
	Wall WallID   `wire:"1"`
	Info WallInfo `wire:"2"`
}

// WallRemoved takes a wall down. Its rooms belong to no side any more.
type WallRemoved struct {
	Wall WallID `wire:"1"`
	Name string `wire:"2" hidden:"label"`
}

// Claim gives rooms to a side of a wall, or freezes them.
type Claim struct {
	Wall  WallID   `wire:"1"`
	Side  Side     `wire:"2"`
	Rooms []RoomID `wire:"3"`
}

// RoomsSided says which side of a wall rooms belong to from now on. Meta.Room is set if it is about one room.
type RoomsSided struct {
	Claims []Claim `wire:"1"`
	Chosen bool    `wire:"2"` // an administrator has decided about frozen rooms
}

// CrossingAsked applies for letting a person into the room Meta.Room, through the walls that keep them out.
type CrossingAsked struct {
	User   Principal `wire:"1"`
	Walls  []WallID  `wire:"2"`
	Until  Time      `wire:"3"`
	Reason string    `wire:"4" hidden:"body"`
}

// CrossingApproved lets the person of a CrossingAsked into the room Meta.Room.
type CrossingApproved struct {
	User      Principal `wire:"1"`
	GivesRole bool      `wire:"2"` // the person becomes a member for the time of the crossing
}

// CrossingEnded ends a crossing into the room Meta.Room, or the application for it.
type CrossingEnded struct {
	User    Principal `wire:"1"`
	Expired bool      `wire:"2"` // its time is over; else an administrator has ended it
}

func (*WallSet) Kind() Kind          { return KindWallSet }
func (*WallRemoved) Kind() Kind      { return KindWallRemoved }
func (*RoomsSided) Kind() Kind       { return KindRoomsSided }
func (*CrossingAsked) Kind() Kind    { return KindCrossingAsked }
func (*CrossingApproved) Kind() Kind { return KindCrossingApproved }
func (*CrossingEnded) Kind() Kind    { return KindCrossingEnded }
