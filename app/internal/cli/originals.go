package cli

import (
	"encoding/json"
	"slices"

	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
)

// originalsOf describes the messages that a message forwards. What it cannot decode, it returns as the node sent it.
func originalsOf(message map[string]json.RawMessage) string {
	var originals []adminapi.Original
	if err := json.Unmarshal(message["originals"], &originals); err != nil {
		return string(message["originals"]) // empty for most messages
	}
	return adminapi.DescribeOriginals(originals)
}

// withForwardColumn adds the column FORWARDS to a table of messages and to its rows, if one of them is a forward.
func withForwardColumn(columns []verbs.Column, messages []map[string]json.RawMessage) []verbs.Column {
	const key = "forwards"
	text := slices.IndexFunc(columns, func(c verbs.Column) bool { return c.Key == "text" })
	isForward := func(message map[string]json.RawMessage) bool { return message["originals"] != nil }
	if text < 0 || !slices.ContainsFunc(messages, isForward) {
		return columns
	}
	for _, message := range messages {
		message[key], _ = json.Marshal(originalsOf(message)) // a string always encodes
	}
	return slices.Insert(slices.Clone(columns), text+1, verbs.Column{Head: "FORWARDS", Key: key})
}
