package chat

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/rules/content"
)

// ContentPolicyCovers reports whether a policy applies to what an author writes in a category. Its users must be
// sorted.
func (s *State) ContentPolicyCovers(info *event.ContentPolicyInfo, author event.Principal, in event.CategoryID) bool {
	return oversight.Covers(s.state.Dir, info, author, in)
}

// MatchFile finds the terms of the content policies that read a file in its text. That can take a second.
func (s *State) MatchFile(lexicons *Lexicons, read *chatcmd.RecordFileRead) (chatcmd.FileMatches, error) {
	uploader, _ := s.Author(read.Uploader, read.UploadedAt)
	return content.PoliciesOfFile(&s.state, uploader, read.Room, read.Upload).Match(lexicons, read.Text)
}

// ChecksFiles reports whether any content policy checks the contents of files.
func (s *State) ChecksFiles() bool {
	for policy := range s.ContentPolicies() {
		if policy.Info.Files {
			return true
		}
	}
	return false
}

// ScreenUpload prepares an upload for the content policies. It calls read only if one of them could block the upload;
// read must set the outcome and the text. If the result is Unstored, the content must not be stored. If the leader
// answers ErrConflict, the caller must screen the upload again with a newer state.
func (s *State) ScreenUpload(lexicons *Lexicons, uploader event.Principal, room event.RoomID,
	read func() (chatcmd.UploadScreening, error),
) (out chatcmd.UploadScreening, err error) {
	policies := content.PoliciesOfFile(&s.state, uploader, room, 0)
	if policies.CouldBlock() && s.ReadsFiles() {
		if out, err = read(); err != nil {
			return out, err
		}
		if out.Matches, err = policies.Match(lexicons, out.Text); err != nil {
			return out, err
		}
	}
	if policies.Blocks(&out) {
		out.Unstored, out.Text = true, ""
	}
	return out, nil
}
