package dump

import (
	"encoding/hex"
	"reflect"
	"strings"

	"parley/log/event"
)

func (l *line) fields(ev event.Event, erased bool) {
	switch ev := ev.(type) {
	case *event.Posted:
		l.add("endpoint", ev.Endpoint)
		l.add("message_id", ev.MessageID)
		l.add("alert", ev.Alert)
		l.add("unlogged", ev.Unlogged)
		l.text(ev.Story, ev.Title, ev.Text, ev.RTF, ev.Links, ev.Replaces, ev.Traits)
		if ev.OtherSender {
			l.add("other_sender", true)
		}
		if ev.FileToReview {
			l.add("file_to_review", true)
		}
		if len(ev.Files) > 0 {
			l.add("files", valueOf(reflect.ValueOf(ev.Files)))
		}
		if ev.Match != nil {
			l.add("match", valueOf(reflect.ValueOf(ev.Match)))
		}
	case *event.CategoryCreated:
		l.category(ev.Category, ev.Info)
	case *event.CategoryChanged:
		l.category(ev.Category, ev.Info)
	case *event.RoomCreated:
		l.room(ev.Info, ev.Access)
		if len(ev.FormerMembers) > 0 {
			l.add("former_members", valueOf(reflect.ValueOf(ev.FormerMembers)))
		}
	case *event.RoomChanged:
		l.room(ev.Info, ev.Access)
	case *event.UserCreated:
		l.user(ev.User, ev.Info, ev.Secret, erased)
	case *event.UserChanged:
		l.user(ev.User, ev.Info, ev.Secret, erased)
	case *event.SettingPublished:
		setting := ev.Setting
		if setting.Category == event.PushSetting {
			setting.Content = "" // it is not encrypted
		}
		l.plain(reflect.ValueOf(setting))
	case *event.MessageImported:
		l.add("message_id", ev.MessageID)
		l.add("author", ev.Author)
		l.add("posted_at", ev.PostedAt.String())
		l.add("source", ev.Source)
		l.add("alert", ev.Alert)
		l.text(ev.Story, ev.Title, ev.Text, ev.RTF, ev.Links, ev.Replaces, ev.Traits)
		if ev.ByAdmin {
			l.add("by_admin", true)
		}
		if ev.Bot {
			l.add("bot", true)
		}
		if ev.Former {
			l.add("former", true)
		}
		if ev.SourceID != 0 {
			l.add("source_id", ev.SourceID)
		}
		if ev.AuthorName != "" {
			l.add("author_name", ev.AuthorName)
		}
		if ev.Answers.MessageID != 0 {
			l.add("answers", valueOf(reflect.ValueOf(ev.Answers)))
		}
		if ev.Awaits.Any() {
			l.add("awaits", valueOf(reflect.ValueOf(ev.Awaits)))
		}
		if ev.VersionOf != 0 {
			l.add("version_of", ev.VersionOf)
		}
		if ev.Pinned {
			l.add("pinned", true)
		}
		if len(ev.Reactions) > 0 {
			l.add("reactions", ev.Reactions)
		}
	case *event.TokenIssued: // without the hash of the token
		l.add("token", ev.Token)
		l.add("admin", ev.Admin)
		l.add("expires", valueOf(reflect.ValueOf(ev.Expires)))
		l.add("description", ev.Description)
		if ev.Parent != "" {
			l.add("parent", ev.Parent)
		}
	case *event.SignedIn: // without the hash of the secret
		l.add("sign_in", ev.SignIn)
		l.add("door", ev.Door)
		l.add("scheme", ev.Scheme)
		l.add("endpoint", ev.Endpoint)
		l.add("for_room", ev.ForRoom)
		l.add("expires", valueOf(reflect.ValueOf(ev.Expires)))
		l.add("address", ev.Address)
		l.add("client", ev.Client)
	case *event.BotTokenIssued: // without the hash of the secret
		l.add("user", ev.User)
		l.add("sign_in", ev.SignIn)
		l.add("for_room", ev.ForRoom)
	case *event.PushSubscribed: // without the sealed subscription
		l.add("sign_in", ev.SignIn)
		l.add("undone", ev.Undone)
	case *event.SignInConfirmed: // without the sealed token
		l.add("user", ev.User)
		l.add("sign_in", ev.SignIn)
		l.add("expires", valueOf(reflect.ValueOf(ev.Expires)))
		if ev.Lease != 0 {
			l.add("lease", valueOf(reflect.ValueOf(ev.Lease)))
		}
	case *event.DevicePasswordIssued: // without the sealed hashes
		l.add("sign_in", ev.SignIn)
		l.add("name", ev.Name)
		l.add("needs_provider", ev.NeedsProvider)
	case *event.MessageReported, *event.ReportNoted: // only uninvolved compliance officers may read these
	case *event.ReviewPeriodOpened: // without the sealed seed
		l.add("supervision", uint64(ev.Supervision))
		l.add("period", ev.Period)
		l.add("ends", valueOf(reflect.ValueOf(ev.Ends)))
		l.add("rate", ev.Rate)
		l.add("at_least", ev.AtLeast)
		l.add("due_seconds", ev.DueSeconds)
		l.add("seed_sha256", valueOf(reflect.ValueOf(ev.SeedSHA256)))
		if ev.Files {
			l.add("files", true)
		}
	case *event.FactorAdded: // without the sealed secret
		l.add("factor", ev.Factor)
		l.add("type", ev.Type)
		l.add("name", ev.Name)
	case *event.ApprovalAsked: // without the plan
		l.add("what", valueOf(reflect.ValueOf(ev.What)))
		l.add("reason", ev.Reason)
		l.add("expires", valueOf(reflect.ValueOf(ev.Expires)))
	case *event.CommandKeySet: // without the key
		l.add("cipher", "AES-128")
	case *event.Unknown: // of a newer version: shown as stored
		l.add("payload", hex.EncodeToString(ev.Payload))
	default:
		l.plain(reflect.ValueOf(ev).Elem())
	}
}

// text adds the text of a message.
func (l *line) text(story bool, title, text, rtf string, links []event.Link, replaces event.Replaced, traits event.Traits) {
	l.add("body", text)
	if story {
		l.add("title", title)
	}
	if rtf != "" {
		l.add("rtf", rtf)
	}
	if len(links) > 0 {
		l.add("links", valueOf(reflect.ValueOf(links)))
	}
	if replaces.Any() {
		l.add("replaces", valueOf(reflect.ValueOf(replaces)))
	}
	if traits != (event.Traits{}) {
		l.plain(reflect.ValueOf(traits))
	}
}

func (l *line) category(id event.CategoryID, i event.CategoryInfo) {
	l.add("category", id)
	l.plain(reflect.ValueOf(i))
	if i.ArchiveLag != 0 && len(i.ArchiveFeeds) == 0 {
		l.add("archive_feeds", []string{}) // all feeds
	}
}

type access struct {
	Principal event.Principal `json:"principal"`
	Roles     []string        `json:"roles"` // empty: all roles were removed
}

func (l *line) room(i event.RoomInfo, as []event.Access) {
	l.plain(reflect.ValueOf(i))
	out := []access{}
	for _, a := range as {
		out = append(out, access{a.Principal, Roles(a.Role)})
	}
	l.add("access", out)
}

// Roles returns the names of the roles in a set.
func Roles(r event.Role) []string {
	out := []string{}
	for _, n := range []struct {
		role event.Role
		name string
	}{{event.RoleMember, "member"}, {event.RoleManager, "manager"}, {event.RolePresenter, "presenter"}} {
		if r&n.role != 0 {
			out = append(out, n.name)
		}
	}
	return out
}

// user omits the secret, because readers of the log could use it to sign in.
func (l *line) user(u event.Principal, i event.UserInfo, s event.Secret, erased bool) {
	l.add("user", u)
	l.plain(reflect.ValueOf(i))
	if !erased {
		l.add("password_set", s.Realm != "")
	}
}

// plain adds the fields of an event under their names in lower snake case. The fields of Info are on the same level.
// Secrets are omitted.
func (l *line) plain(v reflect.Value) {
	for i := range v.NumField() {
		f, name := v.Field(i), event.Snake(v.Type().Field(i).Name)
		switch {
		case f.Type() == reflect.TypeFor[event.Secret]():
			l.add("password_set", !f.IsZero())
		case name == "info" || v.Type().Field(i).Anonymous:
			l.plain(f)
		case f.IsZero() && strings.Contains(v.Type().Field(i).Tag.Get("json"), ",omit"): // a field that was added later
		default:
			l.add(name, valueOf(f))
		}
	}
}

// valueOf returns a field for JSON: times as text, bytes as hexadecimal text, lists never null.
func valueOf(v reflect.Value) any {
	switch x := v.Interface().(type) {
	case event.Time:
		if x == 0 {
			return ""
		}
		return x.String()
	case []byte:
		return hex.EncodeToString(x)
	}
	switch v.Kind() {
	case reflect.Pointer:
		return valueOf(v.Elem())
	case reflect.Slice:
		out := []any{}
		for i := range v.Len() {
			out = append(out, valueOf(v.Index(i)))
		}
		return out
	case reflect.Struct:
		o := newLine()
		o.plain(v)
		return o.end()
	}
	return v.Interface()
}
