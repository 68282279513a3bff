package oversight

// This file says which content policies read a file. The pool reads most files seconds after their upload. Meanwhile
// the uploader can leave a group, or the room can move to another category.

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/table"
)

// unreadUpload has the policies that covered a file at its upload, until the file is read or removed.
//
//wiregen:method code
type unreadUpload struct {
	offset   event.Offset `wire:"1"`
	policies []string     `wire:"2"`
}

func uploadKey(upload event.Offset) string { return fmt.Sprintf("%016x", uint64(upload)) }

// Upload says who has uploaded a file to a room of which category.
type Upload struct {
	By       event.Principal
	Category event.CategoryID
	Offset   event.Offset // of the event.FileUploaded; 0: there is none yet
}

// Covers reports whether a policy applies to what an author writes in a category. Its users must be sorted.
func Covers(dir *directory.Directory, info *event.ContentPolicyInfo, author event.Principal, in event.CategoryID) bool {
	return (len(info.Categories) == 0 || slices.Contains(info.Categories, in)) &&
		(len(info.Users) == 0 || ListsAny(info.Users, dir.Containing(author)))
}

// PoliciesOfUpload returns the policies for files that cover an upload now, or covered it when it was made.
func (t *Tables) PoliciesOfUpload(dir *directory.Directory, upload Upload) (policies []ContentPolicy) {
	earlier, _ := t.unread.Value(uploadKey(upload.Offset))
	for policy := range t.Policies() {
		covered := slices.Contains(earlier.policies, event.FoldName(policy.Name))
		if policy.Info.Files && (covered || Covers(dir, &policy.Info, upload.By, upload.Category)) {
			policies = append(policies, policy)
		}
	}
	return policies
}

// NoteUpload remembers the policies of a new upload.
func (t *Tables) NoteUpload(save table.Saver, dir *directory.Directory, upload Upload) {
	row := unreadUpload{offset: upload.Offset}
	for _, policy := range t.PoliciesOfUpload(dir, upload) {
		row.policies = append(row.policies, event.FoldName(policy.Name))
	}
	if len(row.policies) > 0 {
		t.unread.Put(save, &row)
	}
}

// ForgetUpload forgets the policies of a file that is read or removed.
func (t *Tables) ForgetUpload(save table.Saver, upload event.Offset) {
	if key := uploadKey(upload); t.unread.Get(key) != nil {
		t.unread.Remove(save, key)
	}
}
