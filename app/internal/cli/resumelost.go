package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/lostchanges"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/text/plain"
	"parley/log/event"
)

// The values of `pool resume --reapply`.
const (
	reapplyProtections = "protections"
	reapplyAll         = "all"
	reapplyNone        = "none"
)

// lostOnAllNodes returns what a restore has lost, or nil if the pool is not paused by one. It asks every node, because
// each has its own set-aside data.
func lostOnAllNodes(ctx context.Context, pool *apiclient.Client) (*adminapi.LostChanges, error) {
	var status adminapi.DeletionStatus
	if err := pool.Do(ctx, apiclient.Get(nil, "deletion"), &status); err != nil {
		return nil, err
	}
	isRestore := func(p adminapi.DeletionPause) bool { return p.Cause == string(event.PausedByRestore) }
	if !slices.ContainsFunc(status.Pauses, isRestore) {
		return nil, nil
	}
	all, err := lostOnNode(ctx, pool)
	if err != nil || all == nil { // a node of 0.7 compares nothing
		return nil, err
	}
	var nodes []adminapi.NodeStatus
	if err := pool.Do(ctx, apiclient.Get(nil, "status"), &nodes); err != nil || len(nodes) < 2 {
		return all, err
	}
	for _, node := range nodes {
		lost, err := lostOnNode(ctx, pool.OfNode(node.Node))
		if err != nil {
			lost = frombackup.NotCompared("the data on node "+string(node.Node), err)
		}
		if lost != nil {
			all = mergeLost(all, lost)
		}
	}
	return all, nil
}

func lostOnNode(ctx context.Context, node *apiclient.Client) (*adminapi.LostChanges, error) {
	trial := shell.ChangeFlags{WhatIf: true}
	r := trial.Request(http.MethodPost, adminapi.ResumePool{KeepPaused: true}, "resume")
	r.Slow = true
	var preview adminapi.PoolResumed
	err := node.Do(ctx, r, &preview)
	return preview.Lost, err
}

// mergeLost goes by the node that knows more, and adds what only the other one has found.
func mergeLost(a, b *adminapi.LostChanges) *adminapi.LostChanges {
	if b.KnownUntil > a.KnownUntil {
		a, b = b, a
	}
	for _, place := range b.Compared {
		if !slices.Contains(a.Compared, place) {
			a.Compared = append(a.Compared, place)
		}
	}
	listed := map[string]bool{}
	for _, change := range a.Changes {
		listed[change.What] = true
	}
	for _, change := range b.Changes {
		if !listed[change.What] {
			a.Changes = append(a.Changes, change)
		}
	}
	a.Others, a.Messages = max(a.Others, b.Others), max(a.Messages, b.Messages)
	return a
}

// reapplyLost applies the chosen lost changes by ordinary requests, so that roles and four-eyes approval count. It
// returns an error, and so keeps the pool closed, unless all of them are in force.
func (a *app) reapplyLost(ctx context.Context, f *shell.ChangeFlags, choice string, lost []adminapi.LostChange) error {
	chosen, err := a.chooseLost(choice, lost)
	if err != nil {
		return err
	}
	waiting, failed := 0, 0
	for _, change := range chosen {
		err := a.Pool().Do(ctx, lostRequest(change.Request, f.Reason), nil)
		problem, refused := errors.AsType[*adminapi.Problem](err)
		switch {
		case err == nil:
			a.Say("applied again: %s", plain.Line(change.What))
			continue
		case refused && problem.Status == http.StatusNotFound && change.Request.Method == http.MethodDelete:
			continue // an earlier change has revoked the token
		case refused && problem.Code == answer.CodeWaits:
			waiting++
		default:
			failed++
		}
		a.Complain("", plain.Line(fmt.Sprintf("not applied: %s: %v", change.What, err)))
	}
	switch {
	case failed > 0:
		return fmt.Errorf("the pool is not resumed, because %s could not be applied. Make the changes yourself and "+
			"repeat this command, or go on without them with --reapply none", plain.Count(failed, "lost change"))
	case waiting > 0:
		return fmt.Errorf("the pool is not resumed, because a second administrator must approve %s. "+
			"Then repeat this command", plain.Count(waiting, "lost change"))
	}
	return nil
}

// checkManualProtections refuses to go on if the caller has asked for all protections, and one needs their hand.
func checkManualProtections(choice string, keepPaused bool, lost []adminapi.LostChange) error {
	const remedy = "Make the changes that say \"Do this yourself\", and resume with --reapply none"
	switch {
	case choice != reapplyProtections && choice != reapplyAll:
	case slices.ContainsFunc(lost, lostchanges.NeedsHandBeforeOpening):
		return errors.New("the pool is not resumed, because a lost protection is not in force. " + remedy)
	case !keepPaused && slices.ContainsFunc(lost, lostchanges.EndangersMessages):
		return errors.New("the pool is not resumed, because automatic deletion could erase what a lost legal hold " +
			"or retention keeps. " + remedy + ". --keep-paused admits users now")
	}
	return nil
}

// chooseLost returns the changes to apply. Without a choice it asks, and a missing terminal is no answer.
func (a *app) chooseLost(choice string, lost []adminapi.LostChange) (chosen []adminapi.LostChange, err error) {
	if choice == "" && !shell.Terminal(a.Stdin) {
		return nil, errors.New("nothing was changed: the restore has lost changes. Add --reapply protections to " +
			"apply them again except for erasures, --reapply all, or --reapply none")
	}
	var protections, erasures []adminapi.LostChange
	for _, change := range lost {
		switch {
		case change.Request == nil:
		case change.Topic == adminapi.TopicErasure:
			erasures = append(erasures, change)
		default:
			protections = append(protections, change)
		}
	}
	switch choice {
	case reapplyNone:
		return nil, nil
	case reapplyProtections:
		for _, change := range erasures {
			a.Say("not applied without --reapply all: %s", plain.Line(change.What))
		}
		return protections, nil
	case reapplyAll:
		return append(erasures, protections...), nil
	}
	ask := func(question string, count int) error {
		return a.Confirm(&shell.ChangeFlags{}, fmt.Sprintf(question, plain.Count(count, "lost change")))
	}
	if len(protections) > 0 && ask("Apply %s again, without any erasure?", len(protections)) == nil {
		chosen = protections
	}
	if len(erasures) > 0 && ask("Repeat the erasures too (%s)? That cannot be undone.", len(erasures)) == nil {
		chosen = append(erasures, chosen...)
	}
	if left := len(lost) - len(chosen); left > 0 {
		err = ask("Go on without %s?", left)
	}
	return chosen, err
}

func lostRequest(lost *adminapi.LostRequest, reason string) apiclient.Request {
	r := new(shell.ChangeFlags).Request(lost.Method, nil, lost.Path...)
	r.Query, _ = url.ParseQuery(lost.Query) // the node has encoded it
	if reason != "" && r.Query.Has("reason") {
		r.Query.Set("reason", reason)
	}
	switch {
	case lost.RandomPassword:
		r.Body = objects.UserChange{Password: new(rand.Text())}
	case lost.Body != nil:
		r.Body = lost.Body
	}
	return r
}
