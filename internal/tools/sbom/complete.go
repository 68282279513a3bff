package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"time"
)

// object is a JSON object. Maps keep the fields of CycloneDX that this program does not know.
type object = map[string]any

// goLibrary matches the package URLs of Go's library. OSV, Trivy and Grype know it as stdlib@1.2.3.
var goLibrary = regexp.MustCompile(`pkg:golang/std@go([0-9.]+)[^"]*`)

// complete returns a bill of materials with the bundled components, a time and a supplier.
func complete(ofModules []byte, bundled []component, committed time.Time, supplier string) ([]byte, error) {
	goVersion := goLibrary.FindSubmatch(ofModules)
	if goVersion == nil {
		return nil, errors.New("the input does not list Go's library")
	}
	var bill object
	if err := json.Unmarshal(goLibrary.ReplaceAll(ofModules, []byte("pkg:golang/stdlib@$1")), &bill); err != nil {
		return nil, err
	}
	metadata, _ := bill["metadata"].(object)
	program, _ := metadata["component"].(object)
	programRef, ok := program["bom-ref"].(string)
	if !ok {
		return nil, errors.New("the input does not name the program")
	}
	metadata["timestamp"] = committed.UTC().Format(time.RFC3339)
	metadata["supplier"] = object{"name": supplier}

	components, _ := bill["components"].([]any)
	for _, listed := range components {
		if module, _ := listed.(object); module["name"] == "std" {
			module["name"], module["version"] = "stdlib", string(goVersion[1])
		}
	}
	dependencies, _ := bill["dependencies"].([]any)
	refs := map[string]string{} // by name
	for _, c := range bundled {
		refs[c.name] = c.purl()
		components = append(components, c.asObject())
		dependencies = append(dependencies, object{"ref": c.purl()})
		addDependency(dependencies, cmp.Or(refs[c.partOf], programRef), c.purl())
	}
	bill["components"], bill["dependencies"] = components, dependencies
	whole, err := json.MarshalIndent(bill, "", "  ")
	return append(whole, '\n'), err
}

func addDependency(dependencies []any, from, to string) {
	for _, listed := range dependencies {
		if dependency, _ := listed.(object); dependency["ref"] == from {
			dependsOn, _ := dependency["dependsOn"].([]any)
			dependency["dependsOn"] = append(dependsOn, to)
		}
	}
}

func (c component) asObject() object {
	fields := object{"type": "library", "name": c.name, "bom-ref": c.purl(), "purl": c.purl(),
		"licenses": []object{{"expression": c.licence}}}
	if c.version != "" {
		fields["version"] = c.version
	}
	return fields
}
