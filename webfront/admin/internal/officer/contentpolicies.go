package officer

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/subjects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// maxPolicyBody lets the longest list of terms come as a table in UTF-16 and base64.
const maxPolicyBody = 8 << 20

func (a *API) contentPolicyRoutes() []core.Route {
	const one = "/content-policies/{policy}"
	since := core.Param{Name: "since", Kind: "date-time",
		Doc: "with what_if: try the policy on the messages since then; the log records that as a read"}
	return []core.Route{
		{Method: "GET", Path: "/content-policies", Right: roles.SupervisionRead, Out: []adminapi.ContentPolicy{},
			Summary: "Content policies, by name, without their terms", Handle: a.listContentPolicies},
		{Method: "GET", Path: one, Right: roles.SupervisionRead, Out: adminapi.ContentPolicy{},
			Summary: "One content policy", Handle: a.getContentPolicy},
		{Method: "PUT", Path: one, Right: roles.SupervisionChange, MaxBody: maxPolicyBody,
			In: adminapi.ContentPolicyChange{}, Out: adminapi.ContentPolicy{}, Foreseen: adminapi.ContentPolicyTrial{},
			Summary: "Set or change a content policy; without since, what_if has its usual answer",
			Params:  []core.Param{core.WhatIf, since, core.Purpose},
			Handle:  core.WithBody(a.Server, a.setContentPolicy)},
		{Method: "DELETE", Path: one, Right: roles.SupervisionChange, Out: adminapi.Removed{},
			Summary: "Remove a content policy", Params: []core.Param{core.WhatIf}, Handle: a.removeContentPolicy},
	}
}

func showContentPolicy(s *chat.State, policy *chat.ContentPolicy) adminapi.ContentPolicy {
	out := adminapi.ContentPolicy{
		Name: policy.Name, Action: string(policy.Info.Action), Notice: policy.Info.Notice, Revision: policy.Revision,
		TermCount: len(policy.Info.Terms), Users: []objects.Who{}, Categories: []string{},
		Operators: policy.Info.Operators, ExactCase: policy.Info.ExactCase,
		Files: policy.Info.Files, Unreadable: string(cmp.Or(policy.Info.Unreadable, event.UnreadableAllow)),
	}
	for _, user := range policy.Info.Users {
		out.Users = append(out.Users, objects.Who{Principal: user})
	}
	for _, id := range policy.Info.Categories {
		category, _ := s.Category(id)
		out.Categories = append(out.Categories, cmp.Or(category.Info.Name, string(id)))
	}
	out.Notes = subjects.OfPolicy(policy).Notes(s)
	return out
}

func (a *API) listContentPolicies(w http.ResponseWriter, _ *http.Request) error {
	s, out := a.Pool.State(), []adminapi.ContentPolicy{}
	for policy := range s.ContentPolicies() {
		out = append(out, showContentPolicy(s, &policy))
	}
	return answer.JSON(w, http.StatusOK, out)
}

func contentPolicyName(r *http.Request) string { return strings.TrimSpace(r.PathValue("policy")) }

func (a *API) getContentPolicy(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	policy, exists := s.ContentPolicy(contentPolicyName(r))
	if !exists {
		return chat.Refuse(chat.CodeNotFound, "there is no content policy %q", contentPolicyName(r))
	}
	out := showContentPolicy(s, &policy)
	out.Terms = policy.Info.Terms
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) setContentPolicy(
	w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.ContentPolicyChange,
) error {
	name, trial := contentPolicyName(r), r.URL.Query().Has("since")
	if trial && !core.AsksWhatIf(r) {
		return chat.Refuse(chat.CodeInvalid,
			"a content policy applies from when it is set; since is only for a trial: add --what-if (what_if=true)")
	}
	change := func() error {
		cmd, err := contentPolicyCommand(a.Pool.State(), name, c)
		if err != nil {
			return err
		}
		if err := a.setTerms(w, &cmd.Info, c); err != nil {
			return err
		}
		if trial {
			return a.tryContentPolicy(w, r, o, cmd)
		}
		return a.Submit(w, r, o, cmd, func(chat.Outcome) error { return a.getContentPolicy(w, r) })
	}
	if c.Revision != nil || c.Create {
		return change()
	}
	return core.RetryConflict(r.Context(), func() event.Offset {
		policy, _ := a.Pool.State().ContentPolicy(name)
		return policy.Revision
	}, change)
}

// contentPolicyCommand applies a change, except for its terms, to the present definition of a policy.
func contentPolicyCommand(s *chat.State, name string, c *adminapi.ContentPolicyChange,
) (*chatcmd.SetContentPolicy, error) {
	old, exists := s.ContentPolicy(name)
	cmd := &chatcmd.SetContentPolicy{Name: name, Info: old.Info, Revision: old.Revision, Create: c.Create}
	if !exists {
		cmd.Info.Operators, cmd.Info.Files = true, true
	}
	objects.Set(&cmd.Revision, c.Revision)
	objects.SetLower(&cmd.Info.Action, c.Action)
	objects.Set(&cmd.Info.Operators, c.Operators)
	objects.Set(&cmd.Info.ExactCase, c.ExactCase)
	if err := setFileOptions(s, &cmd.Info, old.Info.Files, c); err != nil {
		return nil, err
	}
	if c.Notice != nil {
		cmd.Info.Notice = strings.Join(strings.Fields(*c.Notice), " ")
	}
	var err error
	if c.User != nil {
		find := func(name string) (event.Principal, error) { return policyUser(s, name, old.Info.Users) }
		if cmd.Info.Users, err = objects.ApplyTo(&objects.ListChange{Set: c.User}, nil, find); err != nil {
			return nil, objects.InField("user", err)
		}
		slices.Sort(cmd.Info.Users)
	}
	return cmd, objects.InField("category", objects.SetPlaces(s, nil, nil, &cmd.Info.Categories, c.Category))
}

// setFileOptions applies what a change says about files. A policy that begins to check files flags the documents that
// it cannot read. Release 0.7 cannot tell them from pictures, so until the upgrade is finished it flags those too.
func setFileOptions(s *chat.State, info *event.ContentPolicyInfo, checkedFiles bool, c *adminapi.ContentPolicyChange,
) error {
	isUpgraded := s.Uses(event.Format08)
	if c.Files != nil {
		info.Files, info.FilesDeclined = *c.Files, !*c.Files && isUpgraded
	}
	if info.Files && !checkedFiles {
		info.Unreadable = event.UnreadableFlag
		if isUpgraded {
			info.Unreadable = event.UnreadableFlagDocuments
		}
	}
	objects.SetLower(&info.Unreadable, c.Unreadable)
	if info.Unreadable == event.UnreadableAllow {
		info.Unreadable = ""
	}
	if c.Unreadable != nil && info.Unreadable != "" && !info.Files {
		return chat.Refuse(chat.CodeInvalid,
			"only a policy that checks files has an action for unreadable files: add --files (files=true)").
			InField("unreadable")
	}
	return s.CheckFormat(&event.ContentPolicySet{Info: *info})
}

// policyUser refuses a new address without an account: the person who was meant would go unchecked.
func policyUser(s *chat.State, name string, listed []event.Principal) (event.Principal, error) {
	if slices.Contains(listed, event.Principal(name)) { // it may have been removed from the directory
		return event.Principal(name), nil
	}
	user, err := objects.Principal(s, name)
	if err != nil || slices.Contains(listed, user) {
		return user, err
	}
	if who := objects.WhoIs(s, user); who.Kind == "user" && !who.Exists {
		return "", chat.Refuse(chat.CodeNotFound, "there is no account %s", user.Address())
	}
	return user, nil
}

func (a *API) removeContentPolicy(w http.ResponseWriter, r *http.Request) error {
	o, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	name := contentPolicyName(r)
	return a.Submit(w, r, o, &chatcmd.RemoveContentPolicy{Name: name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: name, Offset: out.Offset})
	})
}
