// Package synthetic simulates chat users. `parley test message` uses them to test a pool, and the sandbox uses them to
// keep its rooms lively. Text makes up what they write in benchmarks.
package synthetic

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"parley/app/internal/demo"
	"parley/internal/base/wait"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// Times of Chatter. The pause is long enough not to disturb, and short enough for a user who only has a quick look.
const (
	chatterFirst   = 3 * time.Second
	chatterLeast   = 15 * time.Second
	chatterMost    = 45 * time.Second
	chatterTimeout = 2 * time.Second
	sessionRefresh = 10 * time.Minute // well before Session-Expires
)

// attrErr is the key of errors in log lines.
const attrErr = "error"

// smallTalk are the posts of the two demo users, in turns.
var smallTalk = []string{
	"Back from my meeting. Anything new in here?", "All quiet now. The pool is up and I had coffee.",
	"I posted this through one node and you read it through another.", "Then the log has it on all of them.",
	"Has anybody seen the compliance file of the last five seconds?", "Look into the compliance directory, it is all there.",
	"Shall we stop a node and see what happens?", "Go ahead, a majority is enough.",
	"My history goes back to the first message.", "Mine too. Same offsets, same chain.",
	"Time for lunch?", "Join us in the Lobby afterwards.",
}

// Chatter makes two demo users talk in the Lobby until ctx ends, through two nodes if there are two. If a node is
// lost they sign in again.
func Chatter(ctx context.Context, addrs []string, domain string, logger *slog.Logger) {
	users := demo.Users()
	speakers := []string{users[3] + "@" + domain, users[4] + "@" + domain}
	line, pause := 0, chatterFirst
	for ctx.Err() == nil {
		err := talk(ctx, addrs, speakers, &line, pause)
		if ctx.Err() != nil {
			return
		}
		logger.Warn("the demo users stopped talking; they sign in again", attrErr, err)
		pause = chatterLeast
		_ = wait.Sleep(ctx, chatterLeast)
	}
}

// talk signs both users in and makes them talk until an error occurs or ctx ends.
func talk(ctx context.Context, addrs, speakers []string, line *int, pause time.Duration) error {
	var clients []*siptest.Client
	defer func() {
		for _, c := range clients {
			c.SignOut()
			c.Close()
		}
	}()
	room := ""
	for i, user := range speakers {
		c := siptest.Dial(siptest.Options{Addr: addrs[i%len(addrs)], User: user, Password: demo.Password, UserAgent: "parley chatter",
			Timeout: chatterTimeout, OnPost: func(*xccos.Post) {}})
		clients = append(clients, c)
		c.SignIn()
		if room == "" {
			room = roomByName(c, demo.Lobby)
		}
		if c.Err() == nil && room == "" {
			return fmt.Errorf("there is no room %s", demo.Lobby)
		}
		c.Join(room)
		if err := c.Err(); err != nil {
			return err
		}
	}
	refresh := time.NewTicker(sessionRefresh)
	defer refresh.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-refresh.C:
			for _, c := range clients {
				c.Update()
			}
		case <-time.After(pause):
			c := clients[*line%len(clients)]
			if status := c.Post(room, smallTalk[*line%len(smallTalk)]); status != 200 && c.Err() == nil {
				return fmt.Errorf("the server answered a post with status %d", status)
			}
			*line++
			pause = chatterLeast + rand.N(chatterMost-chatterLeast)
		}
		for _, c := range clients {
			c.Notices() // otherwise they would accumulate
			if err := c.Err(); err != nil {
				return err
			}
		}
	}
}

// roomByName returns the URI of the room with exactly this name, or nothing.
func roomByName(c *siptest.Client, name string) string {
	for _, r := range c.List(name) {
		if r.Name == name {
			return r.URI
		}
	}
	return ""
}
