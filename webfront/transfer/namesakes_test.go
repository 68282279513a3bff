package transfer_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/policy"
	"parley/webfront/transfer/importer"
)

// workspace returns the rows of a source with the category Slack, which admits one person, and a room with messages.
func workspace(n int, user, room string, privacy event.Privacy, messages int) []any {
	category, id := event.CategoryID(groupID(n)), event.RoomID(groupID(100+n))
	rows := []any{
		&exportformat.User{User: address(user), Enabled: true},
		&exportformat.Category{ID: category, Name: "Slack", Allowed: []event.Principal{address(user)},
			ChatHistory: true},
		&exportformat.Room{ID: id, Name: room, Category: category, Type: event.RoomNormal, Privacy: privacy,
			Invitations: event.InvitationsInherit},
	}
	for i := range messages {
		m := by(user, 1000*n+i)
		m.MessageID += 1 << 50 // as large as Slack's ids, which are microseconds
		m.Room, m.Text = id, fmt.Sprint("text ", i, " of ", user)
		rows = append(rows, m)
	}
	return rows
}

// overwrite imports rows with --overwrite, as a file that was converted from a product.
func (f firm) overwrite(from string, rows ...any) exportformat.Result {
	f.t.Helper()
	res, err := f.tryOverwrite(from, rows...)
	if err != nil {
		f.t.Fatal(err)
	}
	return res
}

func (f firm) tryOverwrite(from string, rows ...any) (exportformat.Result, error) {
	f.t.Helper()
	var lines []string
	w := exportformat.NewWriter(func(line []byte) error {
		lines = append(lines, string(line))
		return nil
	})
	for _, row := range append([]any{&exportformat.Header{Domain: "contoso.test", ConvertedFrom: from}}, rows...) {
		if err := w.Put(row); err != nil {
			f.t.Fatal(err)
		}
	}
	if err := w.End(); err != nil {
		f.t.Fatal(err)
	}
	to := target(f.Pool)
	to.Overwrite = true
	return importer.Import(f.t.Context(), file(lines), to, false, func(string, int) {})
}

func (f firm) reads(user, room string) bool {
	r, _ := f.State().RoomByName(room)
	return f.State().Rights(r.ID, address(user)).ReadHistory
}

func TestSlackOpensNoOtherHistory(t *testing.T) {
	for room, made := range map[string]string{"general": "general (slack)", "random": "random"} {
		f := newFirm(t)
		f.overwrite("slack", workspace(1, "ann", "general", event.PrivacyOpen, 1)...)
		second := workspace(2, "bob", room, event.PrivacyOpen, 1)
		res := f.overwrite("slack", second...)
		if !f.reads("ann", "general") || f.reads("bob", "general") || !f.reads("bob", made) || f.reads("ann", made) {
			t.Errorf("%s: the workspaces are mixed: %+v", room, res.Notes)
		}
		if !tells(res, "not in the file, so", "Slack") || tells(res, "began with", room) != (room != made) {
			t.Errorf("%s: %+v", room, res.Notes)
		}
		if again := f.overwrite("slack", second...); again.Events != 0 {
			t.Errorf("%s, again: %+v", room, again)
		}
	}
}

// An empty namesake is replaced, and a later export of the workspace finds it again.
func TestSlackReplacesEmptyNamesakes(t *testing.T) {
	f := newFirm(t)
	f.overwrite("slack", workspace(1, "ann", "general", event.PrivacySecret, 0)...)
	for messages := 1; messages <= 2; messages++ {
		res := f.overwrite("slack", workspace(2, "bob", "general", event.PrivacyOpen, messages)...)
		opened := tells(res, "LESS PRIVATE", "general from secret to open")
		if res.Added != 1 || !f.reads("bob", "general") || opened != (messages == 1) {
			t.Errorf("%d messages: %+v", messages, res)
		}
	}
}

// Rooms that an earlier import has put into a namesake keep its denials and limits when they have to leave it.
func TestCategoryPassesItsSettingsOn(t *testing.T) {
	f, rows := newFirm(t), workspace(2, "bob", "general", event.PrivacyOpen, 1)
	f.do(&chat.CreateCategory{ID: oldCategory, Info: event.CategoryInfo{Name: "Slack"}})
	f.overwrite("slack", rows...)
	c, _ := f.State().Category(oldCategory)
	c.Info.Denied = []event.Principal{address("bob")}
	c.Info.RetentionDays, c.Info.KeepDays, c.Info.FileQuota, c.Info.NoCorrections = 9000, 30, 1<<20, true
	f.do(&chat.ChangeCategory{ID: c.ID, Info: c.Info})
	f.do(&chat.CreateRoom{Info: event.RoomInfo{Name: "ours", Category: c.ID, Type: event.RoomNormal,
		Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}})
	res := f.overwrite("slack", rows...)
	if f.reads("bob", "general") || !tells(res, "not in the file, so", "Slack") {
		t.Errorf("%+v", res.Notes)
	}
	for _, setting := range []string{
		"retention of 9000 days", "minimum retention of 30 days", "file quota of 1048576 bytes", "no corrections",
	} {
		if !tells(res, "takes over", setting+" in Slack") {
			t.Errorf("no note names %q: %+v", setting, res.Notes)
		}
	}
	if !tells(res, "PURGED", "retention of 9000 days in Slack") {
		t.Errorf("no note warns of the purge: %+v", res.Notes)
	}
	room, _ := f.State().RoomByName("general")
	made, _ := f.State().Category(room.Info.Category)
	got := made.Info
	if made.ID == c.ID || !slices.Equal(got.Denied, c.Info.Denied) ||
		got.RetentionDays != 9000 || got.KeepDays != 30 || got.FileQuota != 1<<20 || !got.NoCorrections {
		t.Errorf("the new category is %+v", made)
	}
}

func TestImportedCategoriesGetTheDefaultMinimum(t *testing.T) {
	for name, c := range map[string]struct {
		minimum, maximum         *uint64
		wantMinimum, wantMaximum uint64
	}{
		"not in the file":   {wantMinimum: 30},
		"none in the file":  {minimum: new(uint64(0)), wantMinimum: 30},
		"a longer one":      {minimum: new(uint64(40)), wantMinimum: 40},
		"a shorter maximum": {maximum: new(uint64(7)), wantMinimum: 30, wantMaximum: 30},
	} {
		f := newFirm(t)
		limits := policy.DefaultConfiguration()
		limits.DefaultKeepDays = 30
		f.do(&chat.SetConfiguration{Scope: policy.Global, Info: limits})
		row := &exportformat.Category{ID: oldCategory, Name: "Old", KeepDays: c.minimum, Retention: c.maximum}
		theirLimits := &exportformat.Configuration{Scope: policy.Global, DefaultChatHistory: 5,
			MessageSizeLimit: 500, StorySizeLimit: 500, SearchLimit: 5}
		for _, run := range []string{"first", "second"} {
			f.overwrite("lync", theirLimits, row)
			got, _ := f.State().Category(oldCategory)
			if got.Info.KeepDays != c.wantMinimum || got.Info.RetentionDays != c.wantMaximum ||
				f.State().Policies().DefaultKeepDays() != 30 {
				t.Errorf("%s, %s import: %+v, %+v", name, run, got.Info, f.State().Limits())
			}
		}
	}
}

func TestEmptyNamesakePassesNoRetentionOn(t *testing.T) {
	f := newFirm(t)
	f.do(&chat.CreateCategory{ID: oldCategory, Info: event.CategoryInfo{Name: "Slack", RetentionDays: 30}})
	for _, name := range []string{"general", "ours"} {
		f.do(&chat.CreateRoom{Info: event.RoomInfo{Name: name, Category: oldCategory, Type: event.RoomNormal,
			Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}})
	}
	f.overwrite("slack", workspace(2, "bob", "general", event.PrivacyOpen, 1)...)
	if made, ok := f.State().CategoryByName("Slack (slack)"); !ok || made.Info.RetentionDays != 0 {
		t.Errorf("the new category is %+v", made)
	}
}

// A room that an earlier import has filled is found again, whatever has become of its messages.
func TestSlackFindsItsRoomAgain(t *testing.T) {
	const messages = 120
	for _, removed := range []int{0, 110, messages} {
		f, rows := newFirm(t), workspace(2, "bob", "general", event.PrivacyOpen, messages)
		f.overwrite("slack", workspace(1, "ann", "general", event.PrivacyOpen, 0)...)
		f.overwrite("slack", rows...)
		room, _ := f.State().RoomByName("general")
		stored, err := f.History(t.Context(), room.ID, 1, messages)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range stored[:removed] {
			f.do(&chat.RemoveMessages{Room: room.ID, Messages: []event.MessageRef{{MessageID: m.ID, Offset: m.Offset}}})
		}
		for _, row := range rows {
			if m, ok := row.(*exportformat.Message); ok {
				m.Text += ", converted differently"
			}
		}
		res := f.overwrite("slack", rows...)
		if _, doubled := f.State().RoomByName("general (slack)"); doubled || res.Added != 0 {
			t.Errorf("%d removed: %+v", removed, res)
		}
	}
}

func TestOtherSourcesReplaceNamesakesAndSaySo(t *testing.T) {
	for _, from := range []string{"persistent-chat", ""} {
		f := newFirm(t)
		f.overwrite(from, workspace(1, "ann", "general", event.PrivacyOpen, 1)...)
		res := f.overwrite(from, workspace(2, "bob", "random", event.PrivacyClosed, 1)...)
		if !f.reads("bob", "general") || !tells(res, "CHANGE WHO READS", "general in Slack") {
			t.Errorf("from %q: %+v", from, res.Notes)
		}
		res = f.overwrite(from, workspace(3, "cy", "random", event.PrivacyOpen, 0)...)
		if !f.reads("cy", "random") || !tells(res, "LESS PRIVATE", "random from closed to open") ||
			tells(res, "CHANGE WHO READS", "random") {
			t.Errorf("from %q: %+v", from, res.Notes)
		}
	}
}

func TestSlackBringsNoPurgedMessagesBack(t *testing.T) {
	f, rows := newFirm(t), workspace(2, "bob", "general", event.PrivacyOpen, 2)
	f.overwrite("slack", workspace(1, "ann", "general", event.PrivacyOpen, 0)...)
	f.overwrite("slack", rows...)
	room, _ := f.State().RoomByName("general")
	c, _ := f.State().Category(room.Info.Category)
	c.Info.RetentionDays = 30
	f.do(&chat.ChangeCategory{ID: c.ID, Info: c.Info})
	stored, err := f.History(t.Context(), room.ID, 1, 2)
	if err != nil {
		t.Fatal(err)
	}
	f.do(&chat.PurgeMessages{Room: room.ID, Until: stored[1].At + 1,
		First: event.MessageRef{MessageID: 1, Offset: stored[0].Offset},
		Last:  event.MessageRef{MessageID: 2, Offset: stored[1].Offset}})
	res := f.overwrite("slack", rows...)
	if _, doubled := f.State().RoomByName("general (slack)"); doubled || res.Added != 0 {
		t.Errorf("%+v", res)
	}
}
