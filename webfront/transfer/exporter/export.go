// Package exporter writes the accounts, groups, rooms and messages of a pool as an export file.
package exporter

import (
	"context"
	"iter"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
	"parley/projections/history"
	"parley/webfront/files"
)

// History returns the messages of a room with first <= id <= last, oldest first.
type History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)

// Selection says what to export. The zero value exports everything.
type Selection struct {
	Level exportformat.Level // empty: All
	Scope []event.CategoryID // only these categories, their rooms and their messages; empty: all
	Since event.Time         // only messages at or after this time
	Files *files.Service     // also the files that messages link to; nil: without files
	// Candidates returns the messages of some rooms that may be at or after Since. It may be nil.
	Candidates func(rooms []event.RoomID) (auditindex.IDs, error)
	// Timeline returns the order of posting; nil: messages are in the order of their ids.
	Timeline func(context.Context) (history.Timeline, error)
	// Hidden returns the messages that are hidden from users; nil: they are left out.
	Hidden History
	// ImportedDirect has the rooms of imported direct messages, of which the state may lack some. It may be nil.
	ImportedDirect map[event.RoomID]bool
}

// PageMessages is the number of ids in one read.
const PageMessages = 512

// Export writes the pool as of state s. It does not export removed messages, rooms without history, passwords,
// sessions and followed rooms.
func Export(ctx context.Context, s *chat.State, messages History, sel Selection, emit func(line []byte) error) error {
	if sel.Level == "" {
		sel.Level = exportformat.All
	}
	e := &exporter{s: s, messages: messages, sel: sel, w: exportformat.NewWriter(emit)}
	head := exportformat.Header{Domain: s.Domain(), PoolURI: s.PoolURI(), Offset: s.Offset(), At: s.At().String(),
		Level: sel.Level, Scope: []string{}}
	for _, id := range sel.Scope {
		c, ok := s.Category(id)
		if !ok {
			return chat.Refuse(chat.CodeNotFound, "there is no category %s", id)
		}
		head.Scope = append(head.Scope, c.Info.Name)
	}
	for w := range s.Walls() {
		head.Walls = append(head.Walls, w.Info.Name)
	}
	head.Omitted, e.onSides = e.omitted(), peopleOnSides(s)
	if sel.Since != 0 {
		head.Since = sel.Since.String()
	}
	if err := e.narrow(); err != nil {
		return err
	}
	if err := e.w.Put(&head); err != nil {
		return err
	}
	for _, kind := range exportformat.Order {
		if !slices.Contains(exportformat.KindsOf[sel.Level], kind) {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := e.rows(ctx, kind); err != nil {
			return err
		}
	}
	return e.w.End()
}

type exporter struct {
	s        *chat.State
	messages History
	sel      Selection
	w        *exportformat.Writer
	among    auditindex.IDs
	onSides  []event.Principal // the people to whom an information barrier applies
}

// narrow finds the candidates among the messages.
func (e *exporter) narrow() (err error) {
	if e.sel.Candidates == nil || !slices.Contains(exportformat.KindsOf[e.sel.Level], exportformat.RowMessage) {
		return nil
	}
	var rooms []event.RoomID
	for r := range e.s.Rooms() {
		if slices.Contains(e.sel.Scope, r.Info.Category) {
			rooms = append(rooms, r.ID)
		}
	}
	e.among, err = e.sel.Candidates(rooms)
	return err
}

func (e *exporter) rows(ctx context.Context, kind string) error {
	s, d, book := e.s, e.s.Directory(), e.s.Policies()
	switch kind {
	case exportformat.RowUnit:
		return e.units()
	case exportformat.RowUser:
		return putAll(e.w, kind, s.Users(), func(u chat.User) any {
			i, guestUntil := u.Info, ""
			if i.GuestUntil != 0 {
				guestUntil = i.GuestUntil.String()
			}
			return exportformat.User{Row: exportformat.RowUser, User: u.URI, DisplayName: i.DisplayName, Email: i.Email, Enabled: i.Active(), Unit: i.Unit, Name: i.Name,
				GivenName: i.GivenName, Surname: i.Surname, Company: i.Company, Title: i.Title, Bot: i.Bot,
				ID: e.s.People().ID(u.URI), GuestUntil: guestUntil}
		})
	case exportformat.RowFormerAddress:
		return e.formerAddresses(ctx)
	case exportformat.RowGroup:
		isBuiltIn := func(g directory.Group) bool { return event.GroupPrincipal(g.ID) == chat.AllGuests }
		groups := slices.DeleteFunc(slices.Collect(d.Groups()), isBuiltIn)
		return putAll(e.w, kind, slices.Values(groups), func(g directory.Group) any {
			i := g.Info
			return exportformat.Group{
				Row: exportformat.RowGroup, ID: g.ID, Name: i.Name, Description: i.Description, Email: i.Email,
				Unit: i.Unit, Members: exportformat.Ordered(slices.Collect(d.Members(event.GroupPrincipal(g.ID)))),
				ClaimValue: i.ClaimValue,
			}
		})
	case exportformat.RowPolicy:
		return putAll(e.w, kind, book.Policies(), func(p policy.Policy) any {
			return exportformat.Policy{
				Row: exportformat.RowPolicy, Scope: p.Scope, Enabled: p.Info.Enabled,
				Description: p.Info.Description,
			}
		})
	case exportformat.RowGrant:
		// Users come first, so that an import does not sign out those who are exempt from the policy of a group.
		grants := slices.AppendSeq(slices.Collect(book.Grants()), book.GroupGrants())
		return putAll(e.w, kind, slices.Values(grants), func(g policy.Grant) any {
			return exportformat.Grant{Row: exportformat.RowGrant, User: g.User, Scope: g.Scope}
		})
	case exportformat.RowConfiguration:
		return putAll(e.w, kind, book.Configurations(), func(c policy.Configuration) any {
			i := c.Info
			return exportformat.Configuration{
				Row: exportformat.RowConfiguration, Scope: c.Scope, DefaultChatHistory: i.DefaultChatHistory,
				MaxFileSizeKB: i.MaxFileSizeKB, ParticipantUpdateLimit: i.ParticipantUpdateLimit,
				RoomManagementURL: i.RoomManagementURL, MessageSizeLimit: i.MessageSizeLimit,
				StorySizeLimit: i.StorySizeLimit, SearchLimit: i.SearchLimit, FileQuota: &i.FileQuota,
				DefaultKeepDays: i.DefaultKeepDays,
			}
		})
	case exportformat.RowCompliance:
		return putAll(e.w, kind, book.Compliances(), func(c policy.Compliance) any {
			i := c.Info
			return exportformat.Compliance{
				Row: exportformat.RowCompliance, Scope: c.Scope, AdapterName: i.AdapterName,
				AdapterType: i.AdapterType, OutputDirectory: i.OutputDirectory,
				RunIntervalSeconds: i.RunInterval / 1e9, OneRoomPerFile: i.OneRoomPerFile,
				AddRoomDetails: i.AddRoomDetails, AddUserDetails: i.AddUserDetails,
				AttachmentsManifest: i.AttachmentsManifest, CustomConfiguration: i.CustomConfiguration,
			}
		})
	case exportformat.RowEndpoint:
		return putAll(e.w, kind, s.Endpoints(), func(x registry.Endpoint) any {
			return exportformat.Endpoint{Row: exportformat.RowEndpoint, Address: x.Address, DisplayName: x.DisplayName}
		})
	case exportformat.RowNotice:
		notice, exists := s.MonitoringNotice()
		if !exists {
			return nil
		}
		return exportformat.PutKind(e.w, kind, exportformat.Notice{Row: kind, Text: notice.Text})
	case exportformat.RowAddIn:
		return putAll(e.w, kind, s.AddIns(), func(a registry.AddIn) any {
			return exportformat.AddIn{Row: exportformat.RowAddIn, ID: a.ID, Name: a.Info.Name, URL: a.Info.URL,
				Trusted: a.Info.Trusted}
		})
	case exportformat.RowCategory:
		covered := slices.DeleteFunc(slices.Collect(s.Categories()), func(c chat.Category) bool { return !e.covers(c.ID) })
		return putAll(e.w, kind, slices.Values(covered), func(c chat.Category) any { return exportformat.CategoryRow(c) })
	}
	for r := range s.Rooms() {
		var err error
		switch {
		case !e.covers(r.Info.Category):
		case kind == exportformat.RowRoom:
			err = exportformat.PutKind(e.w, kind, e.roomRow(r))
		case kind == exportformat.RowFile && e.sel.Files != nil:
			err = e.files(ctx, r)
		case kind == exportformat.RowMessage:
			err = e.history(ctx, r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// putAll writes a row for each object.
func putAll[V any](w *exportformat.Writer, kind string, all iter.Seq[V], row func(V) any) error {
	for v := range all {
		if err := exportformat.PutKind(w, kind, row(v)); err != nil {
			return err
		}
	}
	return nil
}

func (e *exporter) covers(c event.CategoryID) bool {
	return len(e.sel.Scope) == 0 || slices.Contains(e.sel.Scope, c)
}

// units writes the units, parents first.
func (e *exporter) units() error {
	kids := map[event.UnitID][]exportformat.Unit{}
	for u := range e.s.Directory().Units() {
		kids[u.Info.Parent] = append(kids[u.Info.Parent], exportformat.Unit{
			Row: exportformat.RowUnit, ID: u.ID, Name: u.Info.Name, Description: u.Info.Description,
			Parent: u.Info.Parent,
		})
	}
	for next := []event.UnitID{""}; len(next) > 0; next = next[1:] {
		for _, u := range kids[next[0]] {
			if err := exportformat.PutKind(e.w, exportformat.RowUnit, u); err != nil {
				return err
			}
			next = append(next, u.ID)
		}
	}
	return nil
}

// history writes the messages of a room.
func (e *exporter) history(ctx context.Context, r chat.Room) error {
	annotate, err := e.annotator(ctx, r)
	if err != nil {
		return err
	}
	return e.each(ctx, r, func(m *history.Message) error {
		id := m.ID
		if err := e.redate(ctx, r.ID, m); err != nil {
			return err
		}
		if err := e.asInFile(ctx, r.ID, m); err != nil {
			return err
		}
		row := e.message(r.ID, m)
		row.Bot, row.Forwards = m.Bot, e.originalsOf(r.ID, id, m)
		if row.VersionOf, err = e.versionOf(ctx, r.ID, m); err != nil {
			return err
		}
		if err := annotate(id, m, &row); err != nil {
			return err
		}
		return exportformat.PutKind(e.w, exportformat.RowMessage, row)
	})
}

// each visits the messages of a room that are exported.
func (e *exporter) each(ctx context.Context, r chat.Room, visit func(*history.Message) error) error {
	for m, err := range e.withHidden(ctx, r, e.all(ctx, r)) {
		if err != nil {
			return err
		}
		if m.At < e.sel.Since || m.Erased {
			continue
		}
		if m.Newest != 0 { // in the other pool users would see what was replaced
			newest, err := e.one(ctx, r.ID, m.Newest)
			if err != nil {
				return err
			}
			if len(newest) == 0 || newest[0].Erased {
				continue
			}
		}
		if err := visit(&m); err != nil {
			return err
		}
	}
	return nil
}

// all returns the candidates of a room in the order of posting.
func (e *exporter) all(ctx context.Context, r chat.Room) iter.Seq2[history.Message, error] {
	return func(yield func(history.Message, error) bool) {
		if r.LastImported != 0 && e.sel.Timeline != nil {
			t, err := e.sel.Timeline(ctx)
			if err != nil {
				yield(history.Message{}, err)
				return
			}
			for m, err := range t.Read(ctx, e.messages, r.ID, e.sel.Since, 0) {
				if m.ID <= r.LastMessage && !yield(m, err) {
					return
				}
			}
			return
		}
		for first, last := range e.among.Ranges(&r) {
			for from, to := range r.IDPages(first, last, PageMessages) {
				page, err := e.messages(ctx, r.ID, from, to)
				if err != nil {
					yield(history.Message{}, err)
					return
				}
				for _, m := range page {
					if !yield(m, nil) {
						return
					}
				}
			}
		}
	}
}

// asInFile gives an imported message, and the versions that it names, the ids of the file that they came from. By these every pool
// knows them again.
func (e *exporter) asInFile(ctx context.Context, room event.RoomID, m *history.Message) error {
	if m.ID = m.IDInFile(); m.Importer == "" {
		return nil
	}
	for _, id := range []*uint64{&m.Replaces.MessageID, &m.Replaces.First} {
		if *id == 0 {
			continue
		}
		earlier, err := e.one(ctx, room, *id)
		if err != nil {
			return err
		}
		if len(earlier) > 0 {
			*id = earlier[0].IDInFile()
		}
		*id = min(*id, m.ID-1) // of a version that is gone, only that it was earlier
	}
	return nil
}

// redate gives a message that a wrong clock has dated, and the version that it replaces, the times of their places in
// the room. By these times the pool knows them again.
func (e *exporter) redate(ctx context.Context, room event.RoomID, m *history.Message) error {
	m.At = m.Place().At
	if m.Replaces.At <= m.At {
		return nil
	}
	earlier, err := e.one(ctx, room, m.Replaces.MessageID)
	if len(earlier) > 0 {
		m.Replaces.At = earlier[0].Place().At
	}
	return err
}

// date writes a time. A clock that was ahead may have left one after that of the export, which imports would refuse.
func (e *exporter) date(t event.Time) string { return min(t, e.s.At()).String() }

// message converts a message.
func (e *exporter) message(room event.RoomID, m *history.Message) exportformat.Message {
	out := exportformat.Message{Row: exportformat.RowMessage, Room: room, MessageID: m.ID, Author: m.By,
		PostedAt: e.date(m.At), Alert: m.Alert, Story: m.Story,
		Title: m.Title, Text: m.Text, RTF: m.RTF, ByAdmin: m.ByAdmin, Traits: m.Traits, Hidden: m.Hidden}
	for _, l := range m.Links {
		link := exportformat.Link{Kind: l.Kind, URI: l.URI, Name: l.Name, Size: l.Size}
		if e.sel.Files != nil {
			link.Type, link.Width, link.Height = l.Type, l.Width, l.Height
		}
		out.Links = append(out.Links, link)
	}
	if r := &m.Replaces; r.Any() {
		out.Replaces = &exportformat.Replaced{
			MessageID: r.MessageID, PostedAt: e.date(r.At), First: r.First, Withdrawn: r.Withdrawn,
		}
	}
	return out
}
