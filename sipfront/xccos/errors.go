package xccos

import "parley/projections/chat"

// Success is the text of a reply with code 200 (pidgin-sipe sipe-groupchat.c, notes at its head; captures of
// SfBServerEnforcer). It is the only result whose code and text are known.
const Success = "SUCCESS_OK"

// results maps refusals to codes and texts. The conditions are those of Microsoft's client library; all codes and
// texts are our own. A row with a rule must be before the row with the same chat.Code and no rule.
var results = []struct {
	refusal   chat.Code
	rule      string // rule of the refusal; empty: any
	condition string // PersistentChatErrorCode of the client library
	code      int
	text      string
}{
	{chat.CodeInvalid, "", "InvalidArgument", 400, "ERROR_INVALID_ARGUMENT"},
	{chat.CodeForbidden, chat.RuleWall, "ErrorPermission", 403, "ERROR_INFORMATION_BARRIER"},
	{chat.CodeForbidden, chat.RuleFrozen, "ErrorPermission", 403, "ERROR_ROOM_FROZEN"},
	{chat.CodeForbidden, chat.RuleAcross, "ErrorPermission", 403, "ERROR_INFORMATION_BARRIER"},
	{chat.CodeForbidden, chat.RuleGuestInvitation, "ErrorPermission", 403, "ERROR_ADMINISTRATOR_MUST_INVITE_GUEST"},
	{chat.CodeForbidden, "", "ErrorPermission", 403, "ERROR_PERMISSION"},
	{chat.CodeNotFound, "D3", "NoSuchPrincipal", 404, "ERROR_NO_SUCH_PRINCIPAL"},
	{chat.CodeNotFound, "", "NoSuchNode", 404, "ERROR_NO_SUCH_NODE"},
	{chat.CodeConflict, "R12", "DuplicateRoomName", 409, "ERROR_DUPLICATE_NAME"},
	{chat.CodeConflict, "", "DataCollision", 409, "ERROR_DATA_COLLISION"},
	{chat.CodeStaleEpoch, "", "DataCollision", 409, "ERROR_DATA_COLLISION"},
	{chat.CodeDisabled, "", "NodeDisabled", 410, "ERROR_NODE_DISABLED"},
	{chat.CodeNotJoined, "", "UserNotJoined", 412, "ERROR_USER_NOT_JOINED"},
	{chat.CodeTooLarge, "", "LimitExceeded", 413, "ERROR_LIMIT_EXCEEDED"},
	{chat.CodeTooFast, "", "LimitExceeded", 429, "ERROR_TOO_MANY_REQUESTS"},
	{chat.CodeUnsupported, "", "MsgNotSupported", 501, "ERROR_MSG_NOT_SUPPORTED"},
	{chat.CodeNotArchived, "", "DatabaseConnection", 480, "ERROR_ARCHIVE_BEHIND"},
	{chat.CodeUnavailable, "", "DatabaseConnection", 503, "ERROR_DATABASE"},
}

// Resp returns the code and text of the reply for a refusal.
func Resp(r *chat.Refusal) (int, string) {
	switch r.Cause {
	case chat.CauseContentWarning:
		return 403, "ERROR_CONTENT_WARNING_REPEAT_TO_CONFIRM"
	case chat.CauseContentBlocked:
		return 403, "ERROR_CONTENT_BLOCKED"
	}
	for i := range results {
		if row := &results[i]; row.refusal == r.Code && (row.rule == "" || row.rule == r.Rule) {
			return row.code, row.text
		}
	}
	return 500, "ERROR_SERVER"
}
