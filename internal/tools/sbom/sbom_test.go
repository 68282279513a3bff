package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

func componentsOfTheSource(t *testing.T) []component {
	t.Helper()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}",
		"github.com/klippa-app/go-pdfium").Output()
	if err != nil {
		t.Fatal(err)
	}
	bundled, err := bundledComponents(os.DirFS("../../.."), os.DirFS(strings.TrimSpace(string(dir))))
	if err != nil {
		t.Fatal(err)
	}
	return bundled
}

func TestComponentsAreThoseOfTheLicences(t *testing.T) {
	licences, err := os.ReadFile("../../text/filetext/pdf/pdfium-LICENSES.txt")
	if err != nil {
		t.Fatal(err)
	}
	var licensed, listed []string
	for _, heading := range regexp.MustCompile(`(?m)^---- (\S+)$`).FindAllStringSubmatch(string(licences), -1) {
		if heading[1] != "pdfium-binaries" { // the scripts that build PDFium
			licensed = append(licensed, strings.Replace(heading[1], "libjpeg_", "libjpeg-", 1))
		}
	}
	for _, c := range componentsOfTheSource(t) {
		if c.name == pdfium || c.partOf == pdfium {
			listed = append(listed, c.name)
		}
	}
	slices.Sort(licensed)
	slices.Sort(listed)
	if !slices.Equal(slices.Compact(licensed), listed) {
		t.Errorf("the licences name %v, and the bill %v", licensed, listed)
	}
}

func TestScannersKnowGoAndThePDFReader(t *testing.T) {
	const ofModules = `{"metadata": {"component": {"bom-ref": "parley"}},
		"components": [{"name": "std", "version": "go1.27.5", "bom-ref": "pkg:golang/std@go1.27.5?type=module",
			"purl": "pkg:golang/std@go1.27.5?goarch=amd64\u0026goos=linux"}],
		"dependencies": [{"ref": "parley", "dependsOn": ["pkg:golang/std@go1.27.5?type=module"]}]}`
	whole, err := complete([]byte(ofModules), componentsOfTheSource(t), time.Unix(1_800_000_000, 0), "A firm")
	if err != nil {
		t.Fatal(err)
	}
	var bill struct {
		Metadata struct {
			Timestamp string
			Supplier  struct{ Name string }
		}
		Components   []struct{ Name, Version, Purl string }
		Dependencies []struct {
			Ref       string
			DependsOn []string
		}
	}
	if err := json.Unmarshal(whole, &bill); err != nil {
		t.Fatal(err)
	}
	const stdlib = "pkg:golang/stdlib@1.27.5"
	if got := bill.Components[0]; got.Name != "stdlib" || got.Version != "1.27.5" || got.Purl != stdlib {
		t.Errorf("Go's library is %+v", got)
	}
	if bill.Metadata.Timestamp != "2027-01-15T08:00:00Z" || bill.Metadata.Supplier.Name != "A firm" {
		t.Errorf("the metadata are %+v", bill.Metadata)
	}
	users := map[string]string{}
	for _, dependency := range bill.Dependencies {
		for _, used := range dependency.DependsOn {
			users[used] = dependency.Ref
		}
	}
	reader := users["pkg:generic/freetype"]
	if !strings.HasPrefix(reader, "pkg:generic/pdfium@") || users[reader] != "parley" || users[stdlib] != "parley" {
		t.Errorf("the components are used by %v", users)
	}
	if _, err := complete([]byte(`{"components": []}`), nil, time.Time{}, ""); err == nil {
		t.Error("a bill without Go's library is accepted")
	}
}
