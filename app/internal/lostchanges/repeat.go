package lostchanges

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// guardedKinds has the types of the events that can protect, shut out or erase something, or take that back.
var guardedKinds = func() map[event.Kind]reflect.Type {
	types := map[event.Kind]reflect.Type{}
	for _, e := range []event.Event{
		&event.HoldSet{}, &event.HoldReleased{}, &event.HoldMarksSet{}, &event.WallSet{}, &event.WallRemoved{},
		&event.RoomsSided{}, &event.CrossingEnded{}, &event.CategoryChanged{}, &event.RoomChanged{},
		&event.GroupChanged{}, &event.GroupRemoved{}, &event.UserCreated{}, &event.UserChanged{}, &event.UserRenamed{},
		&event.UserRemoved{}, &event.AdminChanged{}, &event.TokenRevoked{}, &event.SignedOut{}, &event.FactorAdded{},
		&event.FactorRemoved{}, &event.FactorsReset{}, &event.FactorRuleSet{}, &event.PolicySet{},
		&event.PolicyGranted{}, &event.ContentPolicySet{}, &event.SupervisionSet{}, &event.SigningKeyRotated{},
		&event.ApprovalsSet{}, &event.MessagesRemoved{}, &event.MessagesHidden{}, &event.MessagesPurged{},
		&event.RoomRemoved{}, &event.ErasureOrdered{}, &event.AccountBound{}, &event.RemovalDeferred{},
	} {
		types[e.Kind()] = reflect.TypeOf(e).Elem()
	}
	return types
}()

// The topics of a plan.
const (
	topicHold       = "legal hold"
	topicRetention  = "retention"
	topicMember     = "removed member"
	topicBarrier    = "barrier"
	topicLeaver     = "leaver"
	topicRevocation = "revocation"
	topicPassword   = "password"
	topicSetting    = "setting"
	topicHidden     = "hidden message"
)

// topicOrder puts removals of members before the barriers that would freeze their rooms. Erasures come first, because a
// legal hold would refuse them. During the pause they only hide, so the holds that follow still keep the texts.
var topicOrder = []string{adminapi.TopicErasure, topicHold, topicRetention, topicHidden, topicMember, topicBarrier,
	topicLeaver, topicRevocation, topicPassword, topicSetting}

// EndangersMessages reports whether a lost change is a legal hold or a retention that no request sets again.
func EndangersMessages(change adminapi.LostChange) bool {
	return change.Request == nil && (change.Topic == topicHold || change.Topic == topicRetention)
}

// NeedsHandBeforeOpening reports whether a lost change is any other protection that no request sets again.
func NeedsHandBeforeOpening(change adminapi.LostChange) bool {
	return change.Request == nil && change.Topic != adminapi.TopicErasure && !EndangersMessages(change)
}

// A planner finds what lost events add up to. It plans what protects, shuts out or erases. A lost event that only
// grants or releases something stays lost, because the restore may be meant to undo it.
type planner struct {
	s       *chat.State
	restore event.Offset
	event   *event.Envelope // the one that is being added

	pending map[string]repeat // by subject, so that a later event replaces an earlier one
	// accounts has the addresses whose meaning the lost events have changed: the address in the pool, or "" for an
	// account that the pool lacks.
	accounts map[event.Principal]event.Principal
	watched  map[event.Principal]bool // see watchedBy
}

// repeat is a change to make, with the lost event that asks for it.
type repeat struct {
	adminapi.LostChange
	cause *event.Envelope
}

// newPlanner returns a planner that has added the lost events. later has the pool's own events since the restore.
func newPlanner(s *chat.State, restore event.Offset, lost []lostEvent, later []event.Envelope) *planner {
	p := &planner{s: s, restore: restore, pending: map[string]repeat{}, accounts: map[event.Principal]event.Principal{}}
	p.watched = watchedBy(s, lost)
	for i := range lost {
		if p.event = &lost[i].Envelope; p.event.Event != nil {
			p.add()
		}
	}
	for i := range later {
		p.settle(&later[i])
	}
	return p
}

// changes returns the changes that put the lost events in force again, and how many of these events need none.
func (p *planner) changes(lostEvents int) (changes []adminapi.LostChange, others int) {
	repeats := slices.SortedFunc(maps.Values(p.pending), func(a, b repeat) int {
		return cmp.Or(cmp.Compare(slices.Index(topicOrder, a.Topic), slices.Index(topicOrder, b.Topic)),
			cmp.Compare(a.cause.At, b.cause.At), cmp.Compare(a.What, b.What))
	})
	changes, causes := []adminapi.LostChange{}, map[*event.Envelope]bool{}
	for _, r := range repeats {
		changes, causes[r.cause] = append(changes, r.LostChange), true
	}
	return changes, lostEvents - len(causes)
}

func (p *planner) add() {
	switch v := p.event.Event.(type) {
	case *event.HoldSet:
		p.setHold(v)
	case *event.HoldReleased:
		p.forget(subject("hold", v.Hold))
		p.forget(subject("hold beyond", v.Hold))
	case *event.WallSet:
		p.setBarrier(v)
	case *event.WallRemoved:
		p.forget(subject("barrier", v.Wall))
	case *event.CategoryChanged:
		p.changeCategory(v)
	case *event.RoomChanged:
		p.changeRoom(v)
	case *event.GroupChanged:
		p.changeGroup(v)
	case *event.UserCreated:
		p.accounts[v.User] = ""
	case *event.UserRenamed:
		p.accounts[v.User], p.accounts[v.To] = "", p.inPool(v.User)
	case *event.UserChanged:
		p.changeUser(v)
	case *event.AccountBound: // single sign-on ends the account's own password
		p.endPassword(p.inPool(v.User))
	case *event.UserRemoved:
		p.disable(p.inPool(v.User), ", whose account was removed")
	case *event.AdminChanged:
		p.takeRoles(v)
	case *event.TokenRevoked:
		p.revokeAdminToken(v)
	case *event.SignedOut:
		p.revokeBotTokens(v)
	case *event.MessagesRemoved, *event.MessagesHidden, *event.MessagesPurged, *event.RoomRemoved,
		*event.ErasureOrdered, *event.RemovalDeferred:
		p.erase()
	default:
		p.addManual()
	}
}

// settle drops what an administrator has decided since the restore, as far as the state does not show that.
func (p *planner) settle(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.HoldSet:
		if !isByNode(e) { // a restore can widen holds
			p.forget(subject("hold", v.Hold))
		}
	case *event.UserChanged:
		if setsPassword(e, v) {
			p.forget(subject("password", v.User))
		}
	case *event.ErasureOrdered:
		p.forget(subject("erase", v.User))
	case *event.MessagesRemoved:
		for _, m := range v.Messages {
			p.forget(subject("remove", e.Room, m.MessageID))
			p.forget(subject("hide", e.Room, m.MessageID))
		}
	case *event.RemovalDeferred:
		p.settle(&event.Envelope{Meta: e.Meta, Event: &event.MessagesRemoved{Messages: v.Messages}})
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			p.forget(subject("hide", e.Room, m.MessageID))
		}
	}
}

func isByNode(e *event.Envelope) bool {
	return strings.HasPrefix(string(e.By), string(event.NodePrincipal("")))
}

// subject returns a key of planner.pending.
func subject(parts ...any) string { return fmt.Sprintln(parts...) }

func (p *planner) forget(subject string) { delete(p.pending, subject) }

func (p *planner) plan(subject, topic, what string, request *adminapi.LostRequest) {
	change := adminapi.LostChange{At: inSeconds(p.event.At), Topic: topic, What: what, Request: request}
	p.pending[subject] = repeat{change, p.event}
}

// planManual lists a change that an administrator must repeat.
func (p *planner) planManual(subject, topic, what, whyNot string) {
	change := adminapi.LostChange{At: inSeconds(p.event.At), Topic: topic, What: what, WhyNot: whyNot}
	p.pending[subject] = repeat{change, p.event}
}

// fields is the body of a request.
type fields = map[string]any

const repeatReason = "repeated after a restore"

// request returns a request of the admin API. body may be nil.
func request(method string, body fields, path ...string) *adminapi.LostRequest {
	r := &adminapi.LostRequest{Method: method, Path: path, Query: url.Values{"reason": {repeatReason}}.Encode()}
	if body != nil {
		r.Body, _ = json.Marshal(body) // texts, numbers and lists of them cannot fail
	}
	return r
}

// inPool returns the principal of the pool that one in a lost event means, or "" for an account that the pool lacks.
func (p *planner) inPool(who event.Principal) event.Principal {
	if known, changed := p.accounts[who]; changed {
		return known
	}
	return who
}

// lacks reports whether a principal is a group or a unit that the pool does not have.
func (p *planner) lacks(who event.Principal) bool {
	_, isGroup := who.Group()
	_, isUnit := who.Unit()
	return (isGroup || isUnit) && !p.s.Directory().Exists(who)
}

func (p *planner) name(who event.Principal) string {
	if id, isGroup := who.Group(); isGroup && p.s.Directory().Group(id) != nil {
		return fmt.Sprintf("the group %q", p.s.Directory().Group(id).Info.Name)
	}
	return strings.TrimPrefix(string(who), "sip:")
}

// addManual lists the protections for which there is no request.
func (p *planner) addManual() {
	const notRebuilt = "parley does not rebuild this setting; `parley log lost` shows its details"
	const needsPerson = "a second factor needs its owner; `parley second-factor reset` removes those of the backup"
	list := func(topic, what, whyNot string) { p.planManual(subject(what), topic, what, whyNot) }
	secondFactors := func(user event.Principal) {
		if account, exists := p.s.User(p.inPool(user)); exists {
			list(topicRevocation, "replace the second factors of "+p.name(account.URI), needsPerson)
		}
	}
	switch v := p.event.Event.(type) {
	case *event.FactorAdded, *event.FactorRemoved:
		secondFactors(p.event.By)
	case *event.FactorsReset:
		secondFactors(v.User)
	case *event.HoldMarksSet:
		list(topicHold, fmt.Sprintf("mark messages again in the legal hold %q", v.Hold), notRebuilt)
	case *event.RoomsSided:
		if v.Chosen {
			list(topicBarrier, "give frozen rooms to a side of their information barrier", notRebuilt)
		}
	case *event.CrossingEnded:
		if room, exists := p.s.Room(p.event.Room); exists && !v.Expired {
			what := fmt.Sprintf("end the wall crossing of %s in the room %q", p.name(v.User), room.Info.Name)
			list(topicBarrier, what, notRebuilt)
		}
	case *event.GroupRemoved:
		if group := event.GroupPrincipal(v.Group); !p.lacks(group) {
			list(topicMember, "remove "+p.name(group), "that cannot be undone, and the restore may be meant to undo it")
		}
	case *event.SigningKeyRotated:
		if !isByNode(p.event) { // each restore replaces the key
			list(topicRevocation, "replace the pool's signing key, and revoke the old one if it was stolen",
				"the new key is not in the audit log")
		}
	case *event.ApprovalsSet:
		list(topicSetting, "repeat the changes to four-eyes approval", notRebuilt)
	case *event.FactorRuleSet:
		list(topicSetting, "repeat the changes to who needs a second factor", notRebuilt)
	case *event.PolicySet, *event.PolicyGranted:
		list(topicSetting, "repeat the changes to the policies that say who may chat", notRebuilt)
	case *event.ContentPolicySet:
		list(topicSetting, "repeat the changes to content policies", notRebuilt)
	case *event.SupervisionSet:
		list(topicSetting, "repeat the changes to supervisions", notRebuilt)
	default:
		list(topicSetting, "repeat the changes of the kind "+v.Kind().String(), notRebuilt)
	}
}
