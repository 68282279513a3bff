package show

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"parley/internal/admin/adminapi"
)

// reviewItem is an entry of the answer to GET /review/context.
type reviewItem struct {
	adminapi.ReviewDetails
	Conversation, Thread []contextMessage
}

type contextMessage struct {
	messageVersion
	By      string
	Earlier []messageVersion
	Removal *struct{ How string }
}

type messageVersion struct {
	ID              uint64 `json:"message_id"`
	At, Title, Text string
	AsRead          string `json:"as_read"`
	Files           []struct{ ID, Name string }
	More            []string
	Withdrawn       bool
	Originals       []adminapi.Original
}

// ReviewItems prints review items with their context.
func ReviewItems(out io.Writer, answer json.RawMessage) error {
	var items []reviewItem
	if err := json.Unmarshal(answer, &items); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	var text strings.Builder
	for i := range items {
		if i > 0 {
			text.WriteString("\n")
		}
		item := &items[i]
		writeDetails(&text, &item.ReviewDetails)
		writeMessages(&text, "conversation", item.Conversation, item.MessageID)
		writeMessages(&text, "thread", item.Thread, item.MessageID)
	}
	_, err := io.WriteString(out, text.String())
	return err
}

func writeDetails(out *strings.Builder, item *adminapi.ReviewDetails) {
	field := func(name, format string, args ...any) {
		fmt.Fprintf(out, "%-12s %s\n", name, Line(fmt.Sprintf(format, args...)))
	}
	field("item", "%s (%s)", item.Item, strings.Join(item.Sources, ", "))
	field("queue", "%s", cmp.Or(item.Supervision, "compliance officers"))
	switch {
	case item.Overdue:
		field("status", "%s, overdue since %s", item.Status, item.Due)
	case item.Status == adminapi.ItemClosed:
		field("status", "%s", item.Status)
	default:
		field("status", "%s, due %s", item.Status, item.Due)
	}
	if item.Author != "" {
		field("written", "%s by %s at %s", item.Written, item.Author.Address(), item.At)
	}
	if item.RoomRemoved {
		field("room", "%s (removed)", item.Room)
	} else if item.Room != "" {
		field("room", "%s", item.Room)
	}
	if item.Erased {
		field("erased", "the text no longer exists")
	}
	if file := item.File; file != nil {
		field("file", "%q %s", file.Name, file.ID)
	}
	for _, text := range item.Texts {
		field(text.Field, "%q", withMarks(text.Parts))
	}
	for _, match := range item.Matches {
		if match.Term == "" {
			field("unreadable", "%s, so the content policy %q could not check all of it", item.Unread, match.Policy)
		} else {
			field("match", "%q of the content policy %q", match.Term, match.Policy)
		}
	}
	if report := item.Report; report != nil {
		field("report", "%s by %s at %s %s", report.Reason, report.Reporter.Address(), report.At,
			quotedNote(report.ReviewNote))
		if report.Repeats != "" {
			field("repeats", "item %s", report.Repeats)
		}
	}
	for _, verdict := range item.Verdicts {
		how := ""
		if verdict.Bulk {
			how = " (bulk)"
		}
		field("verdict", "%s%s by %s at %s %s", verdict.Verdict, how, verdict.By, verdict.At,
			quotedNote(verdict.ReviewNote))
	}
	for _, action := range item.Actions {
		field("action", "%s by %s at %s", action, action.By, action.At)
	}
}

func quoted(note string) string {
	if note == "" {
		return ""
	}
	return fmt.Sprintf("%q", note)
}

func withMarks(parts []adminapi.TextPart) string {
	var text strings.Builder
	for _, part := range parts {
		if part.Match {
			part.Text = "[[" + part.Text + "]]"
		}
		text.WriteString(part.Text)
	}
	return text.String()
}

// writeMessages prints a line for each version, and marks the one under review.
func writeMessages(out *strings.Builder, heading string, messages []contextMessage, underReview uint64) {
	if len(messages) > 0 {
		fmt.Fprintln(out, heading)
	}
	for _, message := range messages {
		for i, version := range append(message.Earlier, message.messageVersion) {
			mark := " "
			if version.ID == underReview {
				mark = ">"
			}
			fmt.Fprintf(out, "%s %d  %s  %s  %s", mark, version.ID, version.At, Line(message.By), version.content())
			if i > 0 && !version.Withdrawn {
				out.WriteString("  (edit)")
			}
			if message.Removal != nil {
				fmt.Fprintf(out, "  (%s)", message.Removal.How)
			}
			out.WriteString("\n")
		}
	}
}

func (v *messageVersion) content() string {
	if v.Withdrawn {
		return "(deleted by the author)"
	}
	parts := []string{fmt.Sprintf("%q", cmp.Or(v.AsRead, v.Text))}
	if v.Title != "" {
		parts = append(parts, fmt.Sprintf("title %q", v.Title))
	}
	for _, file := range v.Files {
		parts = append(parts, fmt.Sprintf("file %q %s", file.Name, file.ID))
	}
	for _, more := range v.More {
		parts = append(parts, fmt.Sprintf("also %q", more))
	}
	if len(v.Originals) > 0 {
		parts = append(parts, "forwards "+adminapi.DescribeOriginals(v.Originals))
	}
	return strings.Join(parts, "  ")
}

func quotedNote(note adminapi.ReviewNote) string {
	if note.Note == "" {
		return note.ShownNote()
	}
	return quoted(note.Note)
}
