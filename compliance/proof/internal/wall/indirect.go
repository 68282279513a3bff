package wall

// This file follows indirect access: to somebody's account, through a feed, by taking somebody off a side, or by
// changing authors. The log cannot tell who has used a password, so the report lists who could have.

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/effect"
	"parley/log/event"
)

// indirection is what the check remembers of indirect access. Reports before Version3 have none.
type indirection struct {
	grants     []*grant // in the order of their first events
	byKey      map[grantKey]*grant
	toAccount  map[*account][]*grant
	feeds      map[string]*feed
	categories map[*room][]event.CategoryID // all that a room has been in

	mover          event.Principal // who has last changed accounts, groups or units
	marksPasswords bool            // the log has format 0.5, whose heads show a new password
	beganUnmarked  bool            // the pool began in an earlier format
	skipsCuts      bool            // see ExpectNoCuts
}

func newIndirection() *indirection {
	return &indirection{
		byKey: map[grantKey]*grant{}, toAccount: map[*account][]*grant{}, feeds: map[string]*feed{},
		categories: map[*room][]event.CategoryID{},
	}
}

// ExpectNoCuts says that the caller passes no FeedCut events, but every FeedClaimed since the pool began. The check
// then also lists the feeds of configuration files that were last claimed before the period.
func (c *Check) ExpectNoCuts() { c.indirect.skipsCuts = true }

// grantKey is what acts have in common that are one line of the report.
type grantKey struct {
	kind    effect.Kind
	by      event.Principal
	object  string   // an address, or the name of a feed
	account *account // nil: the object is no account
	earlier bool     // before the period, or before the barrier was set
	perhaps bool     // the event is from before format 0.5, and does not say whether it has set a password
	inFile  bool     // the feed is one of a configuration file
	used    bool     // the times are those of reads with a token, and not of its issue
}

// grant sums up acts by which somebody got indirect access.
type grant struct {
	grantKey
	tally
	holder      *account   // of by; nil: an administrator without an account
	side        event.Side // that the holder was on, or had left
	accountSide event.Side
	rooms       set[*room] // of a side, which the account used or the feed selected in the period
	anyRoom     bool
	redeemed    bool // of a link: a password was set after it
	isNew       bool // of a feed of a configuration file: the event is its start
}

// feed is a feed that exists, with all who have set it up or changed it. Each may have chosen its target.
type feed struct {
	selects effect.Effect
	grants  []*grant
}

// inPeriod reports whether the period has begun and the barrier stands.
func (c *Check) inPeriod() bool { return c.within && c.examining() }

// presentSide returns the sides of an account, which may be nil. Unlike refresh, it is harmless within a decision.
func (c *Check) presentSide(a *account) event.Side {
	if a == nil || c.wall == nil {
		return 0
	}
	return c.wall.sideOf(c.above(a))
}

// holderSide returns the sides that somebody is on, or else has left.
func (c *Check) holderSide(a *account) event.Side {
	if a == nil {
		return 0
	}
	return cmp.Or(c.presentSide(a), c.sidesLeft(a))
}

// isPerson reports whether an event is by somebody, and not by the pool.
func (c *Check) isPerson(by event.Principal) bool {
	return c.accounts[by] != nil || strings.HasPrefix(string(by), "admin:")
}

// noteGrant counts an act.
func (c *Check) noteGrant(key grantKey) *grant {
	x := c.indirect
	key.earlier = !c.inPeriod()
	g := x.byKey[key]
	if g == nil {
		g = &grant{grantKey: key, tally: tally{first: c.at}, holder: c.accounts[key.by], rooms: set[*room]{}}
		x.byKey[key] = g
		x.grants = append(x.grants, g)
	}
	g.last, g.redeemed = c.at, false
	g.times++
	if !key.earlier {
		g.side |= c.holderSide(g.holder)
		g.accountSide |= c.presentSide(key.account)
	}
	return g
}

// watchMover notes who is about to change the directory, after it has settled whom the last one has moved.
func (c *Check) watchMover(e *event.Head) {
	switch e.Event.(type) {
	case *event.UserChanged, *event.UserRenamed, *event.GroupChanged, *event.GroupRemoved, *event.UnitChanged,
		*event.UnitRemoved:
		if e.By != c.indirect.mover && c.inPeriod() {
			c.refresh()
		}
		c.indirect.mover = e.By
	}
}

// noteMove follows an account that was on other sides before.
func (c *Check) noteMove(a *account, was event.Side) {
	if c.indirect == nil || !c.inPeriod() {
		return
	}
	for _, g := range c.indirect.toAccount[a] {
		g.accountSide |= a.side
	}
	if left, by := was&^a.side, c.indirect.mover; left != 0 && !a.removed && c.isPerson(by) {
		g := c.noteGrant(grantKey{kind: effect.LeaveSide, by: by, object: string(a.address)})
		g.accountSide |= left
	}
}

// watchIndirect sees an event after the directory and the rooms have.
func (c *Check) watchIndirect(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		c.indirect.marksPasswords = marksPasswords(v.Format)
		c.indirect.beganUnmarked = !c.indirect.marksPasswords
	case *event.FormatRaised:
		c.indirect.marksPasswords = marksPasswords(v.Format)
	case *event.RoomCreated:
		c.noteCategory(e.Room, v.Info.Category)
	case *event.RoomChanged:
		c.noteCategory(e.Room, v.Info.Category)
	case *event.FeedSet:
		c.setFeed(e, v.Feed)
	case *event.FeedClaimed:
		c.noteFileFeed(e, v.Feed, v.Epoch == 1 || v.Again)
	case *event.FeedCut:
		c.noteFileFeed(e, v.Feed, false)
	case *event.FeedRemoved:
		c.noteDeliveries(c.indirect.feeds[v.Feed])
		delete(c.indirect.feeds, v.Feed)
	case *event.AdminRead:
		c.noteTokenUse(e, v)
	default:
		if slices.Contains(accessKinds, e.Kind()) && c.isPerson(e.By) {
			c.noteEffect(e, effect.Recorded(e.By, e.Event))
		}
	}
}

var accessKinds = effect.AccessKinds()

func marksPasswords(format string) bool {
	return format != "" && event.Knows(strings.TrimPrefix(format, "v"), event.Format05)
}

// lastingKinds are the effects that count even if they are from before the period. A short proof has their events.
var lastingKinds = []effect.Kind{
	effect.CreateAccount, effect.SetPassword, effect.IssuePasswordLink, effect.RenameAccount, effect.ChangeAccountID,
	effect.ChangeMailAddress, effect.IssueBotToken,
}

// noteEffect notes the effect of an event on accounts, if it has one.
func (c *Check) noteEffect(e *event.Head, found effect.Effect) {
	perhaps := found.Kind == "" && c.inPeriod() && !c.indirect.marksPasswords
	if perhaps {
		found = unmarkedEffect(e)
	}
	if found.Kind == "" || !c.inPeriod() && !slices.Contains(lastingKinds, found.Kind) {
		return
	}
	key := grantKey{kind: found.Kind, by: e.By, perhaps: perhaps}
	if len(found.People) == 0 {
		c.noteGrant(key).anyRoom = true
		return
	}
	address := cmp.Or(found.NewAddress, found.People[0])
	key.object, key.account = string(address), c.accounts[address]
	if former, ok := e.Event.(*event.FormerAddressImported); ok {
		c.noteGrant(key).accountSide |= c.presentSide(c.byID[former.ID])
		return
	}
	if found.Kind == effect.SetPassword && !c.inPeriod() {
		c.endPasswords(key.account, found.Own)
	}
	if found.Own {
		return
	}
	g := c.noteGrant(key)
	if known := c.indirect.toAccount[key.account]; key.account != nil && !slices.Contains(known, g) {
		c.indirect.toAccount[key.account] = append(known, g)
	}
}

// unmarkedEffect returns the effect that an event from before format 0.5 can have had without showing it.
func unmarkedEffect(e *event.Head) effect.Effect {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		return effect.OnAccount(effect.CreateAccount, e.By, v.User)
	case *event.UserChanged:
		return effect.OnAccount(effect.SetPassword, e.By, v.User)
	}
	return effect.Effect{}
}

// endPasswords forgets who knew the password of an account that has got a new one before the period. The first one
// that is set in the owner's name after a link may come from whoever made the link.
func (c *Check) endPasswords(a *account, own bool) {
	var kept []*grant
	for _, g := range c.indirect.toAccount[a] {
		isLink := g.kind == effect.IssuePasswordLink
		if g.kind == effect.CreateAccount || g.kind == effect.SetPassword || isLink && (g.redeemed || !own) {
			continue
		}
		g.redeemed = true
		kept = append(kept, g)
	}
	c.indirect.toAccount[a] = kept
}

// followsUses reports whether the report says what the account of a grant did, if its holder has some sides. People on
// no side create and invite nearly all accounts, which would fill every later report. An admin token lets them read
// nothing that their own role does not.
func (g *grant) followsUses(holderSide event.Side) bool {
	return holderSide != 0 || g.kind == effect.SetPassword ||
		!g.earlier && g.kind != effect.CreateAccount && g.kind != effect.IssueToken
}

// noteAccountUse notes that whoever can sign in to an account may have used a room, or any room if that is nil.
func (c *Check) noteAccountUse(a *account, r *room) {
	if c.indirect == nil || !c.inPeriod() || r != nil && c.sideOf(r) == 0 {
		return
	}
	for _, g := range c.indirect.toAccount[a] {
		side := g.side
		if g.holder != nil {
			side |= cmp.Or(g.holder.side, c.sidesLeft(g.holder))
		}
		isOwnSide := r != nil && side == c.sideOf(r) && side != event.SideBoth
		if !g.followsUses(side) || g.earlier && isOwnSide {
			continue
		}
		g.side = side
		g.accountSide |= a.side
		if r == nil {
			g.anyRoom = true
		} else {
			g.rooms[r] = true
		}
	}
}

// noteTokenUse notes a read with a token that somebody else on a side has issued, however long ago.
func (c *Check) noteTokenUse(e *event.Head, read *event.AdminRead) {
	issuer := read.Credential.IssuedBy
	if c.inPeriod() && issuer != e.By && c.holderSide(c.accounts[issuer]) != 0 {
		c.noteGrant(grantKey{
			kind: effect.IssueToken, by: issuer, object: string(e.By), account: c.accounts[e.By], used: true,
		})
	}
}

func (c *Check) noteCategory(id event.RoomID, category event.CategoryID) {
	if r := c.rooms[id]; r != nil && !slices.Contains(c.indirect.categories[r], category) {
		c.indirect.categories[r] = append(c.indirect.categories[r], category)
	}
}

func (c *Check) setFeed(e *event.Head, name string) {
	f := cmp.Or(c.indirect.feeds[name], new(feed))
	c.indirect.feeds[name] = f
	c.noteDeliveries(f)
	f.selects = effect.Recorded(e.By, e.Event)
	if g := c.noteGrant(grantKey{kind: effect.WidenFeed, by: e.By, object: name}); !slices.Contains(f.grants, g) {
		f.grants = append(f.grants, g)
	}
	c.noteDeliveries(f)
}

// noteFileFeed notes the first sign of a feed that no event has set up. A configuration file defines it, and it has all
// rooms. A report takes only signs from its period, because a short proof lacks the earlier ones.
func (c *Check) noteFileFeed(e *event.Head, name string, isNew bool) {
	if c.indirect.feeds[name] != nil || !c.inPeriod() && !c.indirect.skipsCuts {
		return
	}
	g := c.noteGrant(grantKey{kind: effect.WidenFeed, by: e.By, object: name, inFile: true})
	g.isNew = g.isNew || isNew
	f := &feed{selects: effect.On(effect.WidenFeed, effect.Feed, name), grants: []*grant{g}}
	c.indirect.feeds[name] = f
	c.noteDeliveries(f)
}

// noteDeliveries notes the rooms of a side that a feed selects. The feed may be nil.
func (c *Check) noteDeliveries(f *feed) {
	if f == nil || !c.inPeriod() {
		return
	}
	for _, g := range f.grants {
		g.side |= c.holderSide(g.holder)
		g.anyRoom = g.anyRoom || f.selects.DeliversAll()
		if g.anyRoom {
			continue
		}
		for r, categories := range c.indirect.categories {
			if c.sideOf(r) != 0 && f.selects.Delivers(r.id, categories) {
				g.rooms[r] = true
			}
		}
	}
}
