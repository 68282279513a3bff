package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// accounts returns how many accounts the clients of the crowd share. Two clients post less than the default rate of one user allows.
func (p *Pool) accounts() int { return max(6, (p.o.Clients+1)/2) }

const description = "For drills; it can be removed"

func (p *Pool) category() string { return p.name + "-category" }
func (p *Pool) policy() string   { return "user:" + p.name }

// furnish makes the room and the accounts of the crowd. The accounts have a policy of their own, because that of the pool may forbid chat.
func (p *Pool) furnish(ctx context.Context) (err error) {
	if err := p.create(ctx, "categories", p.category(), objects.CategoryChange{Name: new(p.category()), Description: new(description),
		AllowedMembers: &objects.ListChange{Set: &[]string{"*"}}}, nil); err != nil {
		return err
	}
	if err := p.create(ctx, "policies", p.policy(), objects.PolicyChange{Identity: new(p.policy()), Description: new(description), EnablePersistentChat: new(true)}, nil); err != nil {
		return err
	}
	if p.room, err = p.newRoom(ctx); err != nil {
		return err
	}
	return p.needAccounts(ctx, p.accounts())
}

// create makes an object, and remembers it for Close.
func (p *Pool) create(ctx context.Context, kind, name string, body, out any) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := uninterrupted(ctx) // otherwise Close would not know whether the object exists
	defer cancel()
	if err := p.api.Do(ctx, apiclient.Request{Method: http.MethodPost, Path: []string{kind}, Body: body, Key: rand.Text(), Patience: apiclient.ElectWithin}, out); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.made = append(p.made, []string{kind, name})
	return nil
}

// newRoom makes an open room, and returns its URI.
func (p *Pool) newRoom(ctx context.Context) (string, error) {
	p.mu.Lock()
	p.rooms++
	name := fmt.Sprintf("%s-room-%d", p.name, p.rooms)
	p.mu.Unlock()
	var room objects.Room
	err := p.create(ctx, "rooms", name, objects.RoomChange{Name: &name, Description: new(description), Category: new(p.category()), Privacy: new("open")}, &room)
	return room.Room, err
}

// accountsAtOnce is how many accounts one request makes.
const accountsAtOnce = 500

// importAccounts makes accounts, and remembers them for Close.
func (p *Pool) importAccounts(ctx context.Context, users []string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	var in adminapi.ImportDirectory
	for i, user := range users {
		in.Rows = append(in.Rows, adminapi.ImportRow{Line: uint32(i + 1), Kind: "user", Address: user, Password: &p.password})
	}
	r := apiclient.Request{Method: http.MethodPost, Path: []string{"directory", "import"}, Body: in, Key: rand.Text(), Patience: apiclient.ElectWithin}
	if err := p.api.Import(ctx, r, int64(len(users)), func(string, int64, int64) {}, func(error) {}, new(adminapi.DirectoryImported)); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, user := range users {
		p.made = append(p.made, []string{"users", user})
	}
	return nil
}

// needAccounts makes accounts until there are n.
func (p *Pool) needAccounts(ctx context.Context, n int) error {
	for len(p.users) < n {
		var users []string
		for i := range min(accountsAtOnce, n-len(p.users)) {
			users = append(users, fmt.Sprintf("%s-%d@%s", p.name, len(p.users)+i+1, p.domain))
		}
		if err := p.makeAccounts(ctx, users); err != nil {
			return err
		}
		p.users = append(p.users, users...)
	}
	return nil
}

// makeAccounts makes accounts that may chat, whatever the pool's own policies say.
func (p *Pool) makeAccounts(ctx context.Context, users []string) error {
	if err := p.importAccounts(ctx, users); err != nil {
		return err
	}
	grant := apiclient.Request{
		Method: http.MethodPost, Path: []string{"policies", "grant"}, Patience: apiclient.ElectWithin,
		Body: adminapi.GrantPolicy{Users: users, Policy: new(p.policy())},
	}
	return p.api.Do(ctx, grant, nil)
}

// uninterrupted returns a context for a step that must not be left half done in a pool in use.
func uninterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
}

// Close removes what was made for drills from a pool in use, also if ctx has ended. The log keeps what happened.
func (p *Pool) Close(ctx context.Context) error {
	if p.sandbox != nil {
		return nil
	}
	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	var left []string
	var first error
	for _, path := range slices.Backward(p.made) {
		if err := p.remove(ctx, path[0], path[1]); err != nil {
			left, first = append(left, path[1]), cmp.Or(first, err)
		}
	}
	if first != nil {
		return fmt.Errorf("the pool still has %s, which the drill has made and could not remove: %w", strings.Join(left, ", "), first)
	}
	return nil
}

// remove removes an object, or files the request if four-eyes approval needs one.
func (p *Pool) remove(ctx context.Context, kind, name string) error {
	request := apiclient.Request{Method: http.MethodDelete, Path: []string{kind, name}}
	if kind == "categories" && p.categoryWaits != "" { // until then nobody may use the room
		p.toDo = append(p.toDo, fmt.Sprintf(p.categoryWaits, name))
		request.Method = http.MethodPatch
		request.Body = objects.CategoryChange{AllowedMembers: &objects.ListChange{Set: &[]string{}}}
	}
	var answered json.RawMessage
	err := p.api.Do(ctx, request, &answered)
	if problem, ok := errors.AsType[*adminapi.Problem](err); ok && problem.Cause == chat.CauseNeedsReason {
		request.Query = url.Values{"reason": {"the drill is over"}}
		err = p.api.Do(ctx, request, &answered)
	}
	if problem, ok := errors.AsType[*adminapi.Problem](err); ok && problem.Code == answer.CodeWaits {
		p.toDo = append(p.toDo, fmt.Sprintf("the removal of %s: %s", name, problem.Detail))
		if kind == "rooms" {
			p.categoryWaits = cmp.Or(p.categoryWaits, "after the approval, run: parley category rm %s")
		}
		return nil
	}
	if problem, ok := errors.AsType[*adminapi.Problem](err); ok && problem.Rule == chat.RuleShortest {
		p.categoryWaits = "once its minimum retention has ended, remove the category %s and its rooms"
		return nil
	}
	if removed := (adminapi.Removed{}); json.Unmarshal(answered, &removed) == nil && removed.Deferred {
		p.categoryWaits = cmp.Or(p.categoryWaits, "after the pause of automatic deletion, run: parley category rm %s")
	}
	return err
}

// ToDo returns what Close has left to the administrators, because of an approval, a minimum retention or a pause.
func (p *Pool) ToDo() []string { return p.toDo }
