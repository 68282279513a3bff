package desk

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/admin/dump"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// objectType lists the events that record all settings of one type of object.
type objectType struct {
	change event.Kind
	// others create or rename such an object, or remove one whose name can be used again.
	others []event.Kind
}

var objectTypes = []objectType{
	{event.KindUserChanged, []event.Kind{event.KindUserCreated, event.KindUserRenamed}},
	{event.KindGroupChanged, []event.Kind{event.KindGroupCreated}},
	{event.KindUnitChanged, []event.Kind{event.KindUnitCreated}},
	{event.KindRoomChanged, []event.Kind{event.KindRoomCreated}},
	{event.KindCategoryChanged, []event.Kind{event.KindCategoryCreated}},
	{event.KindAddInChanged, []event.Kind{event.KindAddInCreated}},
	{event.KindHoldSet, []event.Kind{event.KindHoldReleased}},
	{event.KindFeedSet, []event.Kind{event.KindFeedRemoved}},
	{event.KindContentPolicySet, []event.Kind{event.KindContentPolicyRemoved}},
	{event.KindDirectorySet, []event.Kind{event.KindDirectoryRemoved}},
	{event.KindPolicySet, []event.Kind{event.KindPolicyRemoved}},
	{event.KindConfigurationSet, []event.Kind{event.KindConfigurationRemoved}},
	{event.KindComplianceSet, []event.Kind{event.KindComplianceRemoved}},
	{change: event.KindWallSet},
	{change: event.KindSupervisionSet},
	{change: event.KindAdminChanged},
}

// objectOf returns the id or name of the object in an event of objectTypes, and whether the event removes it.
func objectOf(e *event.Envelope) (id string, removed bool) {
	if account, info := auditindex.AccountOf(e.Event); info != nil {
		return string(account), false
	}
	switch v := e.Event.(type) {
	case *event.GroupCreated:
		return string(v.Group), false
	case *event.GroupChanged:
		return string(v.Group), false
	case *event.UnitCreated:
		return string(v.Unit), false
	case *event.UnitChanged:
		return string(v.Unit), false
	case *event.CategoryCreated:
		return string(v.Category), false
	case *event.CategoryChanged:
		return string(v.Category), false
	case *event.AddInCreated:
		return string(v.AddIn), false
	case *event.AddInChanged:
		return string(v.AddIn), false
	case *event.HoldSet:
		return v.Hold, false
	case *event.HoldReleased:
		return v.Hold, true
	case *event.FeedSet:
		return v.Feed, false
	case *event.FeedRemoved:
		return v.Feed, true
	case *event.ContentPolicySet:
		return v.Policy, false
	case *event.ContentPolicyRemoved:
		return v.Policy, true
	case *event.DirectorySet:
		return v.Directory, false
	case *event.DirectoryRemoved:
		return v.Directory, true
	case *event.PolicySet:
		return string(v.Scope), false
	case *event.PolicyRemoved:
		return string(v.Scope), true
	case *event.ConfigurationSet:
		return string(v.Scope), false
	case *event.ConfigurationRemoved:
		return string(v.Scope), true
	case *event.ComplianceSet:
		return string(v.Scope), false
	case *event.ComplianceRemoved:
		return string(v.Scope), true
	case *event.WallSet:
		return string(v.Wall), false
	case *event.SupervisionSet:
		return fmt.Sprint(v.Supervision), false
	case *event.AdminChanged:
		return string(v.Admin), false
	}
	return string(e.Room), false
}

// settingsChange is a deed that sets the settings of an object.
type settingsChange struct {
	deed  int // in its page
	event *event.Envelope
}

func changesSettings(kind event.Kind) bool {
	return slices.ContainsFunc(objectTypes, func(t objectType) bool { return t.change == kind })
}

// addEarlierSettings gives each change on a page the event whose settings it has replaced.
func (d *Desk) addEarlierSettings(ctx context.Context, page *DeedPage) error {
	for _, objects := range objectTypes {
		if changes := page.changes[objects.change]; len(changes) > 0 {
			if err := d.addEarlierSettingsOf(ctx, page, objects, changes); err != nil {
				return err
			}
		}
	}
	return nil
}

// addEarlierSettingsOf reads the events of one type of object backwards, until it has the one before each change. The
// changes are newest first.
func (d *Desk) addEarlierSettingsOf(ctx context.Context, page *DeedPage, objects objectType, changes []settingsChange,
) error {
	pending := map[string][]settingsChange{}
	for _, change := range changes {
		id, _ := objectOf(change.event)
		pending[id] = append(pending[id], change)
	}
	kinds := append([]event.Kind{objects.change}, objects.others...)
	events := d.Index.Find(1, changes[0].event.Offset-1, narrowToObjects(kinds, changes))
	for step := uint64(len(changes)); len(pending) > 0 && events.Len() > 0; step = min(2*step, 4096) {
		var run []event.Envelope
		err := events.Pop(step).Skim(ctx, d.Log, func(e *event.Envelope) error {
			if id, _ := objectOf(e); slices.Contains(kinds, e.Kind()) && pending[id] != nil {
				run = append(run, *e)
			}
			return nil
		})
		if err != nil {
			return err
		}
		for _, earlier := range slices.Backward(run) {
			id, removed := objectOf(&earlier)
			waiting := pending[id]
			for ; len(waiting) > 0 && waiting[0].event.Offset > earlier.Offset; waiting = waiting[1:] {
				if removed {
					continue
				}
				if err := d.addBefore(page, waiting[0], earlier.Offset); err != nil {
					return err
				}
			}
			pending[id] = waiting
			if len(waiting) == 0 {
				delete(pending, id)
			}
		}
	}
	return nil
}

// narrowToObjects returns the query for events of some kinds. Of rooms and accounts, which are many, it selects only
// those that were changed.
func narrowToObjects(kinds []event.Kind, changes []settingsChange) auditindex.All {
	var rooms []event.RoomID
	var accounts []event.Principal
	for _, change := range changes {
		switch v := change.event.Event.(type) {
		case *event.RoomChanged:
			rooms = append(rooms, change.event.Room)
		case *event.UserChanged:
			accounts = append(accounts, v.User)
		}
	}
	switch {
	case len(rooms) > 0:
		return auditindex.All{auditindex.Kinds(kinds...), auditindex.Rooms(rooms...)}
	case len(accounts) > 0:
		return auditindex.All{auditindex.Accounts(accounts...)}
	}
	return auditindex.All{auditindex.Kinds(kinds...)}
}

func (d *Desk) addBefore(page *DeedPage, change settingsChange, offset event.Offset) error {
	earlier, err := d.event(offset)
	if err != nil {
		return err
	}
	deed := &page.Deeds[change.deed]
	deed.Before = dump.Line(earlier, d.State.Domain())
	page.disclose(earlier)
	if _, was := auditindex.AccountOf(earlier.Event); was != nil {
		_, now := auditindex.AccountOf(change.event.Event)
		deed.What += accountClauses(was, now)
	}
	return nil
}

// accountClauses names a new name and a new mail address, because archives show people by them.
func accountClauses(before, now *event.UserInfo) (clauses string) {
	if now.DisplayName != before.DisplayName && now.DisplayName != "" {
		clauses = "; its name is now “" + now.DisplayName + "”"
	}
	return clauses + mailClause(before.Email, now.Email)
}

// mailClause says how a mail address has changed; "" if it has not.
func mailClause(before, now string) string {
	switch {
	case before == now:
		return ""
	case before == "":
		return "; its mail address is now " + now
	case now == "":
		return "; its mail address " + before + " was removed"
	}
	return "; its mail address changed from " + before + " to " + now
}
