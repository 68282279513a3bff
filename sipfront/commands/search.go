package commands

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"parley/internal/front/access/apart"
	"parley/internal/text/namematch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/blocks"
	"parley/sipfront/xccos"
)

// limitOf returns the maximum number of results of a search: what the client requests, limited by the configuration.
func limitOf(st *chat.State, q *xccos.QIB) int {
	limit := int(st.Limits().SearchLimit)
	if q.MaxResults > 0 {
		limit = int(min(uint64(q.MaxResults), uint64(limit)))
	}
	return limit
}

func matchOf(q *xccos.QIB) event.Match {
	switch {
	case q.Exact:
		return event.MatchExact
	case q.MatchAll:
		return event.MatchAll
	}
	return event.MatchOr
}

// searchRooms lists rooms. Rooms that the user may not see are not found (docs/reference/rules.md, Rights in a room).
func (d *Desk) searchRooms(k *Call) {
	q := k.data().Search
	d.read(k, func(ctx context.Context) {
		st := d.Pool.State()
		wanted, refusal := filter(st, q, k.user())
		if refusal != nil {
			k.fail(refusal)
			return
		}
		limit := limitOf(st, q)
		rooms, err := d.Pool.FindRooms(ctx, RoomQuery{Text: q.Criteria, Match: matchOf(q), Descriptions: q.Extended, Limit: limit + 1,
			Visible: func(r event.RoomID) bool { return st.Rights(r, k.user()).See && wanted(r) }})
		if err != nil {
			d.broken(k, "rooms", err)
			return
		}
		k.Reply(0, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
			return blocks.Found(st, k.user(), rooms, limit), nil
		})
	})
}

// filter returns the conditions of a search besides its words. Disabled rooms are only found if the query asks for
// them and the user may enable them again.
func filter(st *chat.State, q *xccos.QIB, user event.Principal) (func(event.RoomID) bool, *chat.Refusal) {
	var tests []func(*chat.Room) bool
	want := func(test func(*chat.Room) bool) { tests = append(tests, test) }
	for _, f := range []struct {
		uri  string
		role func(chat.Rights) bool
	}{{q.Member, func(r chat.Rights) bool { return r.Member }}, {q.Manager, func(r chat.Rights) bool { return r.Manager }}} {
		if f.uri == "" {
			continue
		}
		p, refusal := principal(st, f.uri)
		if refusal != nil {
			return nil, refusal
		}
		want(func(r *chat.Room) bool { return f.role(st.Rights(r.ID, p)) })
	}
	if q.Category != "" {
		c, refusal := category(st, q.Category, user)
		if refusal != nil {
			return nil, refusal
		}
		want(func(r *chat.Room) bool { return r.Info.Category == c.ID })
	}
	if q.AddIn != "" {
		want(func(r *chat.Room) bool { return strings.EqualFold(r.Info.AddIn, q.AddIn) })
	}
	disabled := strings.EqualFold(q.Disabled, "true")
	want(func(r *chat.Room) bool { return r.Info.Disabled == disabled })
	if q.Visibility != "" || q.Behavior != "" || q.Invite != "" {
		is := xccos.ChanIB{Behavior: q.Behavior, Info: []xccos.Prop{{ID: xccos.InfoVisibility, Value: q.Visibility}}}
		var info event.RoomInfo
		if refusal := fields(st, &is, &info); refusal != nil {
			return nil, refusal
		}
		want(func(r *chat.Room) bool {
			return (info.Type == "" || info.Type == r.Info.Type) && (info.Privacy == "" || info.Privacy == r.Info.Privacy)
		})
	}
	if q.Invite != "" {
		invites := strings.EqualFold(q.Invite, "true")
		want(func(r *chat.Room) bool {
			c, _ := st.Category(r.Info.Category)
			return (c.Info.Invitations && r.Info.Invitations == event.InvitationsInherit) == invites
		})
	}
	return func(id event.RoomID) bool {
		r, ok := st.Room(id)
		return ok && !slices.ContainsFunc(tests, func(test func(*chat.Room) bool) bool { return !test(&r) })
	}, nil
}

// principals returns the users for addresses, without the unknown ones.
func (d *Desk) principals(k *Call) {
	k.give(func(st *chat.State) *xccos.Data {
		var found []event.Principal
		listable := apart.Listable(st, k.user(), "")
		for i := range k.data().Users {
			p, refusal := principal(st, k.data().Users[i].URI)
			if refusal == nil && st.Directory().Exists(p) && listable(p) {
				found = append(found, p)
			}
		}
		return blocks.People(st, found, false)
	})
}

// searchPeople finds users and groups by their names, or those who can get a role in a room or category.
func (d *Desk) searchPeople(k *Call) {
	q := new(xccos.QIB)
	if s := k.data().Search; s != nil {
		*q = *s
	}
	q.Role = cmp.Or(rolesOf[k.Item.ID], q.Role)
	d.read(k, func(context.Context) {
		st := d.Pool.State()
		may, refusal := d.candidates(st, k, q.Role)
		if refusal != nil {
			k.fail(refusal)
			return
		}
		limit := limitOf(st, q)
		found := people(st, q, may, limit+1)
		more := len(found) > limit
		found = found[:min(len(found), limit)]
		k.give(func(st *chat.State) *xccos.Data { return blocks.People(st, found, more) })
	})
}

// candidates reports who can get the requested role: everyone in the scope of the category, and for presenters all
// members (docs/reference/rules.md, R1 and R5). Nobody across a wall is among them.
func (d *Desk) candidates(st *chat.State, k *Call, role string) (func(event.Principal) bool, *chat.Refusal) {
	data := k.data()
	role = strings.ToUpper(role)
	inCategory := func(id event.CategoryID, room event.RoomID) func(event.Principal) bool {
		listable := apart.Listable(st, k.user(), room)
		return func(p event.Principal) bool { return st.Covers(id, p) && listable(p) && !apart.KeptOut(st, room, p) }
	}
	switch {
	case len(data.Chans) > 0 && data.Chans[0].URI+data.Chans[0].Name != "":
		r, refusal := d.roomBy(st, &data.Chans[0], k)
		if refusal != nil {
			return nil, refusal
		}
		covered := inCategory(r.Info.Category, r.ID)
		if role != xccos.RolePresenter && role != "VOICED" {
			return covered, nil
		}
		if r.Info.Type != event.RoomAuditorium {
			return func(event.Principal) bool { return false }, nil
		}
		return func(p event.Principal) bool {
			return covered(p) && (r.Info.Privacy == event.PrivacyOpen || slices.ContainsFunc(st.Directory().Containing(p),
				func(q event.Principal) bool { return st.Role(r.ID, q)&event.RoleMember != 0 }))
		}, nil
	case len(data.Categories) > 0 && data.Categories[0].URI != "":
		c, refusal := category(st, data.Categories[0].URI, k.user())
		return inCategory(c.ID, ""), refusal
	case role != "":
		return nil, chat.Refuse(chat.CodeInvalid, "the query for a role names no room or category")
	}
	return apart.Listable(st, k.user(), ""), nil
}

// people returns the users and groups that match, and also units if the query is for a role. The best matches come
// first. Among equal ones users come first, ordered by principal.
func people(st *chat.State, q *xccos.QIB, may func(event.Principal) bool, limit int) []event.Principal {
	var byRank [namematch.None][]event.Principal
	eachMatch(st, q, func(p event.Principal, rank namematch.Rank) bool {
		if len(byRank[rank]) < limit && may(p) {
			byRank[rank] = append(byRank[rank], p)
		}
		return len(byRank[namematch.Whole]) < limit
	})
	found := slices.Concat(byRank[:]...)
	return found[:min(len(found), limit)]
}

// eachMatch visits the principals that match a query, until visit returns false.
func eachMatch(st *chat.State, q *xccos.QIB, visit func(event.Principal, namematch.Rank) bool) {
	var words []namematch.Query
	for word := range strings.FieldsSeq(q.Criteria) {
		words = append(words, namematch.Parse(word))
	}
	if q.Exact && len(words) > 0 {
		words = []namematch.Query{namematch.Parse(q.Criteria)}
	}
	take := func(p event.Principal, names ...string) bool {
		rank := rankOf(words, q.MatchAll, names)
		return rank == namematch.None || visit(p, rank)
	}
	begins := func(name, with string) bool { return strings.HasPrefix(namematch.Fold(name), namematch.Fold(with)) }
	for u := range st.Users() {
		i := &u.Info
		if q.FirstName != "" && !begins(i.GivenName, q.FirstName) || q.LastName != "" && !begins(i.Surname, q.LastName) ||
			q.Email != "" && !begins(i.Email, q.Email) && !begins(u.URI.Address(), q.Email) {
			continue
		}
		user, _, _ := strings.Cut(u.URI.Address(), "@")
		names := []string{i.DisplayName, i.Name, i.GivenName, i.Surname, user}
		if q.Extended {
			names = append(names, u.URI.Address(), i.Email)
		}
		if !take(u.URI, names...) {
			return
		}
	}
	if q.FirstName+q.LastName != "" {
		return
	}
	d := st.Directory()
	for g := range d.Groups() {
		if q.Email != "" && !begins(g.Info.Email, q.Email) {
			continue
		}
		if !take(event.GroupPrincipal(g.ID), g.Info.Name) {
			return
		}
	}
	if q.Role != "" && q.Email == "" {
		for u := range d.Units() {
			if !take(event.UnitPrincipal(u.ID), u.Info.Name) {
				break
			}
		}
	}
}

// rankOf returns how well all words, or the best word, match some names. Without words everything matches.
func rankOf(words []namematch.Query, every bool, names []string) namematch.Rank {
	if len(words) == 0 {
		return namematch.Whole
	}
	for i := range names {
		names[i] = namematch.Fold(names[i])
	}
	best, worst := namematch.None, namematch.Whole
	for _, word := range words {
		rank := namematch.None
		for _, name := range names {
			rank = min(rank, word.RankFolded(name))
		}
		best, worst = min(best, rank), max(worst, rank)
	}
	if every {
		return worst
	}
	return best
}

// token requests a token for the file service. A user may upload a file if the user may post in the room and the
// category allows files, and may download one if the user may read (docs/reference/rules.md, Rights in a room).
func (d *Desk) token(k *Call) {
	upload := k.Item.ID == xccos.CmdGetFUTok
	st := d.Pool.State()
	room, refusal := RoomOf(st, k.data().File.ChannelURI)
	if refusal == nil {
		refusal = d.mayTransfer(st, room, k, upload)
	}
	if refusal == nil && d.Files == nil {
		refusal = chat.Refuse(chat.CodeUnsupported, "the pool has no file service")
		refusal.Room = room
	}
	if refusal != nil {
		k.fail(refusal)
		return
	}
	d.read(k, func(ctx context.Context) {
		token, uri, err := d.Files.Token(ctx, k.user(), room, k.data().File.FileURL, upload)
		if err != nil {
			k.fail(chat.AsRefusal(err))
			return
		}
		k.give(func(*chat.State) *xccos.Data { return &xccos.Data{Token: &xccos.Token{Token: token, ServerURI: uri}} })
	})
}

func (d *Desk) mayTransfer(st *chat.State, room event.RoomID, k *Call, upload bool) *chat.Refusal {
	r, refusal := d.seen(st, room, k)
	if refusal != nil {
		return refusal
	}
	if r.Info.Disabled {
		return chat.Refuse(chat.CodeDisabled, "the room is disabled; one of its managers can enable it again")
	}
	rights := st.Rights(room, k.user())
	c, _ := st.Category(r.Info.Category)
	switch {
	case !upload && !rights.ReadHistory:
		return chat.Refuse(chat.CodeForbidden, "the user may not read this room; a manager of the room or an administrator can change that")
	case !upload:
	case !st.Participates(room, k.user()):
		return chat.Refuse(chat.CodeNotJoined, "the user is not in the room; join it first")
	case !rights.Post:
		return chat.Refuse(chat.CodeForbidden, "the user may not post in this room; a manager of the room or an administrator can change that")
	case !c.Info.FileUpload:
		return chat.Refuse(chat.CodeForbidden, "the category of the room does not allow files; an administrator can change that")
	}
	return nil
}
