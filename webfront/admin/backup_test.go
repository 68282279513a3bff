package admin_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// copies is a log whose copy is the place after which it was asked for, and many bytes.
type copies struct{}

func (copies) Continues(after string) error {
	if after == "elsewhere" {
		return chat.Refuse(chat.CodeConflict, "another history")
	}
	return nil
}

func (copies) Copy(_ context.Context, after string, files *event.Offset, w io.Writer) error {
	if files != nil {
		after += fmt.Sprint(" and files after ", *files)
	}
	if _, err := io.WriteString(w, after); err != nil {
		return err
	}
	_, err := w.Write(bytes.Repeat([]byte("0123456789"), 100_000))
	if after == "broken" {
		err = errors.New("disk")
	}
	return err
}

func withBackups(o *core.Options) { o.Backups = copies{} }

// The pieces join to the copy. A backup of another pool is refused, and a copy that fails says so at its end.
func TestBackup(t *testing.T) {
	f := newFixture(t, withBackups)
	w := f.do("GET", "/backup?after=there", "")
	var all []byte
	lines := 0
	for d := json.NewDecoder(w.Body); d.More(); lines++ {
		var p adminapi.BackupPiece
		if err := d.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all = append(all, p.Data...)
	}
	if want := append([]byte("there"), bytes.Repeat([]byte("0123456789"), 100_000)...); !bytes.Equal(all, want) || lines != 4 {
		t.Errorf("%d lines, %d bytes, want 4 and %d", lines, len(all), len(want))
	}
	for query, want := range map[string]string{"": "0123", "?files=0": " and files after 0", "?after=x&files=7": "x and files after 7"} {
		var p adminapi.BackupPiece
		if err := json.NewDecoder(f.do("GET", "/backup"+query, "").Body).Decode(&p); err != nil || !bytes.HasPrefix(p.Data, []byte(want)) {
			t.Errorf("%s: %.30s %v, want %s", query, p.Data, err, want)
		}
	}
	f.refused(400, chat.CodeInvalid, "GET", "/backup?files=-1", "")
	if read, ok := f.last().Event.(*event.AdminRead); !ok || read.What != "backup.run" {
		t.Errorf("the last event is %+v, not the record of a backup", f.last())
	}
	before := f.head()
	f.refused(409, chat.CodeConflict, "GET", "/backup?after=elsewhere", "")
	if f.head() != before {
		t.Error("a refused backup was recorded")
	}
	if b := f.do("GET", "/backup?after=broken", "").Body.Bytes(); !bytes.Contains(b[bytes.LastIndexByte(bytes.TrimSpace(b), '\n')+1:], []byte(`{"problem":`)) {
		t.Errorf("a copy that failed ends with %.200s", b[len(b)-200:])
	}
}

// A backup shows who has reported a message, and has the hashes of passwords.
func TestOnlyAdministratorsGetBackups(t *testing.T) {
	f := newFixture(t, withBackups)
	for _, role := range roles.All() {
		token := f.issue("the-"+string(role), string(role))
		w := f.do("GET", "/backup", "", as(token)...)
		if (w.Code == 200) != (role == roles.Administrator) {
			t.Errorf("the role %s gets status %d", role, w.Code)
		}
	}
}
