package access

import (
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
	"parley/webfront/provider"
)

// The functions of this file return what the product offers, by the names that the tables of the tests use.

// offeredUserRoutes returns the routes of the web client, of bots and of webhooks. No API lists them all.
func offeredUserRoutes() []string {
	return browser.New(browser.Config{Pool: noRooms{}, Provider: new(provider.Provider)}).Routes()
}

// noRooms is enough for a front that only lists its routes.
type noRooms struct{ browser.Pool }

func (noRooms) State() *chat.State { return chat.NewState() }

// sharedBotRoute returns the route without a room that has the same handler as a bot's route with a room.
func sharedBotRoute(route string) string {
	return strings.Replace(route, pooltest.BotAPI+"/rooms/{room}/", pooltest.BotAPI+"/", 1)
}

// offeredAdminRoutes returns the routes of the admin API as "METHOD PATH", each with its query parameters. The paths
// lack the API's prefix.
func (s *scenario) offeredAdminRoutes() map[string][]string {
	type operation struct{ Parameters []struct{ Name, In string } }
	api := pooltest.Decode[struct {
		Paths map[string]map[string]operation
	}](s.t, s.try("GET /openapi.json"))

	routes := map[string][]string{}
	for path, operations := range api.Paths {
		if strings.HasPrefix(path, pooltest.BotAPI+"/") {
			continue
		}
		for method, operation := range operations {
			var names []string
			for _, parameter := range operation.Parameters {
				if parameter.In == "query" {
					names = append(names, parameter.Name)
				}
			}
			routes[strings.ToUpper(method)+" "+path] = names
		}
	}
	return routes
}

// withAdminPrefix completes the path in "METHOD PATH".
func withAdminPrefix(route string) string {
	return strings.Replace(route, " ", " "+pooltest.AdminAPI, 1)
}

func offeredChatCommands() (commands []string) {
	for _, entry := range xccos.Entries() {
		if entry.Right != "" {
			commands = append(commands, entry.ID)
		}
	}
	return commands
}

// offeredTypedCommands returns the commands that the help names to a softphone.
func (c *clients) offeredTypedCommands() (commands []string) {
	for line := range strings.Lines(c.softphone.Type(c.roomAddress(), "help")) {
		if usage, _, found := strings.Cut(line, " - "); found {
			commands = append(commands, "typed "+strings.Fields(usage)[0])
		}
	}
	return commands
}

func (c *clients) offeredSIPMethods() (methods []string) {
	for method := range strings.SplitSeq(c.sendSIP("OPTIONS").Header("Allow"), ", ") {
		methods = append(methods, "SIP "+method)
	}
	return methods
}

// sendSIP sends an empty request to the address of the room.
func (c *clients) sendSIP(method string) *siptest.Message {
	c.t.Helper()
	answer := c.softphone.DoWithCredentials(siptest.Request{Method: method, URI: c.roomAddress()})
	if answer == nil {
		c.t.Fatalf("%s: %v", method, c.softphone.Err())
	}
	return answer
}
