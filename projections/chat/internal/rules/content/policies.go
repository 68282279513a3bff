// Package content decides the commands about content policies. It also checks the events of every other command
// against these policies.
package content

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// Limits of content policies. Package lexicon has those of one list of terms.
const (
	MaxPolicies    = 50
	MaxNoticeBytes = 500
	// maxTotalBytes bounds the terms of all policies, and so each node's memory for them.
	maxTotalBytes = 2 * lexicon.MaxBytes
)

// Decider has a method for each command of this package. The table in package chat says who may give the command.
type Decider struct{ *rules.Decider }

// SetContentPolicy leads to no event if the policy has that definition already.
func (d Decider) SetContentPolicy(c *chatcmd.SetContentPolicy) (rules.Decision, error) {
	name := strings.TrimSpace(c.Name)
	old, exists := d.State.Oversight.Policy(name)
	if exists && c.Create {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "the content policy %q exists already", old.Name)
	}
	info := c.Info
	info.Users = slices.Compact(slices.Sorted(slices.Values(info.Users)))
	info.Categories = slices.Compact(slices.Sorted(slices.Values(info.Categories)))
	if !info.Files || info.Unreadable == event.UnreadableAllow {
		info.Unreadable = ""
	}
	info.FilesDeclined = info.FilesDeclined && !info.Files
	var badTerms error
	info.Terms, _, badTerms = d.Env.Lexicons.Compile(&info)
	err := cmp.Or(
		rules.CheckName("content policy", name),
		refusal.Changed("the content policy", "content-policy get", c.Revision, old.Revision),
		d.checkSettings(&info, &old.Info),
		badTerms,
		d.checkTotals(old.Name, info.Terms),
	)
	if err != nil || exists && sameDefinition(&info, &old.Info) {
		return rules.Decision{}, err
	}
	return d.One("", &event.ContentPolicySet{Policy: cmp.Or(old.Name, name), Info: info}, rules.Result{})
}

// RemoveContentPolicy leaves the policy's items in the review queue.
func (d Decider) RemoveContentPolicy(c *chatcmd.RemoveContentPolicy) (rules.Decision, error) {
	old, exists := d.State.Oversight.Policy(c.Name)
	if !exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "there is no content policy %q", c.Name)
	}
	return d.One("", &event.ContentPolicyRemoved{Policy: old.Name}, rules.Result{})
}

// checkSettings lets a policy keep the groups and categories that were removed since it named them.
func (d Decider) checkSettings(info, old *event.ContentPolicyInfo) error {
	if info.Action.Strength() == 0 {
		return refusal.Refuse(refusal.CodeInvalid, "a content policy needs one of the actions flag, warn and block").
			InField("action")
	}
	if info.Unreadable.Strength() < 0 {
		return refusal.Refuse(refusal.CodeInvalid,
			"the action for unreadable files is allow, flag-documents, flag or block").InField("unreadable")
	}
	for _, id := range info.Categories {
		if d.State.CategoryTable.Get(id) == nil && !slices.Contains(old.Categories, id) {
			return refusal.Refuse(refusal.CodeNotFound, "there is no category %q", id)
		}
	}
	added := slices.DeleteFunc(slices.Clone(info.Users), func(p event.Principal) bool {
		_, listed := slices.BinarySearch(old.Users, p)
		return listed
	})
	return cmp.Or(
		rules.CheckLine("the notice", info.Notice, MaxNoticeBytes),
		rules.CheckPrincipals("the users of the content policy", info.Users),
		d.CheckKnown("set the content policy", added),
	)
}

// checkTotals refuses terms for which the other policies leave no room. replaced is empty for a new policy.
func (d Decider) checkTotals(replaced string, terms []string) error {
	count, size := 1, sizeOf(terms)
	for other := range d.State.Oversight.Policies() {
		if other.Name != replaced {
			count++
			size += sizeOf(other.Info.Terms)
		}
	}
	switch {
	case count > MaxPolicies:
		return refusal.Refuse(refusal.CodeTooLarge, "a pool can have at most %d content policies", MaxPolicies)
	case size > maxTotalBytes:
		return refusal.Refuse(refusal.CodeTooLarge,
			"the terms of all content policies would have %d bytes; the maximum is %d", size, maxTotalBytes)
	}
	return nil
}

func sizeOf(terms []string) (bytes int) {
	for _, term := range terms {
		bytes += len(term)
	}
	return bytes
}

func sameDefinition(a, b *event.ContentPolicyInfo) bool {
	return a.Action == b.Action && a.Notice == b.Notice && slices.Equal(a.Terms, b.Terms) &&
		lexicon.OptionsOf(a) == lexicon.OptionsOf(b) && a.Files == b.Files && a.Unreadable == b.Unreadable &&
		a.FilesDeclined == b.FilesDeclined && slices.Equal(a.Users, b.Users) && slices.Equal(a.Categories, b.Categories)
}
