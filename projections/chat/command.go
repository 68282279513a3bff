package chat

import (
	"fmt"
	"reflect"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/roles"
)

// Command is a request to change something. Decide turns it into events or refuses it. A command travels between nodes
// as bytes, so any node can accept it and the leader decides it. Code reads and writes its fields; their numbers are
// never reused.
type Command interface {
	Code(*wire.Coder)
}

// commands has one row for each command: its number, who may give it, and the function that decides it. Numbers travel
// between nodes of different versions and are never reused.
var commands = []row{
	command(1, users(roles.ActAsUser), (*decider).join),
	command(2, users(roles.ActAsUser), (*decider).part),
	command(3, users(roles.ActAsUser), (*decider).post),
	command(4, users(roles.ActAsUser), (*decider).readHistory),
	command(5, users(roles.ActAsUser), (*decider).publishSetting),
	command(6, users(roles.ActAsUser), (*decider).removeSetting),
	command(7, users(roles.ActAsUser), (*decider).readInvitations),
	command(8, users(roles.MessageRead), (*decider).searchMessages),
	command(9, users(roles.ActAsUser), (*decider).uploadFile),
	command(13, users(roles.ActAsUser), (*decider).downloadFile),
	command(14, users(roles.ActAsUser), (*decider).correct),

	command(10, admins(roles.PoolItself), (*decider).formPool),
	command(11, admins(roles.PoolItself), (*decider).startNode),
	command(12, admins(roles.PoolItself), (*decider).loseNode),

	command(20, admins(roles.CategoryChange), (*decider).createCategory),
	command(21, admins(roles.CategoryChange), (*decider).changeCategory),
	command(22, admins(roles.CategoryChange), (*decider).removeCategory),
	command(23, users(roles.RoomCreate), (*decider).createRoom),
	command(24, users(roles.RoomChange), (*decider).changeRoom),
	command(25, adminsBy("R4", roles.RoomRemove), (*decider).removeRoom),
	command(26, admins(roles.AddInChange), (*decider).createAddIn),
	command(27, admins(roles.AddInChange), (*decider).changeAddIn),
	command(28, admins(roles.AddInChange), (*decider).removeAddIn),

	command(30, admins(roles.UserChange), (*decider).createUser),
	command(31, admins(roles.UserChange), (*decider).changeUser),
	command(32, admins(roles.UserChange), (*decider).removeUser),
	command(33, admins(roles.UserChange), (*decider).createGroup),
	command(34, admins(roles.UserChange), (*decider).changeGroup),
	command(35, admins(roles.UserChange), (*decider).removeGroup),
	command(36, admins(roles.UserChange), (*decider).createUnit),
	command(37, admins(roles.UserChange), (*decider).changeUnit),
	command(38, admins(roles.UserChange), (*decider).removeUnit),
	command(39, admins(roles.UserChange), (*decider).importDirectory),

	command(40, adminsBy("R9", roles.MessageRemove), (*decider).removeMessages),
	command(41, adminsBy("R9", roles.MessageRemove), (*decider).clearRoom),
	command(42, admins(roles.LogRead), (*decider).recordRead),
	command(43, admins(roles.AdminChange), (*decider).issueToken),
	command(44, admins(roles.AdminChange), (*decider).revokeToken),
	command(45, admins(roles.DataImport), (*decider).importMessages),
	command(46, admins(roles.PoolItself), (*decider).recordRefusal),
	command(47, admins(roles.PoolItself), (*decider).removeFiles),
	command(48, admins(roles.DataImport), (*decider).importFile),

	command(50, admins(roles.PoolItself), (*decider).claimFeed),
	command(51, admins(roles.PoolItself), (*decider).cutFeed),
	command(52, admins(roles.PoolItself), (*decider).receiptFeed),
	command(53, admins(roles.FeedChange), (*decider).setFeed),
	command(54, admins(roles.FeedChange), (*decider).removeFeed),
	command(55, admins(roles.FeedPause), (*decider).pauseFeed),
	command(56, admins(roles.FeedPause), (*decider).resumeFeed),
	command(57, admins(roles.FeedChange), (*decider).shrinkCut),
	command(120, admins(roles.FeedChange), (*decider).releaseFeed),

	command(60, admins(roles.PolicyChange), (*decider).setPolicy),
	command(61, admins(roles.PolicyChange), (*decider).removePolicy),
	command(62, admins(roles.PolicyGrant), (*decider).grantPolicy),
	command(63, admins(roles.ConfigurationChange), (*decider).setConfiguration),
	command(64, admins(roles.ConfigurationChange), (*decider).removeConfiguration),
	command(65, admins(roles.ComplianceChange), (*decider).setCompliance),
	command(66, admins(roles.ComplianceChange), (*decider).removeCompliance),
	command(67, admins(roles.AdminChange), (*decider).changeAdmin),
	command(68, admins(roles.EndpointChange), (*decider).setEndpoint),
	command(69, admins(roles.EndpointChange), (*decider).removeEndpoint),
	command(70, admins(roles.PoolChange), (*decider).setActiveServers),
	command(71, admins(roles.PoolChange), (*decider).placePool),

	command(72, admins(roles.HoldChange), (*decider).setHold),
	command(73, admins(roles.HoldChange), (*decider).releaseHold),
	command(74, adminsBy("R9", roles.MessageRemove), (*decider).purgeMessages),
	command(75, adminsBy("R9", roles.MessageRemove), (*decider).eraseTexts),
	command(170, adminsBy("R9", roles.MessageRemove), (*decider).hideMessages),

	command(160, admins(roles.WallChange), (*decider).setWall),
	command(161, admins(roles.WallChange), (*decider).removeWall),
	command(162, admins(roles.WallChange), (*decider).chooseSide),
	command(163, admins(roles.WallChange), (*decider).askCrossing),
	command(164, admins(roles.WallChange), (*decider).approveCrossing),
	command(165, admins(roles.WallChange), (*decider).endCrossing),
	command(166, admins(roles.PoolItself), (*decider).endCrossings),

	command(84, admins(roles.KeyRotate), (*decider).rotateSigningKey),
	command(85, admins(roles.PoolItself), (*decider).recordRecovery),
	command(86, admins(roles.PoolItself), (*decider).raiseFormat),
	command(87, admins(roles.PoolItself), (*decider).renewCommandKey),
	command(88, admins(roles.PoolItself), (*decider).chooseVoters),
	command(89, admins(roles.PoolChange), (*decider).finishUpgrade),

	command(100, users(roles.ActAsUser), (*decider).signIn),
	command(101, users(roles.UserChange), (*decider).signOut),
	command(102, admins(roles.PoolItself), (*decider).closeSignIns),
	command(103, admins(roles.PoolItself), (*decider).recordRefusedSignIns),
	command(104, admins(roles.UserChange), (*decider).unbindAccount),
	command(153, admins(roles.UserChange), (*decider).issuePasswordLink),

	command(205, users(roles.ActAsUser), (*decider).addFactor),
	command(206, users(roles.ActAsUser), (*decider).renewRecoveryCodes),
	command(207, users(roles.ActAsUser), (*decider).removeFactor),
	command(208, users(roles.ActAsUser), (*decider).recordRefusedFactor),
	command(209, admins(roles.UserChange), (*decider).resetFactors),
	command(210, admins(roles.AdminChange), (*decider).setFactorRule),

	command(211, users(roles.ActAsUser), (*decider).subscribePush),

	command(110, admins(roles.DataImport), (*decider).importFormerAddresses),

	command(130, users(roles.ActAsUser), (*decider).changeMark),
	command(148, users(roles.ActAsUser), (*decider).setPreferences),
	command(149, users(roles.ActAsUser), (*decider).markAllRead),
	command(150, users(roles.ActAsUser), (*decider).openDirect),

	command(140, admins(roles.DirectoryChange), (*decider).setDirectory),
	command(141, admins(roles.DirectoryChange), (*decider).removeDirectory),
	command(142, admins(roles.PoolItself), (*decider).syncDirectory),

	command(143, users(roles.ActAsUser), (*decider).react),
	command(144, users(roles.ActAsUser), (*decider).setPin),
	command(145, users(roles.ActAsUser), (*decider).readMessages),
	command(195, users(roles.PoolRead), (*decider).queryLeader),

	command(175, admins(roles.AdminChange), (*decider).setApprovals),
	command(176, admins(roles.ApprovalDecide), (*decider).askApproval),
	command(177, admins(roles.ApprovalDecide), (*decider).approve),
	command(178, admins(roles.ApprovalDecide), (*decider).dropApproval),
}

// row is one command of the table.
type row struct {
	number uint16
	right  Right
	of     reflect.Type
	empty  func() Command
	decide func(*decider, Command) (Decision, error)
}

// command makes a row. The type of the command is that of decide's argument.
func command[T any, C interface {
	*T
	Command
}](number uint16, right Right, decide func(*decider, C) (Decision, error)) row {
	return row{number, right, reflect.TypeFor[C](), func() Command { return C(new(T)) },
		func(d *decider, c Command) (Decision, error) { return decide(d, c.(C)) }}
}

var byNumber, byType = map[uint16]*row{}, map[reflect.Type]*row{}

// The table refers to these maps, because an approval decides other commands.
func init() {
	for i := range commands {
		byNumber[commands[i].number], byType[commands[i].of] = &commands[i], &commands[i]
	}
}

// rowOf returns the row of a command, nil if it is in no table.
func rowOf(c Command) *row { return byType[reflect.TypeOf(c)] }

// Right says who may give a command. Decide checks it first, and the admin API checks it for routes that lead to a command.
type Right struct {
	Users bool         // users may give it; their rights in the room or category decide
	Admin roles.Action // what an administrator must be allowed to do; roles.ActAsUser and roles.PoolItself allow no administrator
	rule  string       // the rule that a user breaks who may not give it
}

func users(a roles.Action) Right                 { return Right{Users: true, Admin: a, rule: RuleRole} }
func admins(a roles.Action) Right                { return adminsBy(RuleRole, a) }
func adminsBy(rule string, a roles.Action) Right { return Right{Admin: a, rule: rule} }

// RightOf returns who may give a command.
func RightOf(c Command) Right {
	if r := rowOf(c); r != nil {
		return r.right
	}
	return Right{}
}

// RuleRole is the rule that an administrator needs a role for each action (package roles).
const RuleRole = "A1"

// entitled refuses a command from a caller who may never give it. What a user may do in a room is checked later.
func (r *Request) entitled() error {
	row := rowOf(r.Command)
	if row == nil {
		return Refuse(CodeUnsupported, "this node does not know the command %T: upgrade it to the version of the other nodes", r.Command)
	}
	rule := RuleRole
	switch {
	case !r.Trusted && !row.right.Users:
		rule = row.right.rule
	case r.lacksRight(row.right.Admin):
	default:
		return nil
	}
	return Refuse(CodeForbidden, "%s", roles.Denial(string(r.By), row.right.Admin)).Breaks(rule, r.By)
}

// Origin says who gave a command and where it entered the pool.
type Origin struct {
	By          event.Principal
	Endpoint    event.Endpoint
	Node        event.NodeID
	Incarnation event.Incarnation
	ID          event.CommandID // identifies a retry; zero: the command is idempotent or never retried
	Trusted     bool            // given by an administrator or the pool itself: rights in rooms are not checked
	Roles       roles.Set       // set by AsAdministrator and AsPool, together with Trusted
	Proven      event.Offset    // of the state against which the credentials of By were checked; 0: there were none
	Key         Key             // that the client has sent with the request, if any
	Reason      string          // that an administrator gives for a change, if any; since format 0.3
	Configured  Credentials     // of the node that has admitted an administrator
	Stale       bool            // it comes from a console whose sign-in is not fresh: see RuleFreshSignIn
}

func (o *Origin) code(c *wire.Coder) {
	wire.Str(c, 1, &o.By)
	wire.Str(c, 2, &o.Endpoint)
	wire.Str(c, 3, &o.Node)
	wire.Uint(c, 4, &o.Incarnation)
	c.Fixed(5, o.ID[:])
	c.Bool(6, &o.Trusted)
	wire.Uint(c, 7, &o.Roles)
	wire.Uint(c, 10, &o.Proven)
	c.Fixed(11, o.Key.Name[:])
	c.Fixed(12, o.Key.Request[:])
	c.Bool(13, &o.Key.Step)
	wire.Str(c, 14, &o.Reason)
	wire.Str(c, 15, &o.Configured)
	c.Bool(20, &o.Stale)
}

// Request is a command with its origin. Nodes queue, forward and decide requests.
type Request struct {
	Origin
	Command Command
}

// Code reads or writes the request: field 1 is the origin, 2 the number of the command, 3 the command.
func (r *Request) Code(c *wire.Coder) {
	c.Sub(1, r.Origin.code)
	var n uint16
	if !c.Reading() {
		n = rowOf(r.Command).number
	}
	wire.Uint(c, 2, &n)
	if c.Reading() {
		row := byNumber[n]
		if row == nil {
			c.Fail(fmt.Errorf("this node does not know the command with the number %d: upgrade it to the version of the other nodes: %w", n, ErrUnsupported))
			return
		}
		r.Command = row.empty()
	}
	c.Sub(3, r.Command.Code)
}

// Result is what the caller gets besides the offset of the events.
type Result struct {
	Duplicate bool `wire:"1"` // the command took effect before; there is no new event
	// rooms of a batch that were refused, or rooms of a search that show no history
	Refused   []Refusal        `wire:"2"`
	Room      event.RoomID     `wire:"3"` // created or changed
	Category  event.CategoryID `wire:"4"`
	MessageID uint64           `wire:"5"` // of a post
	First     uint64           `wire:"6"` // range of message ids (history) or offsets (feed cut)
	Last      uint64           `wire:"7"`
	Epoch     uint64           `wire:"8"`
	Version   uint64           `wire:"9"`  // of a setting
	Offset    event.Offset     `wire:"10"` // of a duplicate: the last event that the command led to the first time
	Group     event.GroupID    `wire:"11"`
	Unit      event.UnitID     `wire:"12"`
	Changed   uint64           `wire:"13"` // rows of an import that changed something
	AddIn     event.AddInID    `wire:"14"`
	Token     event.TokenID    `wire:"15"`
	File      event.FileID     `wire:"16"`
	// where approvals are off: how the command of an administrator lowers coverage, in words
	Lowered []string `wire:"20"`
}

// Outcome is the result of a command that is committed.
type Outcome struct {
	Offset event.Offset // of the command's last event; the end of the log if it needed none
	At     event.Time
	Result Result
}

// Reply is an outcome or a refusal, as it travels back to the node that forwarded the request.
type Reply struct {
	Outcome Outcome
	Refusal *Refusal
}

// Code reads or writes the reply.
func (r *Reply) Code(c *wire.Coder) {
	wire.Uint(c, 1, &r.Outcome.Offset)
	wire.Int(c, 2, &r.Outcome.At)
	c.Sub(3, r.Outcome.Result.Code)
	if c.Reading() {
		var f Refusal
		c.Sub(4, f.code)
		if f.Code != "" {
			r.Refusal = &f
		}
	} else if r.Refusal != nil {
		c.Sub(4, r.Refusal.code)
	}
}
