package importer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/export/exportformat"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/policy"
)

// directoryRows collects units, then accounts, then groups. Each kind is one import, because its rows may refer to each
// other in any order.
type directoryRows struct {
	rows    []chat.ImportRow // groups without their members
	members []chat.ImportRow // groups with their members
}

// place returns a unit as an import names it.
func place(id event.UnitID) string {
	if id == "" {
		return ""
	}
	return string(event.UnitPrincipal(id))
}

func (d *directoryRows) unit(p *pass, line uint32, v *exportformat.Unit) {
	dir := p.now().Directory()
	parent := exportformat.Mapped(p.ids.Units, v.Parent)
	if dir.Unit(v.ID) == nil {
		if u := dir.UnitByName(parent, v.Name); u != nil {
			p.ids.Units[v.ID] = u.ID
		}
	}
	if p.guest != "" && dir.Unit(exportformat.Mapped(p.ids.Units, v.ID)) != nil {
		return
	}
	d.rows = append(d.rows, chat.ImportRow{Line: line, Kind: bulk.KindUnit, ID: string(exportformat.Mapped(p.ids.Units, v.ID)), Name: v.Name, Unit: place(parent),
		Description: v.Description, Has: bulk.HasName | bulk.HasUnit | bulk.HasDescription})
}

func (d *directoryRows) user(p *pass, line uint32, v *exportformat.User) {
	if dir := p.now().Directory(); p.guest != "" {
		if dir.User(v.User) != nil {
			return
		}
		if dir.EntryByName(exportformat.Mapped(p.ids.Units, v.Unit), v.Name) != "" { // a namesake has it now
			v.Name = ""
		}
		p.made("account", string(v.User))
		if v.Enabled {
			v.Enabled = p.enablesNewAccount(v.User)
		}
	}
	d.rows = append(d.rows, chat.ImportRow{Line: line, Kind: bulk.KindUser, ID: string(v.ID), Address: v.User.Address(), Name: v.Name, Unit: place(exportformat.Mapped(p.ids.Units, v.Unit)),
		DisplayName: v.DisplayName, Email: v.Email, GivenName: v.GivenName, Surname: v.Surname, Company: v.Company, Enabled: v.Enabled,
		Has: bulk.HasName | bulk.HasUnit | bulk.HasDisplayName | bulk.HasEmail | bulk.HasGivenName | bulk.HasSurname | bulk.HasCompany | bulk.HasEnabled})
	if row := &d.rows[len(d.rows)-1]; v.Title != "" { // earlier files lack it
		row.Title, row.Has = v.Title, row.Has|bulk.HasTitle
	}
	if row := &d.rows[len(d.rows)-1]; v.Bot { // a file without the mark does not take it away
		row.Bot, row.Has = true, row.Has|bulk.HasBot
	}
	if row := &d.rows[len(d.rows)-1]; v.GuestUntil != "" {
		row.GuestUntil, _ = objects.ParseTime("guest_until", v.GuestUntil)
		row.GuestUntil = cmp.Or(row.GuestUntil, -1) // the rules refuse that, and name the row; 0 would make a colleague
		row.Has |= bulk.HasGuestUntil
		row.Enabled = row.Enabled && row.GuestUntil > p.t.Now() // the access has ended since the export
	}
}

func (d *directoryRows) group(p *pass, line uint32, v *exportformat.Group) {
	group := event.GroupPrincipal(v.ID)
	if p.removed.groups[group] != "" {
		p.ids.Absent[group] = true
		p.noteRemoved(exportformat.RowGroup, v.Name)
		return
	}
	if p.removed.restoredGroups[group] != "" {
		p.notes.name(exportformat.RowGroup, whyRestored, v.Name)
	}
	if dir := p.now().Directory(); p.guest != "" {
		if dir.Group(v.ID) != nil {
			return
		}
		v.Name = p.freeName(exportformat.RowGroup, v.Name, func(name string) bool {
			return dir.GroupByName(name) != nil || dir.EntryByName(exportformat.Mapped(p.ids.Units, v.Unit), name) != ""
		})
		p.made(exportformat.RowGroup, v.Name)
	}
	row := chat.ImportRow{Line: line, Kind: bulk.KindGroup, ID: string(exportformat.Mapped(p.ids.Groups, v.ID)), Name: v.Name, Unit: place(exportformat.Mapped(p.ids.Units, v.Unit)),
		Description: v.Description, Email: v.Email, Has: bulk.HasName | bulk.HasUnit | bulk.HasDescription | bulk.HasEmail}
	if v.ClaimValue != "" {
		row.ClaimValue = v.ClaimValue
		row.Has |= bulk.HasClaimValue
	}
	d.rows = append(d.rows, row)
	row.Has |= bulk.HasMembers
	for _, m := range v.Members {
		if _, isGroup := m.Group(); isGroup {
			p.groups[group] = append(p.groups[group], m)
		}
		if !p.ids.Absent[p.ids.Users[m]] && p.removed.groups[m] == "" {
			row.Members = append(row.Members, string(m)) // mapped when all groups are known
		}
	}
	d.members = append(d.members, row)
}

// flush imports the collected rows. Groups are imported twice: first all groups, then their members.
func (d *directoryRows) flush(ctx context.Context, p *pass) error {
	for i := range d.members {
		for j, m := range d.members[i].Members {
			d.members[i].Members[j] = string(p.ids.Principal(event.Principal(m)))
		}
	}
	if p.guest != "" && len(d.members) > 0 {
		d.rows, d.members = nil, innerFirst(d.members)
	} else {
		whole := d.members
		d.members = nil
		for _, group := range whole {
			d.members = append(d.members, inParts(p.now().Directory(), group)...)
		}
	}
	for _, part := range []*[]chat.ImportRow{&d.rows, &d.members} {
		for _, c := range chunks(*part) {
			n := len(c.Rows)
			if err := p.directory(ctx, c); err != nil {
				return err
			}
			*part = (*part)[n:]
		}
		*part = nil
	}
	return nil
}

// directory imports rows of the directory. A check drops bad rows and tries the others again, so that rows which refer
// to good ones are not reported.
func (p *pass) directory(ctx context.Context, c *chat.ImportDirectory) error {
	if p.state == nil {
		return p.give(ctx, c.Rows[0].Line, c)
	}
	for len(c.Rows) > 0 {
		err := p.fold(c)
		if err == nil {
			return nil
		}
		if err := p.fault(c.Rows[0].Line, err); err != nil {
			return err
		}
		bad := map[uint32]bool{}
		for _, r := range chat.AsRefusal(err).Rows {
			bad[r.Line] = true
		}
		good := slices.DeleteFunc(slices.Clone(c.Rows), func(r chat.ImportRow) bool { return bad[r.Line] })
		if len(good) == len(c.Rows) {
			return nil // not an error of single rows
		}
		c = &chat.ImportDirectory{Rows: good}
	}
	return nil
}

// scope maps a scope of the exported pool to one of this pool.
func (p *pass) scope(s *chat.State, scope event.Scope) event.Scope {
	if scope == policy.Pool(p.from) {
		return policy.Pool(s.Domain())
	}
	return scope
}

func (p *pass) policy(s *chat.State, v *exportformat.Policy) (chat.Command, error) {
	scope := p.scope(s, v.Scope)
	old, exists := s.Policies().Policy(scope)
	return &chat.SetPolicy{Scope: scope, Info: event.PolicyInfo{Enabled: v.Enabled, Description: v.Description}, Create: !exists, Revision: old.Revision}, nil
}

func (p *pass) configuration(s *chat.State, v *exportformat.Configuration) (chat.Command, error) {
	scope := p.scope(s, v.Scope)
	old, exists := s.Policies().Configuration(scope)
	quota := old.Info.FileQuota
	objects.Set(&quota, v.FileQuota)
	return &chat.SetConfiguration{Scope: scope, Create: !exists, Revision: old.Revision, Info: event.ConfigurationInfo{FileQuota: quota,
		DefaultKeepDays:    cmp.Or(v.DefaultKeepDays, old.Info.DefaultKeepDays),
		DefaultChatHistory: v.DefaultChatHistory, MaxFileSizeKB: v.MaxFileSizeKB, ParticipantUpdateLimit: v.ParticipantUpdateLimit,
		RoomManagementURL: v.RoomManagementURL, MessageSizeLimit: v.MessageSizeLimit, StorySizeLimit: v.StorySizeLimit, SearchLimit: v.SearchLimit}}, nil
}

func (p *pass) compliance(s *chat.State, v *exportformat.Compliance) (chat.Command, error) {
	if v.RunIntervalSeconds < 0 || v.RunIntervalSeconds > 1<<32 {
		return nil, chat.Refuse(chat.CodeInvalid, "run_interval_seconds=%d is out of range; use 60 to 2592000", v.RunIntervalSeconds)
	}
	scope := p.scope(s, v.Scope)
	old, exists := s.Policies().Compliance(scope)
	return &chat.SetCompliance{Scope: scope, Create: !exists, Revision: old.Revision, Info: event.ComplianceInfo{
		AdapterName: v.AdapterName, AdapterType: v.AdapterType, OutputDirectory: v.OutputDirectory, RunInterval: v.RunIntervalSeconds * 1e9,
		OneRoomPerFile: v.OneRoomPerFile, AddRoomDetails: v.AddRoomDetails, AddUserDetails: v.AddUserDetails,
		AttachmentsManifest: v.AttachmentsManifest, CustomConfiguration: v.CustomConfiguration}}, nil
}

// notice returns nil if the pool keeps its own notice of monitoring.
func (p *pass) notice(s *chat.State, v *exportformat.Notice) (chat.Command, error) {
	if strings.TrimSpace(v.Text) == "" {
		return nil, chat.Refuse(chat.CodeInvalid, "the notice of monitoring has no text")
	}
	if _, exists := s.MonitoringNotice(); exists && !p.overwrites() {
		return nil, nil
	}
	return &chatcmd.SetMonitoringNotice{Text: v.Text}, nil
}

func (p *pass) addIn(s *chat.State, v *exportformat.AddIn) chat.Command {
	info := event.AddInInfo{Name: v.Name, URL: v.URL, Trusted: v.Trusted}
	old, ok := s.AddIn(v.ID)
	if !ok && p.overwrites() {
		old, ok = s.AddInByName(v.Name)
	}
	info.Name = p.freeName(exportformat.RowAddIn, v.Name, func(name string) bool {
		other, taken := s.AddInByName(name)
		return taken && other.ID != old.ID
	})
	switch {
	case !ok:
		return &chat.CreateAddIn{ID: v.ID, Info: info}
	case old.ID != v.ID:
		p.ids.AddIns[v.ID] = old.ID
	}
	if old.Info == info {
		return nil
	}
	return p.change(exportformat.RowAddIn, old.Info.Name, &chat.ChangeAddIn{ID: old.ID, Info: info, Revision: old.Revision})
}

// grants collects the users, groups and units of a policy.
type grants struct {
	scope event.Scope
	users []event.Principal
	line  uint32 // line of the first row
}

// grantUsers is the number of users in one command.
const grantUsers = 10_000

func (g *grants) add(ctx context.Context, p *pass, line uint32, v *exportformat.Grant) error {
	if v.Scope != g.scope || len(g.users) == grantUsers {
		if err := g.flush(ctx, p); err != nil {
			return err
		}
		g.scope, g.line = v.Scope, line
	}
	v.User = p.ids.Principal(v.User)
	if p.guest == "" && p.ids.Absent[v.User] { // a note names the account
		return nil
	}
	if err := checkGrantee(p.now(), v.User); err != nil {
		return p.fault(line, err)
	}
	g.users = append(g.users, v.User)
	return nil
}

func checkGrantee(s *chat.State, grantee event.Principal) error {
	switch {
	case s.Directory().Exists(grantee), grantee == chat.AllGuests: // the grant creates that group
		return nil
	case directory.IsCollective(grantee):
		return chat.Refuse(chat.CodeNotFound, "there is no group or unit %s", grantee).About(grantee)
	}
	return chat.Refuse(chat.CodeNotFound, "there is no user %s", grantee).About(grantee)
}

func (g *grants) flush(ctx context.Context, p *pass) error {
	if len(g.users) == 0 {
		return nil
	}
	c := &chat.GrantPolicy{Scope: g.scope}
	for _, grantee := range g.users {
		if directory.IsCollective(grantee) {
			c.GroupsAndUnits = append(c.GroupsAndUnits, grantee)
		} else {
			c.Users = append(c.Users, grantee)
		}
	}
	g.users = nil
	return p.give(ctx, g.line, c)
}
