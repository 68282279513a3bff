// Package powershell generates the PowerShell module that has the cmdlets of Microsoft's Persistent Chat Server.
//
// The table Cmdlets has their names and parameters. Requests, types and help come from the table of verbs. Each
// generated function only declares its parameters, and calls the scripts in the folder runtime. Those must run in
// Windows PowerShell 5.1, and leave all rules to the server.
package powershell

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Name is that of the module. PowerShell finds a module in a directory of this name.
const Name = "Parley"

//go:embed runtime
var runtime embed.FS

const manifest = `@{
    RootModule           = 'Parley.psm1'
    ModuleVersion        = '%s'
    GUID                 = '5d0c7f0e-6b1a-4c57-9a43-7061726c6579'
    Author               = 'The authors of parley'
    Description          = 'The cmdlets of Persistent Chat Server, for parley'
    PowerShellVersion    = '5.1'
    CompatiblePSEditions = 'Desktop', 'Core'
    CmdletsToExport      = @()
    AliasesToExport      = @()
    VariablesToExport    = @()
    FunctionsToExport    = @(
        '%s'
    )
}
`

// releaseNumber matches the part of a version that a manifest accepts.
var releaseNumber = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// Write writes the module into the directory Name below parent, and returns that directory.
func Write(parent, version string) (string, error) {
	script, err := generateScript()
	if err != nil {
		return "", err
	}
	exported := []string{"Connect-Parley"}
	for i := range Cmdlets {
		exported = append(exported, Cmdlets[i].Name)
	}
	number := releaseNumber.FindString(strings.TrimPrefix(version, "v"))
	if number == "" { // a build without a tag
		number = "0.0.0"
	}
	dir := filepath.Join(parent, Name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(dir, Name+".psm1"), []byte(script), 0o644); err != nil {
		return "", err
	}
	text := fmt.Appendf(nil, manifest, number, strings.Join(exported, "'\n        '"))
	return dir, os.WriteFile(filepath.Join(dir, Name+".psd1"), text, 0o644)
}

// generateScript returns the whole module as one script, so that a firm has one file to review and to sign.
func generateScript() (string, error) {
	var script strings.Builder
	script.WriteString("# Written by `parley powershell`. Do not edit.\n\nSet-StrictMode -Off\n\n")
	names, err := fs.Glob(runtime, "runtime/*.ps1")
	if err != nil {
		return "", err
	}
	for _, name := range names {
		text, err := runtime.ReadFile(name)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&script, "%s\n", text)
	}
	requests := map[string]request{}
	for i := range Cmdlets {
		r, err := requestOf(&Cmdlets[i])
		if err != nil {
			return "", err
		}
		requests[r.cmdlet.Name] = r
		writeFunction(&script, &r)
	}
	types := map[string]objectType{}
	for name, t := range objectTypes {
		if types[name], err = t.described(); err != nil {
			return "", err
		}
	}
	tables, err := json.MarshalIndent(map[string]any{"Requests": requests, "Types": types}, "", " ")
	if err != nil {
		return "", err
	}
	trust, err := runtime.ReadFile("runtime/Trust.cs")
	if err != nil {
		return "", err
	}
	fmt.Fprintf(&script, "$TrustSource = @'\n%s'@\n\n$Tables = ConvertFrom-Json @'\n%s\n'@\n", trust, tables)
	return script.String(), nil
}
