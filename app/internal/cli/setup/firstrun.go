package setup

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/adminapi"
	"parley/internal/objects"
	"parley/projections/chat/roles"
)

// Names of what the server begins with.
const (
	categoryName = "General"
	feedName     = "archive"
)

// runWithin is the time limit of the first run.
const runWithin = 2 * time.Minute

// RunNode starts a node in this process, calls work when the node is ready, and stops the node.
type RunNode func(ctx context.Context, c config.Config, work func() error) error

// firstRun forms the pool, and fills it through the admin API.
func (p *plan) firstRun(ctx context.Context, run RunNode, c config.Config) (link adminapi.PasswordLink, err error) {
	ctx, cancel := context.WithTimeout(ctx, runWithin)
	defer cancel()
	c.PoolExists = false
	// Ordering a certificate and making a backup are left to the real start.
	c.TLS.ACME = config.ACME{}
	c.Backup.Dir = ""
	client, err := apiclient.New(apiclient.Options{Server: apiclient.Reachable(c.Listen.HTTPS),
		Credentials: p.file(pooldir.TokenFile)})
	if err != nil {
		return link, err
	}
	err = run(ctx, c, func() (err error) {
		link, err = p.fill(ctx, client)
		return err
	})
	return link, err
}

// fill creates the administrator, the category and the archive feed.
func (p *plan) fill(ctx context.Context, client *apiclient.Client) (link adminapi.PasswordLink, err error) {
	var admin objects.User
	newUser := apiclient.Request{Method: http.MethodPost, Path: []string{"users"},
		Body: objects.UserChange{User: &p.admin}}
	if err := client.Do(ctx, newUser, &admin); err != nil {
		return link, fmt.Errorf("--admin: %w", err)
	}
	address := admin.User.Address()
	everybody := &objects.ListChange{Add: []string{"*"}}
	for _, step := range []struct {
		what, method string
		path         []string
		body, answer any
	}{
		{"give " + address + " the administrator role", http.MethodPatch, []string{"admins", address},
			adminapi.AdminChange{Roles: &objects.ListChange{Add: []string{string(roles.Administrator)}}}, &struct{}{}},
		{"create the category", http.MethodPost, []string{"categories"},
			objects.CategoryChange{Name: new(categoryName), AllowedMembers: everybody, Creators: everybody,
				Invitations: new(true), FileUpload: new(true), ChatHistory: new(true), Direct: new(true)}, &struct{}{}},
		{"create the archive feed", http.MethodPut, []string{"feeds", feedName},
			adminapi.FeedChange{Adapter: new("jsonl"), Create: true,
				Options: &map[string]string{"dir": p.archiveDir, "files": "true"}}, &struct{}{}},
		{"create the password link", http.MethodPost, []string{"users", address, "password-link"}, struct{}{}, &link},
	} {
		request := apiclient.Request{Method: step.method, Path: step.path, Body: step.body}
		if err := client.Do(ctx, request, step.answer); err != nil {
			return link, fmt.Errorf("%s: %w", step.what, err)
		}
	}
	return link, nil
}
