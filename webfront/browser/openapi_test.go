package browser

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/openapi"
	"parley/webfront/browser/view"
)

// botAPIFile is the bot API's part of webfront/admin/openapi.yaml.
const botAPIFile = "testdata/botapi.yaml"

// botOperation describes a route of the bot API.
type botOperation struct {
	id, summary string
	query       map[string]string // the descriptions of the parameters
	in, out     any               // JSON bodies; without out, the answer has status 204
	status      int               // 0: 200
	stream      bool              // out is each line of the answer
	upload      bool              // the request is a file
	download    bool              // the answer is a file
	password    bool              // it takes the account's password, not a token
}

// botNewMessage has the fields that package hook reads from a body of JSON.
type botNewMessage struct {
	Text       string      `json:"text" doc:"may contain markup"`
	Alert      bool        `json:"alert" doc:"high importance"`
	ReplyTo    uint64      `json:"reply_to" doc:"id of the message that this one answers"`
	ThreadOnly bool        `json:"thread_only" doc:"the reply is shown only in its thread"`
	Story      bool        `json:"story" doc:"with a title: a story, which may be longer than a message"`
	Title      string      `json:"title"`
	Files      []view.File `json:"files" doc:"the field file from the answer to each upload"`
	Key        string      `json:"key" doc:"as the header Idempotency-Key"`
}

var versionParameter = map[string]string{"version": "the id of the newest version that the bot has seen"}

// botRoomOperations exist twice: for the token of one room, and below /rooms/{room} for the token of an account.
var botRoomOperations = map[string]botOperation{
	"POST /messages": {id: "Post", summary: "Post a message", in: botNewMessage{}, out: storedPost{}},
	"POST /files": {id: "Upload", summary: "Upload a file for a message", upload: true, out: Upload{},
		query: map[string]string{"name": "the name of the file; required unless the body is a form " +
			"(multipart/form-data) with one file and no other field"}},
	"PUT /messages/{message}": {id: "Correct", summary: "Correct one of the bot's messages",
		query: versionParameter, in: botNewMessage{}, out: storedPost{}},
	"DELETE /messages/{message}": {id: "Withdraw", summary: "Withdraw one of the bot's messages",
		query: versionParameter, out: storedPost{}},
	"GET /messages/{message}/thread": {id: "ReadThread", summary: "The thread of a message", out: Thread{},
		query: map[string]string{"before": "the field earlier of the previous answer"}},
	"PUT /messages/{message}/reactions/{emoji}":    {id: "React", summary: "React to a message"},
	"DELETE /messages/{message}/reactions/{emoji}": {id: "Unreact", summary: "Take a reaction back"},
	"GET /history": {id: "ReadMessages", summary: "Some messages, by their ids", out: map[string][]view.Message{},
		query: map[string]string{"ids": "separated by commas"}},
	"GET /pins":              {id: "ListPins", summary: "The ids of the pinned messages", out: map[string][]uint64{}},
	"PUT /pins/{message}":    {id: "Pin", summary: "Pin a message"},
	"DELETE /pins/{message}": {id: "Unpin", summary: "Unpin a message"},
}

var botOtherOperations = map[string]botOperation{
	"POST /rooms/{room}/token": {id: "GetRoomToken", summary: "Get a token for one room",
		password: true, out: Token{}, status: http.StatusCreated},
	"POST /token": {id: "GetToken", summary: "Get a token for all rooms of an account",
		password: true, out: accountToken{}, status: http.StatusCreated},
	"DELETE /token": {id: "RevokeToken", summary: "Revoke the token of the request"},
	"GET /messages": {id: "Listen", summary: "The new messages of the token's room", stream: true, out: Heard{},
		query: map[string]string{"after": "begin after the message with this id"}},
	"GET /events": {id: "ListenToAll", summary: "The new messages of all rooms of the account", stream: true,
		out: botEvent{}, query: map[string]string{"after": "begin after the line with this cursor"}},
	"GET /rooms": {id: "ListRooms", summary: "The account's rooms and direct conversations",
		out: map[string][]botRoom{}},
	"POST /direct": {id: "OpenDirect", summary: "Find or begin a direct conversation", in: directPeople{},
		out: botRoom{}},
	"GET /search": {id: "Search", summary: "Search for messages", out: Found{}, query: map[string]string{
		"text": "the query", "room": "the id of one room", "before": "the field before of the previous answer",
		"file_contents": "false: do not search the contents of files"}},
	"GET /files/{file}/{name}":  {id: "Download", summary: "Download a shared file", download: true},
	"GET /rooms/{room}/members": {id: "ListMembers", summary: "The members of a room", out: botMembers{}},
}

func findBotOperation(method, path string) (botOperation, bool) {
	if operation, found := botOtherOperations[method+" "+path]; found {
		return operation, true
	}
	path, namesRoom := strings.CutPrefix(path, "/rooms/{room}")
	operation, found := botRoomOperations[method+" "+path]
	if namesRoom {
		operation.id += "InRoom"
		operation.summary += ", with the token of an account"
	}
	return operation, found
}

func (o *botOperation) describe(schemas *openapi.Schemas, path string) openapi.Object {
	content, file := schemas.Content, schemas.Content(openapi.File, nil)
	status, done := max(o.status, http.StatusOK), openapi.Object{"description": "done"}
	switch {
	case o.download:
		done["content"] = file
	case o.stream:
		done["description"], done["content"] = "one JSON object per line", content(openapi.Lines, o.out)
	case o.out != nil:
		done["content"] = content("application/json", o.out)
	default:
		status = http.StatusNoContent
	}
	problem := openapi.Object{"$ref": "#/components/responses/Problem"}
	described := openapi.Object{
		"operationId": "bot" + o.id,
		"summary":     o.summary,
		"tags":        []string{"Bot API"},
		"servers":     []any{openapi.Object{"url": "/"}},
		"security":    []any{openapi.Object{"botToken": []any{}}},
		"responses":   openapi.Object{fmt.Sprint(status): done, "default": problem},
	}
	if o.password {
		described["security"] = []any{openapi.Object{"password": []any{}}}
	}
	if o.upload {
		described["requestBody"] = openapi.Object{"required": true, "content": file}
	} else if o.in != nil {
		described["requestBody"] = openapi.Object{"required": true, "content": content("application/json", o.in)}
	}
	if parameters := o.parameters(path); parameters != nil {
		described["parameters"] = parameters
	}
	return described
}

func (o *botOperation) parameters(path string) []any {
	parameters := openapi.PathParameters(path)
	for _, name := range slices.Sorted(maps.Keys(o.query)) {
		parameters = append(parameters, openapi.Object{"name": name, "in": "query", "description": o.query[name],
			"schema": openapi.Object{"type": "string"}})
	}
	if _, writes := o.out.(storedPost); writes || o.upload {
		parameters = append(parameters, openapi.Object{"$ref": "#/components/parameters/IdempotencyKey"})
	}
	return parameters
}

func TestBotAPIDescriptionIsCurrent(t *testing.T) {
	schemas := &openapi.Schemas{Name: func(t reflect.Type) string {
		name := strings.TrimPrefix(t.Name(), "bot")
		return "BotAPI" + strings.ToUpper(name[:1]) + name[1:]
	}}
	paths := map[string]openapi.Object{}
	for _, route := range newHouse(t).front.Routes() {
		method, path, _ := strings.Cut(route, " ")
		below, isBotRoute := strings.CutPrefix(path, BotPrefix)
		if !isBotRoute {
			continue
		}
		operation, found := findBotOperation(method, below)
		if !found {
			t.Fatalf("%s is not described", route)
		}
		if paths[path] == nil {
			paths[path] = openapi.Object{}
		}
		paths[path][strings.ToLower(method)] = operation.describe(schemas, path)
	}
	want, err := openapi.YAML(openapi.Object{"paths": paths, "schemas": schemas.All})
	if err == nil && *update {
		err = os.WriteFile(botAPIFile, want, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	if have, err := os.ReadFile(botAPIFile); err != nil || !bytes.Equal(have, want) {
		t.Errorf("%s does not match the code (%v); run make update", botAPIFile, err)
	}
}
