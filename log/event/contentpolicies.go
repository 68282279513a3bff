package event

import "parley/log/wire"

import (
	"slices"
	"strings"
)

// PolicyAction is what a content policy does with a text that matches.
type PolicyAction string

// The actions, from the weakest to the strongest.
const (
	ActionFlag  PolicyAction = "flag"
	ActionWarn  PolicyAction = "warn"
	ActionBlock PolicyAction = "block"
)

// Strength orders the actions. It is 0 for an unknown one.
func (a PolicyAction) Strength() int {
	switch a {
	case ActionFlag:
		return 1
	case ActionWarn:
		return 2
	case ActionBlock:
		return 3
	}
	return 0
}

// ContentPolicyInfo defines a content policy.
type ContentPolicyInfo struct {
	Action     PolicyAction `wire:"1" siem:"send"`
	Users      []Principal  `wire:"2" hidden:"label" siem:"send"` // accounts, groups, units, domains; none: everybody
	Categories []CategoryID `wire:"3" hidden:"label" siem:"send"` // none: everywhere
	// Terms are words, prefixes, phrases, patterns and exceptions. They are in the body, so that a report can show a
	// policy without its watch list.
	Terms  []string `wire:"4" hidden:"body"`
	Notice string   `wire:"5" hidden:"body"` // for the author of a text that is warned of or blocked

	// Operators lets a line combine terms with AND, OR, NOT and NEAR/5.
	Operators bool `wire:"6" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"`
	ExactCase bool `wire:"7" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"` // of words and phrases

	// Files applies the policy to the contents of uploaded files too.
	Files bool `wire:"8" json:",omitempty" since:"v0.7" hidden:"label" siem:"send"`
	// Unreadable counts only with Files. Empty means UnreadableAllow.
	Unreadable UnreadableAction `wire:"9" json:",omitempty" since:"v0.7" hidden:"label" siem:"send"`
	// FilesDeclined says that somebody has chosen a policy without Files, so that nobody is reminded of them.
	FilesDeclined bool `wire:"10" json:",omitempty" since:"v0.8" hidden:"label" siem:"send"`
}

// UnreadableAction is what a content policy does with a file whose contents the pool could not read completely.
type UnreadableAction string

// The actions, from the weakest to the strongest.
const (
	UnreadableAllow UnreadableAction = "allow"
	// UnreadableFlagDocuments flags all files but those that IsMedia reports.
	UnreadableFlagDocuments UnreadableAction = "flag-documents"
	UnreadableFlag          UnreadableAction = "flag"
	UnreadableBlock         UnreadableAction = "block"
)

// Strength orders the actions. It is 0 for the empty one and for UnreadableAllow, and negative for an unknown one.
func (a UnreadableAction) Strength() int {
	if a == "" {
		return 0
	}
	order := []UnreadableAction{UnreadableAllow, UnreadableFlagDocuments, UnreadableFlag, UnreadableBlock}
	return slices.Index(order, a)
}

// On returns what happens to an unreadable file. It is empty if the file passes.
func (a UnreadableAction) On(isMedia bool) PolicyAction {
	switch {
	case a == UnreadableBlock:
		return ActionBlock
	case a == UnreadableFlag, a == UnreadableFlagDocuments && !isMedia:
		return ActionFlag
	}
	return ""
}

// IsMedia reports whether the type of a FileUploaded is that of a picture, a sound or a video. SVG is text, and TIFF
// and DjVu are the formats of scanned documents, so they do not count.
func IsMedia(mediaType string) bool {
	class, name, _ := strings.Cut(mediaType, "/")
	isDocument := name == "svg+xml" || name == "tiff" || name == "vnd.djvu"
	return class == "audio" || class == "video" || class == "image" && !isDocument
}

// ContentPolicySet creates a content policy or replaces its definition. Its offset is the policy's revision.
//
//wiregen:kind 190
type ContentPolicySet struct {
	Policy string            `wire:"1" hidden:"label" siem:"send"`
	Info   ContentPolicyInfo `wire:"2" siem:"send"`
}

func (*ContentPolicySet) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: KeptBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsSupervision,
		Sentence: "Set the content policy “{{.Policy}}” to {{.Info.Action}}",
	}
}

// ContentPolicyRemoved ends a content policy.
//
//wiregen:kind 191
type ContentPolicyRemoved struct {
	Policy string `wire:"1" hidden:"label" siem:"send"`
}

func (*ContentPolicyRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsSupervision,
		Sentence: "Removed the content policy “{{.Policy}}”",
	}
}

// MatchOutcome is what happened to a text that matched a content policy.
type MatchOutcome string

// The outcomes.
const (
	OutcomeFlagged    MatchOutcome = "flagged"
	OutcomeOverridden MatchOutcome = "overridden" // the author was warned, and sent the text anyway
	OutcomeBlocked    MatchOutcome = "blocked"
)

// PolicyMatch says that a term of a content policy occurs in a text.
type PolicyMatch struct {
	Policy   string `wire:"1"`
	Revision Offset `wire:"2"` // of the ContentPolicySet
	Term     string `wire:"3"` // as the policy has it
}

// PostedMatch says that a message matched content policies. Its fields are those of ContentMatched.
type PostedMatch struct {
	Outcome MatchOutcome // never OutcomeBlocked
	Written string
	Matches []PolicyMatch `json:",omitempty"` // erased with the body
}

func (m *PostedMatch) code(c *wire.Coder) {
	wire.Str(c, 1, &m.Outcome)
	wire.Str(c, 2, &m.Written)
}

func (m *PostedMatch) codeBody(c *wire.Coder) { wire.Subs(c, 3, &m.Matches, (*PolicyMatch).Code) }

// ContentMatched says that a text of Meta.By matched content policies. The previous event contains that text, unless it
// was blocked. A match is no event of the room, so Meta.Room is empty. From Format08 on, a posted message has its match
// in itself, and the match of another text that was not blocked is stored as a ContentScreened.
//
//wiregen:kind 192
type ContentMatched struct {
	Outcome      MatchOutcome    `wire:"1" hidden:"label" siem:"send"`
	Supervisions []SupervisionID `wire:"2" json:",omitempty" hidden:"label"`             // that cover the author
	ForRoom      RoomID          `wire:"3" json:",omitempty" hidden:"label" siem:"send"` // empty for a profile
	// of the previous event, if that is a message
	MessageID uint64 `wire:"4" json:",omitempty" hidden:"label" siem:"send"`
	// what was written, in fixed words such as "message", "file name" or "topic"
	Written string `wire:"5" hidden:"label"`

	Matches []PolicyMatch `wire:"6" hidden:"body"`
	Text    string        `wire:"7" json:",omitempty" hidden:"body"` // unless the previous event is a message with it

	// File is the file whose contents matched; empty if its upload was blocked. Text has only the passages, with an
	// empty line after each but the last. For a blocked upload, the name of the file comes before them in the same way.
	File FileID `wire:"8" json:",omitempty" since:"v0.7" hidden:"label" siem:"send"`
	// Unread is set if a file was flagged or blocked because the pool could not read it completely.
	Unread FileOutcome `wire:"9" json:",omitempty" since:"v0.7" hidden:"label" siem:"send"`
}

func (*ContentMatched) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: TopicSupervision, Content: ContentSearch,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsSupervision,
		Sentence: "Wrote a text that matches a content policy ({{.Outcome}})",
	}
}

// ContentScreened says that the text of Meta.By in the previous event matched no content policy. From Format08 on, a
// pool with policies writes it wherever a match would have its ContentMatched, and erases it like that match. Both
// have this kind in their stored bytes, so no proof shows which texts were flagged.
//
//wiregen:kind 200
type ContentScreened struct {
	ForRoom RoomID `wire:"3" json:",omitempty" hidden:"label"` // as in ContentMatched
	File    FileID `wire:"8" json:",omitempty" hidden:"label"`
	// Policies is how many the pool had. It is in the body, because a match has a body too.
	Policies uint64 `wire:"10" hidden:"body"`
}

func (*ContentScreened) traits() KindTraits {
	return KindTraits{
		Since: "v0.8", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom | RevealsSupervision,
		Sentence: "Wrote a text that matches no content policy",
	}
}

// MatchOf returns the policy match that an event records, and the offset of the review item that it leads to. The
// event is a ContentMatched or a flagged post. For all others match is nil.
func MatchOf(e *Envelope) (match *ContentMatched, item Offset) {
	switch v := e.Event.(type) {
	case *ContentMatched:
		if v.Outcome == OutcomeBlocked {
			return v, e.Offset
		}
		return v, e.Offset - 1
	case *Posted:
		if v.Match != nil {
			return &ContentMatched{
				Outcome: v.Match.Outcome, Supervisions: v.Supervisions, ForRoom: e.Room, MessageID: v.MessageID,
				Written: v.Match.Written, Matches: v.Match.Matches,
			}, e.Offset
		}
	}
	return nil, 0
}

// IsFlaggedPost reports whether an event is a post that has its policy match in itself.
func IsFlaggedPost(e Event) bool {
	posted, ok := e.(*Posted)
	return ok && posted.Match != nil
}

// AsMatch returns a flagged post as a ContentMatched with the same offset, for readers who ask for that kind. It
// returns other events as they are.
func AsMatch(e Envelope) Envelope {
	if IsFlaggedPost(e.Event) {
		e.Event, _ = MatchOf(&e)
		e.Room = ""
	}
	return e
}

// FollowsItsText reports whether an event says what the content policies found in a text that was stored. The author
// must not learn of it, so it never counts as the last event of their command.
func FollowsItsText(e Event) bool {
	match, ok := e.(*ContentMatched)
	return ok && match.Outcome != OutcomeBlocked || e.Kind() == KindContentScreened
}
