package admin

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/admin/secrets"
	"parley/internal/base/panics"
	"parley/internal/export/verdict"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) keyRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/node/keys", Right: roles.PoolRead, Nodes: true, Out: objects.NodeKeys{}, Handle: a.nodeKeys,
			Summary: "Public keys with which the node that answers can sign checkpoints"},
		{Method: "GET", Path: "/keys", Right: roles.PoolRead, Out: []objects.Key{}, Handle: a.listKeys,
			Summary: "Present, replaced and available keys for signing checkpoints, and the nodes that have them"},
		{Method: "GET", Path: "/keys/secrets", Right: roles.PoolRead, Out: []adminapi.UnsafeSecrets{},
			Handle:  a.unsafeSecrets,
			Summary: "Passwords, second factors and other secrets whose key is revoked or missing"},
		{Method: "POST", Path: "/keys", Right: roles.KeyRotate, In: adminapi.RotateKey{}, Out: []objects.Key{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.rotateKey),
			Summary: "Replace the key that signs checkpoints; the node that answers must have both keys, the others the new one"},
	}
}

func (a *API) held() ([]string, error) {
	if a.Keys == nil {
		return []string{}, nil
	}
	return a.Keys.Held()
}

func (a *API) nodeKeys(w http.ResponseWriter, _ *http.Request) error {
	keys, err := a.held()
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, objects.NodeKeys{Node: a.Options.Node, Keys: keys})
}

// holders asks all nodes for their keys. silent are those that did not answer.
func (a *API) holders(ctx context.Context) (all []objects.NodeKeys, silent []event.NodeID, err error) {
	ctx, cancel := context.WithTimeout(ctx, core.RemoteTimeout)
	defer cancel()
	mine, err := a.held()
	if err != nil {
		return nil, nil, err
	}
	all = append(all, objects.NodeKeys{Node: a.Options.Node, Keys: mine})
	var mu panics.PlainMutex
	var wg panics.WaitGroup
	for _, m := range a.Pool.Members() {
		if m.ID == a.Options.Node {
			continue
		}
		wg.Go(func() {
			var k objects.NodeKeys
			ok := false
			if a.RemoteKeys != nil && m.HTTPS != "" {
				answer, err := a.RemoteKeys(ctx, m)
				k, ok = objects.NodeKeys{Node: m.ID, Keys: answer.Keys}, err == nil
			}
			mu.Lock()
			defer mu.Unlock()
			if ok {
				all = append(all, k)
			} else {
				silent = append(silent, m.ID)
			}
		})
	}
	wg.Wait()
	slices.SortFunc(all, func(a, b objects.NodeKeys) int { return strings.Compare(string(a.Node), string(b.Node)) })
	slices.Sort(silent)
	return all, silent, nil
}

func (a *API) listKeys(w http.ResponseWriter, r *http.Request) error {
	all, _, err := a.holders(r.Context())
	if err != nil {
		return err
	}
	keys := objects.SigningKeys(a.Pool.State(), all)
	for i, key := range keys {
		keys[i].Fingerprint = verdict.Fingerprint(key.Key)
		if key.Until == 0 {
			continue
		}
		run, err := a.Log.Read(key.Until, 1)
		if err != nil {
			return err
		}
		if len(run) > 0 {
			keys[i].ReplacedAt = run[0].At.String()
		}
	}
	return answer.JSON(w, http.StatusOK, keys)
}

func (a *API) rotateKey(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.RotateKey) error {
	if a.Keys == nil {
		return a.core.NoKey()
	}
	if c.RevokedFrom != 0 && !c.Revoke {
		return chat.Refuse(chat.CodeInvalid, "revoked_from can only be used together with revoke")
	}
	mine, err := a.held()
	if err != nil {
		return err
	}
	e := event.SigningKeyRotated{RevokedFrom: c.RevokedFrom, Reason: c.Reason}
	for _, k := range mine {
		if k == c.Key || objects.KeyHash(k) == strings.ToLower(c.Key) {
			e.New = k
		}
	}
	s := a.Pool.State()
	if e.Old = s.SigningKeys().Active(); e.Old == "" && len(mine) > 0 {
		e.Old = mine[0]
	}
	switch {
	case e.New == "":
		return chat.Refuse(chat.CodeNotFound, "node %s has no key %q; make one with `parley pool key new`, and add it to the file signing_key of each node", a.Options.Node, c.Key)
	case e.New == e.Old:
		return a.listKeys(w, r) // it is the active key already
	case c.Revoke && e.RevokedFrom == 0:
		e.RevokedFrom = s.Offset() + 1
	}
	all, silent, err := a.holders(r.Context())
	if err != nil {
		return err
	}
	for _, n := range all {
		if !slices.Contains(n.Keys, e.New) {
			silent = append(silent, n.Node)
		}
	}
	if len(silent) > 0 && !c.Force {
		return chat.Refuse(chat.CodeConflict, "the signing key was not changed: %s did not answer, or lack the new key. Add it there first, or change the key without them (--without-nodes)", event.And(silent))
	}
	if e, err = a.Keys.Vouch(e); err != nil {
		return chat.Refuse(chat.CodeConflict, "the signing key was not changed: %v", err)
	}
	if c.Revoke {
		core.AddWarnings(w, revocationWarnings(s))
	}
	return a.core.Submit(w, r, o, &chat.RotateSigningKey{Rotation: e}, func(chat.Outcome) error { return a.listKeys(w, r) })
}

// revocationWarnings says what a revocation leaves to do. It covers the old key and all earlier ones.
func revocationWarnings(s *chat.State) (warnings []string) {
	for _, group := range secrets.AfterRevocation(s) {
		warnings = append(warnings, "replace the "+group.Kind+" ("+strconv.Itoa(group.Count)+"), "+
			"which the revoked key can decrypt: "+group.Remedy)
	}
	return warnings
}

func (a *API) unsafeSecrets(w http.ResponseWriter, r *http.Request) error {
	unsafe := secrets.Unsafe(a.Pool.State(), a.Vault)
	for i := range unsafe {
		if !core.CallerOf(r).Roles.May(roles.UserRead) {
			unsafe[i].Owners = []string{}
		}
	}
	return answer.JSON(w, http.StatusOK, unsafe)
}

// Keys asks another node for its keys.
func (n *Nodes) Keys(ctx context.Context, m adminapi.Member) (k objects.NodeKeys, err error) {
	return k, n.ask(ctx, m, "/node/keys", url.Values{}, &k)
}
