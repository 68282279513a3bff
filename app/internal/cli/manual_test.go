package cli

import (
	"cmp"
	"flag"
	"fmt"
	"path"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/app/internal/ops/drill"
	"parley/internal/testutil/manual"
)

var update = flag.Bool("update", false, "write the generated parts of the pages again")

// generated compares the part of a page that has this name with text. With -update it writes the text there.
func generated(t *testing.T, page, name, text string) {
	t.Helper()
	manual.Generated(t, path.Join("docs/reference", page), name, text, *update)
}

// tableHead returns the first two lines of a table.
func tableHead(columns ...string) string {
	return tableRow(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func tableRow(cells ...string) string {
	var b strings.Builder
	for _, c := range cells {
		b.WriteString("| " + strings.ReplaceAll(c, "|", `\|`) + " ")
	}
	return b.String() + "|\n"
}

// literal returns a text as code, and nothing for an empty one.
func literal(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func TestConfigurationPage(t *testing.T) {
	columns := tableHead("Key", "Type", "Default", "Scope", "Meaning")
	top, sections, bucket := "## General\n\n"+columns, "", ""
	const bucketKeys = " [A bucket](#a-bucket) has its keys."
	all := config.Reference()
	for i, e := range all {
		if e.Doc == "" {
			t.Errorf("%s has no comment", e.Key)
		}
		row := func(key, doc string) string {
			return tableRow(literal(key), e.Type, literal(e.Default), e.Scope.Words(), doc)
		}
		switch {
		case strings.HasPrefix(e.Key, "files.s3."):
			bucket += row(strings.TrimPrefix(e.Key, "files.s3."), e.Doc)
		case strings.HasPrefix(e.Key, "backup.s3."), strings.HasPrefix(e.Key, "locked_buckets[]."):
		case strings.HasSuffix(e.Key, ".s3"):
			sections += row(e.Key, e.Doc+bucketKeys)
		case e.Key == "locked_buckets":
			sections += "\n## " + e.Key + "\n\n" + e.Doc + " Each item is [a bucket](#a-bucket).\n"
		case strings.Contains(e.Key, "."):
			sections += row(e.Key, e.Doc)
		case i+1 < len(all) && strings.Contains(all[i+1].Key, "."):
			sections += "\n## " + e.Key + "\n\n" + e.Doc + "\n\n" + columns
		default:
			top += row(e.Key, e.Doc)
		}
	}
	generated(t, "configuration.md", "keys", top+sections+"\n## A bucket\n\n"+
		"The keys of `files.s3`, `backup.s3` and each item of `locked_buckets`.\n\n"+columns+bucket)
}

func TestDrillsPage(t *testing.T) {
	text := tableHead("Drill", "What happens", "Nodes", "Runs on")
	for _, d := range drill.All() {
		on := "a sandbox"
		switch {
		case d.InUse:
			on = "any pool"
		case d.Machines:
			on = "a sandbox with namespaces"
		}
		text += tableRow(literal(d.Name), d.Does, fmt.Sprint(cmp.Or(d.Nodes, 3)), on)
	}
	generated(t, "../operate/drills.md", "drills", text)
}
