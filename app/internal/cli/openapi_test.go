package cli

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/freeport"
)

var openAPITools = flag.String("openapi-tools", "", "directory with the npm packages of make peers STEP=openapi")

// useOpenAPITools validates the served document twice. A client that is made from it then creates a room and a bot.
const useOpenAPITools = `
import assert from "node:assert/strict";
import { validate } from "@readme/openapi-parser";
import { Validator } from "@seriousme/openapi-schema-validator";
import SwaggerClient from "swagger-client";

const { NODE: node, TOKEN: token } = process.env;
const url = node + "/api/v1/openapi.json";
const spec = await (await fetch(url, { headers: { Authorization: "Bearer " + token } })).json();
for (const result of [await validate(structuredClone(spec)), await new Validator().validate(structuredClone(spec))]) {
  assert.ok(result.valid, JSON.stringify(result.errors));
}

const client = await new SwaggerClient({ spec, url });
const call = async (operationId, requestBody, authorized = { token }, parameters = {}) =>
  (await client.execute({ operationId, requestBody, parameters, securities: { authorized } })).body;
const room = await call("postRooms", { name: "Builds", category: "General", members: { add: ["alice"] } });
const password = { username: "alice", password: "parley" };
const { token: botToken } = await call("botGetRoomToken", undefined, { password }, { room: room.id });
const { id } = await call("botPost", { text: "Build 42 is green" }, { botToken });
const { messages } = await call("botReadMessages", undefined, { botToken }, { ids: String(id) });
console.log(messages[0].text);
`

func TestOpenAPITools(t *testing.T) {
	if *openAPITools == "" {
		t.Skip("only with -openapi-tools: make peers")
	}
	dir := filepath.Join(t.TempDir(), "box")
	b := startBox(t, "--dir", dir, "--nodes", "1", "--no-chatter",
		"--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10))
	defer b.end()
	node := exec.CommandContext(t.Context(), "node", "--input-type=module", "--eval", useOpenAPITools)
	node.Dir = *openAPITools
	node.Env = append(os.Environ(), "NODE=https://"+b.nodes[0].HTTPS,
		"NODE_EXTRA_CA_CERTS="+filepath.Join(dir, "ca.pem"),
		"TOKEN="+strings.TrimSpace(text(t, filepath.Join(dir, "admin.token"))))
	if said, err := node.CombinedOutput(); err != nil || !strings.Contains(string(said), "Build 42 is green") {
		t.Errorf("%v\n%.4000s", err, said)
	}
}
