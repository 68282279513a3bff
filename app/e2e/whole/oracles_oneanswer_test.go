package whole

// This file has the oracle for the defaults: a command and the API give the same result for the same request.

import (
	"archive/zip"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	oneAnswerOracle = "one answer"

	commandSetsOther    = "a command would store something else than the API"
	commandFindsOther   = "a command finds other texts than the API"
	commandExportsOther = "a command exports something else than the API"
)

// compareCommandsWithAPI sends a hold, a policy, a feed, a search and an export both ways, without any further option.
func compareCommandsWithAPI(w *world, complain complaint) {
	isPrevious := func(n *pooltest.Node) bool { return n.Program != w.pool.NewestProgram() }
	if w.pool.Program != w.pool.NewestProgram() || slices.ContainsFunc(w.pool.Running(), isPrevious) {
		return // the API of the previous release has its own defaults
	}
	p, dir := pick(w.dice, w.present()...), w.t.TempDir()
	terms := filepath.Join(dir, "terms.txt")
	if err := os.WriteFile(terms, []byte("oak OR elm\n"), 0o600); err != nil {
		w.t.Fatal(err)
	}
	for request, command := range map[string][]string{
		`/holds/same?what_if=true {"user_uri":[` + toJSON(p.name) + `]}`: {"hold", "set", "same", "--user", p.name},
		`/content-policies/same?what_if=true {"action":"block","terms":["oak OR elm"]}`: {
			"content-policy", "set", "same", "--action", "block", "--terms-file", terms},
		`/feeds/same?what_if=true {"adapter":"jsonl","options":{"dir":` + toJSON(dir) + `}}`: {
			"feed", "set", "same", "--adapter", "jsonl", "--option", "dir=" + dir},
	} {
		byAPI, byCommand := w.admin().Do("PUT %s", request), w.pool.Run(append(command, "--what-if", "--json")...)
		if byAPI.OK() != byCommand.OK() || !reflect.DeepEqual(settingsIn(byAPI.Text), settingsIn(byCommand.Stdout)) {
			complain(commandSetsOther, "%v, and the command: %v", byAPI, byCommand)
		} else if byAPI.OK() && len(settingsIn(byAPI.Text)) == 0 {
			w.t.Fatalf("the preview has no settings to compare: %v", byAPI)
		}
	}

	byAPI := w.admin().Do("GET /messages?filter=%s&user_uri=%s", commonWord, p.name)
	byCommand := w.pool.Run("message", "search", commonWord, "--user", p.name, "--json")
	if d := differences(w.wordsIn(byAPI.Text), w.wordsIn(byCommand.Stdout)); d != "" {
		complain(commandFindsOther, "for %s, %s", p, d)
	}
	w.compareExportOfCommand(p, filepath.Join(dir, "export.zip"), complain)
}

// settingsIn returns the events of a preview, without when and where it was made.
func settingsIn(preview string) []map[string]any {
	var answer struct{ Events []map[string]any }
	if json.Unmarshal([]byte(preview), &answer) != nil {
		return nil // a refusal
	}
	for _, e := range answer.Events {
		for _, key := range []string{"offset", "at", "as_of", "node", "command", "chain"} {
			delete(e, key)
		}
	}
	return answer.Events
}

func (w *world) compareExportOfCommand(p *person, file string, complain complaint) {
	byAPI := w.admin().Do("GET /case/zip?user=%s", p.name)
	byCommand := w.pool.RunNewest("case", "export", "--user", p.name, "--out", file)
	written, err := os.ReadFile(file)
	if byAPI.OK() != (err == nil) {
		complain(commandExportsOther, "for %s, the API answers %d; the command: %v", p, byAPI.Status, byCommand)
	}
	if !byAPI.OK() || err != nil {
		return
	}
	wordsOf := func(export string) wordSet { return w.wordsIn(pooltest.ZipContents(w.t, export, "")) }
	if d := differences(wordsOf(byAPI.Text), wordsOf(string(written))); d != "" {
		complain(commandExportsOther, "for %s, %s", p, d)
	}
	if a, b := w.kindsOfFiles(byAPI.Text), w.kindsOfFiles(string(written)); !slices.Equal(a, b) {
		complain(commandExportsOther, "for %s, the files are %q and %q", p, a, b)
	}
}

var digits = regexp.MustCompile(`\d+`)

// kindsOfFiles returns the names in a zip file without their numbers, which depend on the end of the audit log.
func (w *world) kindsOfFiles(export string) []string {
	archive, err := zip.NewReader(strings.NewReader(export), int64(len(export)))
	if err != nil {
		w.t.Fatal(err)
	}
	names := map[string]bool{}
	for _, f := range archive.File {
		names[digits.ReplaceAllString(f.Name, "")] = true
	}
	return slices.Sorted(maps.Keys(names))
}
