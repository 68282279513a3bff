package rooms

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// CreateRoom creates a room. An empty ID gets a new one. Only administrators can limit its files.
type CreateRoom struct {
	ID     event.RoomID   `wire:"1"`
	Info   event.RoomInfo `wire:"2"`
	Access []event.Access `wire:"3"`

	FormerMembers []event.Party `wire:"4"` // see event.RoomCreated; only administrators can name them

	Restores bool `wire:"5"` // an import gives roles that rules R1, R5 and R6 would refuse today
	Imported bool `wire:"6"` // the roles come from an import. They are no news, so nobody is invited
}

// ChangeRoom replaces the fields of a room and sets the roles of the listed principals. Empty fields for category,
// type, privacy and invitations keep their values, and so does the limit for files unless an administrator changes the room.
// Revision 0 skips the check for a concurrent change.
type ChangeRoom struct {
	ID       event.RoomID   `wire:"1"`
	Info     event.RoomInfo `wire:"2"`
	Access   []event.Access `wire:"3"`
	Revision event.Offset   `wire:"4"`
	Restores bool           `wire:"5"` // as in CreateRoom
	Imported bool           `wire:"6"` // as in CreateRoom

	// SharesHistory says that the manager knows that new guests can read the room's earlier messages.
	SharesHistory bool `wire:"7"`
}

// RemoveRoom removes a room with its messages.
type RemoveRoom struct {
	ID   event.RoomID `wire:"1"`
	Look Look         `wire:"2"`
	// OnlyUnused refuses the removal of a room that has ever had a message. Only nodes of the previous release send it.
	OnlyUnused bool `wire:"3"`
	// ReadUnlogged says that Look also covers the messages that are hidden, or were posted while the history was off.
	ReadUnlogged bool `wire:"4"`
}

// RoomAddress returns the SIP address of a room for ordinary SIP clients.
func RoomAddress(domain string, id event.RoomID) string {
	return "sip:" + state.RoomUser + string(id) + "@" + domain
}

// checkRoom refuses invalid fields, and trims the name. addIn is the room's present add-in.
//
// Rule R11: A room either inherits the setting for invitations from its category, or turns invitations off. A room
// cannot turn invitations on if the category has them off.
// Source: features.
//
// Rule R12: The name of a room is unique in the pool, regardless of case. A room may have the name of a category.
// Categories, feeds, add-ins, legal holds and information barriers need unique names too. So do endpoint addresses and
// tokens. Each scope has at most one policy.
// Source: New-CsPersistentChatRoom; SDK PersistentChatErrorCode, DuplicateRoomName.
func (d Decider) checkRoom(id event.RoomID, info *event.RoomInfo, addIn string) error {
	info.Name = strings.TrimSpace(info.Name)
	if err := rules.CheckTitle("room", info.Name, rules.MaxNameCharacters); err != nil {
		return refusal.AsRefusal(err).InField("name")
	}
	if other, taken := d.State.RoomByName(info.Name); taken && other.ID != id {
		return refusal.InRoom(id, refusal.CodeConflict,
			"cannot save room %q: another room has this name",
			info.Name).Breaks("R12", "").InField("name")
	}
	if err := rules.CheckText("the description of the room", info.Description, rules.MaxNameCharacters); err != nil {
		return refusal.AsRefusal(err).InField("description")
	}
	if err := rules.CheckText("the topic of the room", info.Topic, rules.MaxTopicCharacters); err != nil {
		return refusal.AsRefusal(err).InField("topic")
	}
	if err := rules.CheckLine("the imported id of the room", string(info.ImportedID), rules.MaxNameBytes); err != nil {
		return err
	}
	if info.AddIn != "" && info.AddIn != addIn { // the present add-in may be one from before add-ins were registered
		if _, ok := d.State.Reg.AddIn(event.AddInID(info.AddIn)); !ok {
			return refusal.InRoom(id, refusal.CodeNotFound, "cannot save room %q: there is no add-in %q", info.Name, info.AddIn)
		}
	}
	switch info.Type {
	case event.RoomNormal, event.RoomAuditorium:
	default:
		return refusal.InRoom(id, refusal.CodeInvalid,
			"cannot save room %q: the type is %q; use normal or auditorium",
			info.Name, info.Type).InField("type")
	}
	switch info.Privacy {
	case event.PrivacyOpen, event.PrivacyClosed, event.PrivacySecret:
	default:
		return refusal.InRoom(id, refusal.CodeInvalid,
			"cannot save room %q: the privacy is %q; use open, closed or secret",
			info.Name, info.Privacy).InField("privacy")
	}
	switch info.Invitations {
	case event.InvitationsInherit, event.InvitationsFalse:
	default:
		return refusal.InRoom(id, refusal.CodeInvalid,
			"cannot save room %q: the setting for invitations is %q; use %q or %q",
			info.Name, info.Invitations, event.InvitationsInherit, event.InvitationsFalse).Breaks("R11", "").
			InField("invitations")
	}
	return nil
}

// CreateRoom decides a new room.
//
// Rule R2: Administrators can create rooms. Users whom a category lists as creators can create rooms in it, if the
// category admits them. A user who creates a room becomes its manager, but not a member.
// Source: cmdlets; SDK guide.
//
// Rule R3: By default, a new room is closed, is not an auditorium, and inherits the category's setting for invitations.
// Nobody but its creator (R2) has a role in it. The creator can choose other values.
// Source: features; New-CsPersistentChatRoom.
func (d Decider) CreateRoom(c *CreateRoom) (rules.Decision, error) {
	info := c.Info
	cat := d.State.CategoryTable.Get(info.Category)
	if !d.Trusted {
		u, err := d.Actor()
		if err != nil {
			return rules.Decision{}, err
		}
		if cat == nil || !d.State.Creates(cat, u) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden, "cannot create the room: %s may not create rooms in category %q; an administrator can allow it", d.By, info.Category).Breaks("R2", d.By)
		}
	}
	if cat == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot create the room: there is no category %q", info.Category)
	}
	raw, err := d.FreshID("create the room", string(c.ID))
	if err != nil {
		return rules.Decision{}, err
	}
	id := event.RoomID(raw)
	if d.State.RoomTable.Get(id) != nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot create the room: there is already one with the id %s", id)
	}
	info.Type = Or(info.Type, event.RoomNormal)
	if cat.Info.Guests {
		info.Privacy = Or(info.Privacy, event.PrivacySecret)
	}
	info.Privacy = Or(info.Privacy, event.PrivacyClosed)
	info.Invitations = Or(info.Invitations, event.InvitationsInherit)
	if err := d.checkDirect(id, nil, &info, c.Access); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkRoom(id, &info, ""); err != nil {
		return rules.Decision{}, err
	}
	access := c.Access
	if !d.Trusted {
		info.FileQuota, info.ImportedID = 0, ""
		access = withManager(access, d.By)
	}
	if err := d.checkInvited(id, &info, access, c.Imported); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkAccess(id, &info, cat, access, c.Restores); err != nil {
		return rules.Decision{}, err
	}
	for _, former := range c.FormerMembers {
		isAddress := state.IsUser(former.User) &&
			rules.CheckLine("former member", string(former.User), rules.MaxPrincipalBytes) == nil
		if !d.Trusted || !isAddress {
			return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
				"cannot create the room: %.80q cannot be a former member", former.User)
		}
	}
	created := &event.RoomCreated{Info: info, Access: access, FormerMembers: c.FormerMembers}
	created.NewTopic, created.NewDescription = retold(&event.RoomInfo{}, &info)
	out, err := d.One(id, created, rules.Result{Room: id})
	if !c.Imported {
		out.Events = d.invite(out.Events, id, &info, cat, access)
	}
	return out, err
}

// retold says which texts of a room are new. An event must say so, because readers may not have the texts before it.
func retold(old, now *event.RoomInfo) (topic, description bool) {
	return old.Topic != now.Topic, old.Description != now.Description
}

func Or[T ~string](v, def T) T {
	if v == "" {
		return def
	}
	return v
}

// ChangeRoom replaces the fields, and ends the sessions of users who lose the right to be in the room.
//
// Rule R4: A manager can change everything in the room except its category, and can disable and enable the room. Only
// administrators can remove a room.
// Source: cmdlets; Remove-CsPersistentChatRoom.
//
// Rule R10: An administrator can move a room to another category. A manager of the room can move it too, if the manager
// is a creator in the new category and A6 allows it. Users and groups that the new category does not allow lose their
// roles. Users whom the new category does not admit leave the room.
// Source: cmdlets; SDK BeginChangeParentCategory.
func (d Decider) ChangeRoom(c *ChangeRoom) (rules.Decision, error) {
	r := d.State.RoomTable.Get(c.ID)
	if r == nil {
		return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeNotFound, "cannot change the room: there is no room %s", c.ID)
	}
	info := c.Info
	info.Category = Or(info.Category, r.Info.Category)
	info.Type = Or(info.Type, r.Info.Type)
	info.Privacy = Or(info.Privacy, r.Info.Privacy)
	info.Invitations = Or(info.Invitations, r.Info.Invitations)
	if r.Info.ImportedID != "" || !d.Trusted {
		info.ImportedID = r.Info.ImportedID
	}
	moves := info.Category != r.Info.Category
	cat := d.State.CategoryTable.Get(info.Category)
	if !d.Trusted {
		u, err := d.Actor()
		if err != nil {
			return rules.Decision{}, err
		}
		rights := d.State.RightsOf(r, u)
		if state.AccessOf(r).Gate.Hides(rights) {
			return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeNotFound, "cannot change the room: there is no room %s", c.ID)
		}
		if !rights.Manage {
			return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeForbidden, "cannot change room %s: only its managers can, and %s is not one", c.ID, d.By).Breaks("R4", d.By)
		}
		info.FileQuota = r.Info.FileQuota
		if moves && (cat == nil || !d.State.Creates(cat, u)) {
			return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeForbidden, "cannot move room %s: %s may not create rooms in category %q; an administrator can allow it", c.ID, d.By, info.Category).Breaks("R10", d.By)
		}
	}
	if cat == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot change room %s: there is no category %q", c.ID, info.Category)
	}
	if err := refusal.Changed("room "+r.Info.Name, "room get", c.Revision, r.Revision); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkDirect(c.ID, &r.Info, &info, c.Access); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkRoom(c.ID, &info, r.Info.AddIn); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkInvited(c.ID, &info, c.Access, c.Imported); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkAccess(c.ID, &info, cat, c.Access, c.Restores); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkHistoryWarning(c); err != nil {
		return rules.Decision{}, err
	}
	roles := make(map[event.Principal]event.Role, len(c.Access))
	for _, a := range c.Access {
		roles[a.Principal] = a.Role
	}
	if !d.Trusted && !keepsManager(d.State, r.ID, roles) {
		return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeInvalid, "cannot save room %q: it needs a manager; add another one first", info.Name).Breaks(RuleManager, "")
	}
	access := c.Access
	if moves || info.Type != r.Info.Type {
		access = d.fitting(r.ID, &info, cat, access, roles)
	}
	change := &event.RoomChanged{Info: info, Access: access}
	change.NewTopic, change.NewDescription = retold(&r.Info, &info)
	out, err := d.One(c.ID, change, rules.Result{Room: c.ID})
	if moves || info.Disabled || info.Privacy != r.Info.Privacy || len(access) > 0 {
		out.Events = d.Kick(out.Events, r.ID, &info, cat, roles)
	}
	if !c.Imported {
		out.Events = d.invite(out.Events, r.ID, &info, cat, c.Access)
	}
	return out, err
}

// checkInvited refuses roles for people who need an invitation as guests first. An import gives the roles of the past.
func (d Decider) checkInvited(id event.RoomID, info *event.RoomInfo, access []event.Access, imported bool) error {
	if imported || info.Direct != 0 || !d.State.CategoryTable.Get(info.Category).Info.Guests {
		return nil
	}
	for _, a := range access {
		if losesRole := d.State.Role(id, a.Principal)&^a.Role != 0; a.Role == 0 || losesRole {
			continue
		}
		if err := d.State.CheckInvited(a.Principal, d.Env.At); err != nil {
			return err
		}
	}
	return nil
}

// RuleGuestHistory is the rule for earlier messages and guests.
const RuleGuestHistory = "G7"

// checkHistoryWarning refuses to add a guest without a confirmation.
//
// Rule G7: A manager must confirm that a new guest gets the room's earlier messages.
func (d Decider) checkHistoryWarning(c *ChangeRoom) error {
	if d.Trusted || c.SharesHistory || d.State.LastMessage(c.ID) == 0 {
		return nil
	}
	for _, a := range c.Access {
		if a.Role&^d.State.Role(c.ID, a.Principal)&event.RoleMember != 0 && d.State.IsGuest(a.Principal) {
			const text = "%s is a guest, and could read all earlier messages of the room; " +
				"confirm that in the web client"
			return refusal.InRoom(c.ID, refusal.CodeConflict, text, a.Principal.Address()).
				Breaks(RuleGuestHistory, a.Principal)
		}
	}
	return nil
}

// RuleManager is the rule for a room's last manager.
const RuleManager = "R21"

// keepsManager reports whether a room has a manager after these changes of roles.
//
// Rule R21: Only an administrator can remove the last manager of a room.
func keepsManager(s *state.State, room event.RoomID, roles map[event.Principal]event.Role) bool {
	for _, role := range roles {
		if role&event.RoleManager != 0 {
			return true
		}
	}
	for a := range s.Access(room) {
		if _, changed := roles[a.Principal]; !changed && a.Role&event.RoleManager != 0 {
			return true
		}
	}
	return false
}

// fitting extends the changes of roles as a move or a change of type requires: principals outside the new category lose
// their roles (R10), and a room that is no auditorium has no presenters.
func (d Decider) fitting(room event.RoomID, info *event.RoomInfo, cat *state.CategoryRow, access []event.Access,
	roles map[event.Principal]event.Role) []event.Access {
	access = append([]event.Access(nil), access...)
	for a := range d.State.Access(room) {
		if _, changed := roles[a.Principal]; changed {
			continue
		}
		role := a.Role
		if info.Type != event.RoomAuditorium {
			role &^= event.RolePresenter
		}
		if !cat.Covers(a.Principal, d.State.Dir.ReachOf(a.Principal, nil)) {
			role = 0
		}
		if role != a.Role {
			access = append(access, event.Access{Principal: a.Principal, Role: role})
			roles[a.Principal] = role
		}
	}
	return access
}

// RemoveRoom removes a room; only administrators may (R4). The sessions end before the room does, so that the log still
// says where the users were.
func (d Decider) RemoveRoom(c *RemoveRoom) (rules.Decision, error) {
	r := d.State.RoomTable.Get(c.ID)
	if r == nil {
		return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeNotFound, "cannot remove the room: there is no room %s", c.ID)
	}
	if err := d.mayRemove(c); err != nil {
		return rules.Decision{}, err
	}
	if c.OnlyUnused && d.State.LastMessage(c.ID) > 0 {
		return rules.Decision{}, refusal.InRoom(c.ID, refusal.CodeConflict,
			"cannot remove room %s: somebody has just written in it", c.ID)
	}
	var out rules.Decision
	for x := range d.State.SessionsIn(c.ID) {
		out.Events = append(out.Events, d.Parted(&x, event.PartDisabled))
	}
	if d.State.LastMessage(c.ID) > 0 {
		out.Events = append(out.Events, d.Draft(c.ID, &event.MessagesRemoved{Until: d.LogTime()}))
	}
	out.Events = append(out.Events, d.Draft(c.ID, &event.RoomRemoved{Name: r.Info.Name}))
	out.Result.Room = c.ID
	return out, nil
}
