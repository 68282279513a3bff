package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
)

// printPolicyAnswer prints an answer if it is one content policy or a trial, and reports whether it was.
func printPolicyAnswer(a *shell.Shell, raw json.RawMessage) bool {
	var trial adminapi.ContentPolicyTrial
	var policy adminapi.ContentPolicy
	switch {
	case json.Unmarshal(raw, &trial) == nil && trial.WhatIf:
		printPolicyTrial(a, &trial)
	case json.Unmarshal(raw, &policy) == nil:
		printPolicy(a, &policy)
	default:
		return false
	}
	return true
}

func printPolicy(a *shell.Shell, policy *adminapi.ContentPolicy) {
	field := func(name, value string) { fmt.Fprintf(a.Stdout, "%-12s%s\n", name, plain.Line(value)) }
	var users []string
	for _, user := range policy.Users {
		users = append(users, string(user.Principal))
	}
	field("name", policy.Name)
	field("action", policy.Action)
	field("users", cmp.Or(strings.Join(users, ", "), "all"))
	field("categories", cmp.Or(strings.Join(policy.Categories, ", "), "all"))
	field("notice", cmp.Or(policy.Notice, "-"))
	if policy.Operators {
		field("operators", "yes")
	}
	if policy.ExactCase {
		field("exact case", "yes")
	}
	if policy.Files {
		field("files", "yes")
		field("unreadable", policy.Unreadable)
	}
	label := "terms"
	for _, term := range policy.Terms {
		field(label, term)
		label = ""
	}
}

func printPolicyTrial(a *shell.Shell, trial *adminapi.ContentPolicyTrial) {
	a.Say("what if: %d of %s since %s would have matched; nothing was changed",
		trial.Matched, plain.Count(trial.Messages, "message"), trial.Since)
	if files := trial.Files; files != nil {
		a.Say("%d of %s would have matched; unreadable: %d, of which flagged or blocked: %d",
			files.Matched, plain.Count(files.Checked, "file"), files.Unreadable, files.Objected)
	}
	for _, term := range trial.Terms {
		inFiles := ""
		if term.Files > 0 {
			inFiles = ", " + plain.Count(term.Files, "file")
		}
		a.Say("%s: %s, %d excepted%s", plain.Line(term.Term), plain.Count(term.Hits, "hit"), term.Excepted, inFiles)
		for _, e := range term.Examples {
			a.Say("  %s  %d  %s  %s", plain.Quote(e.Room), e.MessageID, plain.Line(e.Author.Address()),
				plain.Quote(e.Before+e.Match+e.After))
		}
	}
	a.Say("terms without hits: %d", trial.TermsWithoutHits)
	if trial.ImportedChecked > 0 {
		a.Say("imported messages among those checked: %d", trial.ImportedChecked)
	}
	if trial.Erased > 0 {
		a.Say("messages that were not checked: %d erased", trial.Erased)
	}
	for _, need := range trial.NeedsApproval {
		a.Say("needs approval: %s", plain.Line(need))
	}
}
