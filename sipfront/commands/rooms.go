package commands

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/blocks"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// change submits a change of a room and answers with the room after the change.
func (d *Desk) change(k *Call, room event.RoomID, cmd chat.Command) {
	submit := d.SubmitText
	if submit == nil {
		submit = d.Pool.Submit
	}
	submit(chat.Request{Origin: k.origin(room), Command: cmd}, func(o chat.Outcome, err error) {
		if err != nil {
			k.fail(chat.AsRefusal(err))
			return
		}
		k.Reply(o.Offset, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
			// The room was removed meanwhile, or the user may not see it any more. The change was successful.
			r, refusal := d.seen(st, o.Result.Room, k)
			if refusal != nil {
				return &xccos.Data{Chans: []xccos.ChanIB{{URI: chat.RoomURI(st.Domain(), o.Result.Room)}}}, nil
			}
			return blocks.RoomFor(st, &r, k.user()), nil
		})
	})
}

// create creates a room (docs/reference/rules.md, R2 and R3). Missing fields get the defaults of Microsoft's server.
func (d *Desk) create(k *Call) {
	st, c := d.Pool.State(), &k.data().Chans[0]
	var info event.RoomInfo
	refusal := fields(st, c, &info)
	access, bad := roles(st, c.Roles, "")
	if refusal := cmp.Or(refusal, bad); refusal != nil {
		k.fail(refusal)
		return
	}
	info.Name, info.Description = strings.Clone(c.Name), strings.Clone(c.Description)
	info.Disabled = strings.EqualFold(c.Disabled, "true")
	d.change(k, "", &chat.CreateRoom{Info: info, Access: access})
}

// manageable returns the room of a change, if the user may know of it.
func (d *Desk) manageable(k *Call) (st *chat.State, r chat.Room, refusal *chat.Refusal) {
	st = d.Pool.State()
	id, refusal := RoomOf(st, k.data().Chans[0].URI)
	if refusal == nil {
		r, refusal = d.seen(st, id, k)
	}
	return st, r, refusal
}

// modify changes fields of a room. The change is based on the room as this node knows it, and the rules get the
// revision of that state. If the room has changed since, the client must read it again (R13), so nobody's change is
// lost. If a client repeats a change because it got no answer, that state may be old because of the change itself;
// this is the same command and gets the same answer as the first time.
func (d *Desk) modify(k *Call) {
	st, r, refusal := d.manageable(k)
	c := &k.data().Chans[0]
	info := r.Info
	if refusal == nil {
		refusal = fields(st, c, &info)
	}
	if refusal != nil {
		k.fail(refusal)
		return
	}
	if c.Name != "" {
		info.Name = strings.Clone(c.Name)
	}
	if c.Description != "" || c.ClearDescription {
		info.Description = strings.Clone(display.StoredDescription(c.Description))
	}
	if c.ClearAddIn {
		info.AddIn = ""
	}
	if c.Disabled != "" {
		info.Disabled = strings.EqualFold(c.Disabled, "true")
	}
	access, refusal := roles(st, c.Roles, r.ID)
	revision, behind := revisionOf(c, &r)
	if refusal := cmp.Or(refusal, behind); refusal != nil {
		k.fail(refusal)
		return
	}
	d.change(k, r.ID, &chat.ChangeRoom{ID: r.ID, Info: info, Access: access, Revision: revision})
}

// revisionOf returns the revision on which a change is based: the one that the client names, or the current one. If
// this node does not have the client's revision yet, the change is refused: the node does not know the other changes
// in it and would undo them.
func revisionOf(c *xccos.ChanIB, r *chat.Room) (event.Offset, *chat.Refusal) {
	switch said := event.Offset(c.Revision); {
	case said == 0:
		return r.Revision, nil
	case said > r.Revision:
		return 0, chat.Refuse(chat.CodeUnavailable, "this node has revision %d of the room, and the client revision %d; try again", r.Revision, said)
	default:
		return said, nil
	}
}

// disable disables or enables a room.
func (d *Desk) disable(k *Call) {
	_, r, refusal := d.manageable(k)
	c := &k.data().Chans[0]
	revision, behind := revisionOf(c, &r)
	if refusal := cmp.Or(refusal, behind); refusal != nil {
		k.fail(refusal)
		return
	}
	r.Info.Disabled = !strings.EqualFold(c.Disabled, "false")
	d.change(k, r.ID, &chat.ChangeRoom{ID: r.ID, Info: r.Info, Revision: revision})
}

// remove submits the removal of a room. The rules allow it only to administrators (R4), so a client always gets a refusal.
func (d *Desk) remove(k *Call) {
	room, refusal := d.roomOf(k.data().Chans[0].URI)
	if refusal != nil {
		k.fail(refusal)
		return
	}
	d.change(k, room, &chat.RemoveRoom{ID: room})
}

// fields reads the fields of a room except its texts. Missing fields do not change.
func fields(st *chat.State, c *xccos.ChanIB, info *event.RoomInfo) *chat.Refusal {
	if c.Parent != "" {
		id, ok := blocks.ParseCategory(c.Parent, st.Domain())
		if !ok {
			return chat.Refuse(chat.CodeNotFound, "this is not the address of a category in this pool")
		}
		if id == blocks.RootCategory { // NodeHierarchyViolation: docs/spec/protocol.md, Elements
			return chat.Refuse(chat.CodeInvalid, "the root category cannot have rooms")
		}
		info.Category = id
	}
	switch strings.ToUpper(c.Behavior) {
	case "":
	case xccos.BehaviorNormal:
		info.Type = event.RoomNormal
	case xccos.BehaviorAuditorium:
		info.Type = event.RoomAuditorium
	default:
		return chat.Refuse(chat.CodeInvalid, "the behavior of a room must be %s or %s", xccos.BehaviorNormal, xccos.BehaviorAuditorium)
	}
	if v := strings.ToUpper(c.Get(xccos.InfoVisibility)); v != "" {
		p, ok := privacies[v]
		if !ok {
			return chat.Refuse(chat.CodeInvalid, "the visibility of a room must be %s, %s or %s", xccos.VisibilityOpen, xccos.VisibilityScoped, xccos.VisibilityPrivate)
		}
		info.Privacy = p
	}
	switch strings.ToLower(c.Get(xccos.PropInvite)) {
	case "":
	case "true":
		info.Invitations = event.InvitationsInherit
	case "false":
		info.Invitations = event.InvitationsFalse
	default:
		return chat.Refuse(chat.CodeInvalid, "the invite flag is neither True nor False")
	}
	if c.AddIn != "" {
		info.AddIn = strings.ToLower(c.AddIn)
	}
	return nil
}

// privacies maps the values of the wire and of Microsoft's web pages.
var privacies = map[string]event.Privacy{xccos.VisibilityOpen: event.PrivacyOpen, xccos.VisibilityScoped: event.PrivacyClosed,
	"CLOSED": event.PrivacyClosed, xccos.VisibilityPrivate: event.PrivacySecret, "SECRET": event.PrivacySecret}

// roles reads changes of roles in a room; room is "" for a new room. The lists are processed in order.
func roles(st *chat.State, lists []xccos.Role, room event.RoomID) ([]event.Access, *chat.Refusal) {
	var edits []chat.RoleEdit
	for i := range lists {
		l := &lists[i]
		e := chat.RoleEdit{Role: blocks.RoleOf(l.Type), All: l.Op == xccos.RoleSet}
		if e.Role == 0 {
			return nil, chat.Refuse(chat.CodeInvalid, "a room has no such role")
		}
		for j := range l.Users {
			p, refusal := principal(st, l.Users[j].URI)
			switch {
			case refusal != nil:
				return nil, refusal
			case l.Op == xccos.RoleRemove:
				e.Remove = append(e.Remove, p)
			default:
				e.Add = append(e.Add, p)
			}
		}
		edits = append(edits, e)
	}
	return apart.Sparing(st, room, st.EditRoles(room, edits)), nil
}

// principal parses the URI of a principal. It does not check whether the account exists, because removed accounts
// must still be removable from lists.
func principal(st *chat.State, uri string) (event.Principal, *chat.Refusal) {
	if lower := strings.ToLower(uri); strings.HasPrefix(lower, "sip:") || strings.HasPrefix(lower, "sips:") {
		return Address(strings.Clone(uri)), nil
	}
	p, err := st.ResolvePrincipal(strings.Clone(uri))
	if err != nil {
		return "", chat.AsRefusal(err)
	}
	return p, nil
}

// node returns all fields of a room or a category.
func (d *Desk) node(k *Call) {
	k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
		if len(k.data().Chans) == 0 {
			c, refusal := category(st, k.data().Categories[0].URI, k.user())
			if refusal != nil {
				return nil, refusal
			}
			return &xccos.Data{Categories: []xccos.NodeIB{blocks.Category(st, &c, k.user())}}, nil
		}
		r, refusal := d.roomBy(st, &k.data().Chans[0], k)
		if refusal != nil {
			return nil, refusal
		}
		return blocks.RoomFor(st, &r, k.user()), nil
	})
}

// category returns a category if the user is in its scope. For other users it does not exist.
func category(st *chat.State, uri string, user event.Principal) (chat.Category, *chat.Refusal) {
	id, ok := blocks.ParseCategory(uri, st.Domain())
	c, known := st.Category(id)
	if !ok || !known || !st.Covers(id, user) {
		return c, chat.Refuse(chat.CodeNotFound, "there is no such category in this pool")
	}
	return c, nil
}

// roomBy returns a room by its URI or its name.
func (d *Desk) roomBy(st *chat.State, c *xccos.ChanIB, k *Call) (chat.Room, *chat.Refusal) {
	if c.URI != "" {
		id, refusal := RoomOf(st, c.URI)
		if refusal != nil {
			return chat.Room{}, refusal
		}
		return d.seen(st, id, k)
	}
	r, ok := st.RoomByName(c.Name)
	if !ok {
		return r, chat.Refuse(chat.CodeNotFound, "there is no room with this name")
	}
	return d.seen(st, r.ID, k)
}

// permissions returns what the user may do in a room.
func (d *Desk) permissions(k *Call) {
	k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
		r, refusal := d.roomBy(st, &k.data().Chans[0], k)
		if refusal != nil {
			return nil, refusal
		}
		return blocks.Permissions(st, &r, k.user()), nil
	})
}

// participants returns the users in a room, in the form of a join. It also works for a room that does not send its
// list of participants: that is the purpose of this command.
func (d *Desk) participants(k *Call) {
	k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
		r, refusal := d.roomBy(st, &k.data().Chans[0], k)
		if refusal != nil {
			return nil, refusal
		}
		return blocks.Present(st, &r), nil
	})
}

// The roles of the commands qeul… (query) and sace… (set).
var rolesOf = map[string]string{xccos.CmdQeulMem: xccos.RoleMember, xccos.CmdQeulMgr: xccos.RoleManager, xccos.CmdQeulVoiced: xccos.RolePresenter,
	xccos.CmdSaceMem: xccos.RoleMember, xccos.CmdSaceMgr: xccos.RoleManager, xccos.CmdSaceVoiced: xccos.RolePresenter}

// setRole replaces the users who have a role in a room by those of the command.
func (d *Desk) setRole(k *Call) {
	st, r, refusal := d.manageable(k)
	var access []event.Access
	if refusal == nil {
		access, refusal = roles(st, []xccos.Role{{Type: rolesOf[k.Item.ID], Op: xccos.RoleSet, Users: k.data().Users}}, r.ID)
	}
	if refusal != nil {
		k.fail(refusal)
		return
	}
	d.change(k, r.ID, &chat.ChangeRoom{ID: r.ID, Info: r.Info, Access: access, Revision: r.Revision})
}

// users returns the users with roles in a room, or the users in the room if the command names no role.
func (d *Desk) users(k *Call) {
	d.read(k, func(context.Context) { // up to a hundred thousand users can have a role
		st, c := d.Pool.State(), &k.data().Chans[0]
		r, refusal := d.roomBy(st, c, k)
		for i := range c.Roles {
			if refusal == nil && blocks.RoleOf(c.Roles[i].Type) == 0 {
				refusal = chat.Refuse(chat.CodeInvalid, "a room has no such role")
			}
		}
		if refusal != nil {
			k.fail(refusal)
			return
		}
		data := blocks.Participants(st, r.ID)
		if len(c.Roles) > 0 {
			data = blocks.Holders(st, r.ID, c.Roles[:min(len(c.Roles), 3)])
		}
		k.give(func(*chat.State) *xccos.Data { return data })
	})
}

// preferencePrefix is the prefix of the categories in which the preferences of older clients are stored, among the
// published data of the user.
const preferencePrefix = "preference:"

// preferenceOf returns a stored preference.
func preferenceOf(st *chat.State, user event.Principal, label string) (found chat.PublishedSetting, ok bool) {
	for s := range st.Settings(user) {
		if s.Category == preferencePrefix+label {
			return s, true
		}
	}
	return found, false
}

// getPreference returns a preference. If it does not exist, it is created if the client requests that.
func (d *Desk) getPreference(k *Call) {
	p := k.data().Pref
	if _, ok := preferenceOf(d.Pool.State(), k.user(), p.Label); !ok && strings.EqualFold(p.CreateDefault, "true") {
		d.store(k, 0, "")
		return
	}
	k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
		s, ok := preferenceOf(st, k.user(), p.Label)
		if !ok {
			return nil, chat.Refuse(chat.CodeNotFound, "there is no such preference")
		}
		return blocks.Preference(p.Label, s.Version, s.Content, p.Seq), nil
	})
}

// setPreference stores a preference. If the client names a revision that is not the current one, the change is refused.
func (d *Desk) setPreference(k *Call) {
	p := k.data().Pref
	s, _ := preferenceOf(d.Pool.State(), k.user(), p.Label)
	version := s.Version
	if p.Seq != "" {
		n, err := strconv.ParseUint(p.Seq, 10, 64)
		if err != nil {
			k.fail(chat.Refuse(chat.CodeInvalid, "seqid of a preference is not a number"))
			return
		}
		version = n
	}
	d.store(k, version, strings.Clone(p.Content))
}

func (d *Desk) store(k *Call, version uint64, content string) {
	label := strings.Clone(k.data().Pref.Label)
	cmd := &chat.PublishSetting{Setting: event.Setting{Category: preferencePrefix + label, Version: version, Content: content}}
	d.Pool.Submit(chat.Request{Origin: k.origin(""), Command: cmd}, func(o chat.Outcome, err error) {
		if err != nil {
			k.fail(chat.AsRefusal(err))
			return
		}
		k.Reply(o.Offset, func(*chat.State) (*xccos.Data, *chat.Refusal) {
			return blocks.Preference(label, o.Result.Version, "", ""), nil
		})
	})
}
