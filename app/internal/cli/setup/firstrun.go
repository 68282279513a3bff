package setup

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/projections/chat/roles"
)

// Names of what the server begins with.
const (
	categoryName = "General"
	roomName     = "general"
	feedName     = "archive"
)

// runWithin is the time limit of the first run.
const runWithin = 2 * time.Minute

// RunNode starts a node in this process, calls work when the node is ready, and stops the node.
type RunNode func(ctx context.Context, c config.Config, work func() error) error

// firstRun forms the pool, and fills it through the admin API. The node runs as the service's user.
func (p *plan) firstRun(ctx context.Context, run RunNode, c config.Config) (link adminapi.PasswordLink, err error) {
	ctx, cancel := context.WithTimeout(ctx, runWithin)
	defer cancel()
	c.PoolExists = false
	// Ordering a certificate and making a backup are left to the real start.
	c.TLS.ACME = config.ACME{}
	c.Backup.Dir = ""
	if p.account != nil {
		if err := avoidPrivilegedPorts(&c.Listen); err != nil {
			return link, err
		}
	}
	client, err := apiclient.New(apiclient.Options{Server: apiclient.Reachable(c.Listen.HTTPS),
		Credentials: p.file(pooldir.TokenFile)})
	if err != nil {
		return link, err
	}
	fill := func() (err error) {
		link, err = p.fill(ctx, client)
		return err
	}
	err = p.account.run(func() error { return run(ctx, c, fill) })
	return link, err
}

// firstUnprivilegedPort is the lowest port that a user other than root may open without a capability.
const firstUnprivilegedPort = 1024

// avoidPrivilegedPorts replaces the ports that the service's user gets only from systemd by free ones.
func avoidPrivilegedPorts(l *config.Listen) error {
	for _, addr := range []*string{&l.SIP, &l.SIPS, &l.HTTPS, &l.Peer, &l.Ops} {
		if *addr == "" { // the service is switched off
			continue
		}
		host, portText, err := net.SplitHostPort(*addr)
		if err != nil {
			return err
		}
		if port, err := strconv.Atoi(portText); err != nil || port >= firstUnprivilegedPort {
			continue
		}
		free, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
		if err != nil {
			return err
		}
		defer free.Close() // only at the end, so that no port is chosen twice
		_, portText, err = net.SplitHostPort(free.Addr().String())
		if err != nil {
			return err
		}
		*addr = net.JoinHostPort(host, portText)
	}
	return nil
}

// fill creates the administrator, the category, a room for everybody and the archive feed.
func (p *plan) fill(ctx context.Context, client *apiclient.Client) (link adminapi.PasswordLink, err error) {
	if err := p.regulate(ctx, client); err != nil {
		return link, err
	}
	var admin objects.User
	account := objects.UserChange{User: &p.admin}
	if isMailAddress(p.admin) {
		account.Email = &p.admin
	}
	newUser := apiclient.Request{Method: http.MethodPost, Path: []string{"users"}, Body: account}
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
		{"create the first room", http.MethodPost, []string{"rooms"},
			objects.RoomChange{Name: new(roomName), Category: new(categoryName), Privacy: new("open"),
				Description: new("Everybody is in this room"), Members: everybody,
				Managers: &objects.ListChange{Add: []string{address}}}, &struct{}{}},
		{"create the archive feed", http.MethodPut, []string{"feeds", feedName},
			adminapi.FeedChange{Adapter: new("jsonl"), Create: true,
				Options: &map[string]string{"dir": p.archiveDir}}, &struct{}{}},
		{"create the password link", http.MethodPost, []string{"users", address, "password-link"}, struct{}{}, &link},
	} {
		request := apiclient.Request{Method: step.method, Path: step.path, Body: step.body}
		if err := client.Do(ctx, request, step.answer); err != nil {
			return link, fmt.Errorf("%s: %w", step.what, err)
		}
	}
	return link, nil
}
