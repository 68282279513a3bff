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

// useOpenAPITools validates the served document twice, and generates a client in TypeScript from it. That client must
// pass the type checker, and then creates a room and posts as a bot.
const useOpenAPITools = `
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createClient } from "@hey-api/openapi-ts";
import { validate } from "@readme/openapi-parser";
import { Validator } from "@seriousme/openapi-schema-validator";
import { tsImport } from "tsx/esm/api";

const { NODE: node, TOKEN: token, GENERATED: generated } = process.env;
const url = node + "/api/v1/openapi.json";
const spec = await (await fetch(url, { headers: { Authorization: "Bearer " + token } })).json();
for (const result of [await validate(structuredClone(spec)), await new Validator().validate(structuredClone(spec))]) {
  assert.ok(result.valid, JSON.stringify(result.errors));
}

await createClient({ input: structuredClone(spec), output: generated, logs: { file: false } });
const strictly = "--noEmit --strict --target es2022 --module preserve --moduleResolution bundler".split(" ");
execFileSync("node_modules/.bin/tsc", [...strictly, generated + "/index.ts"], { stdio: "inherit" });

const sdk = await tsImport(generated + "/sdk.gen.ts", import.meta.url);
const baseOf = (operation) => (operation.startsWith("bot") ? node : node + "/api/v1");
const call = async (operation, auth, request) =>
  (await sdk[operation]({ baseUrl: baseOf(operation), throwOnError: true, auth, ...request })).data;
const withScheme = (scheme, secret) => (offered) => (offered.scheme === scheme ? secret : undefined);
const body = { name: "Builds", category: "General", members: { add: ["alice"] } };
const room = await call("postRooms", withScheme("bearer", token), { body });
const made = await call("botGetRoomToken", withScheme("basic", "alice:parley"), { path: { room: room.id } });
const bot = withScheme("bearer", made.token);
const { id } = await call("botPost", bot, { body: { text: "Build 42 is green" } });
const { messages } = await call("botReadMessages", bot, { query: { ids: String(id) } });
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
	node.Env = append(os.Environ(), "NODE=https://"+b.nodes[0].HTTPS, "GENERATED="+t.TempDir(),
		"NODE_EXTRA_CA_CERTS="+filepath.Join(dir, "ca.pem"),
		"TOKEN="+strings.TrimSpace(text(t, filepath.Join(dir, "admin.token"))))
	if said, err := node.CombinedOutput(); err != nil || !strings.Contains(string(said), "Build 42 is green") {
		t.Errorf("%v\n%.4000s", err, said)
	}
}
