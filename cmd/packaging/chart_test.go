package packaging

import (
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"text/template"

	"go.yaml.in/yaml/v3"

	"parley/internal/version"
)

var (
	update = flag.Bool("update", false, "write kubernetes.yaml from the Helm chart")
	helm   = flag.String("helm", "", "the program helm, for TestHelm")
)

const chartDir = "helm/parley"

const manifestHeader = `# A pool of three nodes, for Kubernetes 1.31 or later; see docs/operate/kubernetes.md.
# "make update" generates this file from the Helm chart. In your copy, set "image" below, and run:
#
#   parley pool init --dir pool --domain example.com --name chat.example.com --same-ports \
#     --host n1=parley-1.parley-nodes --host n2=parley-2.parley-nodes --host n3=parley-3.parley-nodes
#   for n in n1 n2 n3; do kubectl create secret generic parley-$n --from-file=pool/$n; done
#   kubectl apply -f kubernetes.yaml
`

// helmFunctions are the functions of Helm that the chart uses. With them, the manifest is generated and checked
// without Helm. TestHelm shows that the result is the same.
var helmFunctions = template.FuncMap{
	"add1":      func(n int) int { return n + 1 },
	"int":       func(n int) int { return n },
	"until":     func(n int) int { return n }, // range counts up to a number
	"fail":      func(message string) (string, error) { return "", errors.New(message) },
	"regexFind": func(pattern, text string) string { return regexp.MustCompile(pattern).FindString(text) },
	"toJson": func(value any) (string, error) {
		text, err := json.Marshal(value)
		return string(text), err
	},
}

type chartFile struct {
	Version    string
	AppVersion string `yaml:"appVersion"`
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func parseYAML[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return value
}

// render returns the chart's objects. Each key of the YAML text values replaces the whole default.
func render(t *testing.T, values string) string {
	t.Helper()
	manifest, err := renderUpgrade(t, values, "")
	if err != nil {
		t.Fatal(err)
	}
	return manifest
}

// renderUpgrade is render for a cluster that contains the StatefulSet installed, which is YAML text too.
func renderUpgrade(t *testing.T, values, installed string) (string, error) {
	t.Helper()
	cluster := template.FuncMap{"lookup": func(...string) any { return parseYAML[any](t, installed) }}
	merged := parseYAML[map[string]any](t, readFile(t, chartDir+"/values.yaml"))
	maps.Copy(merged, parseYAML[map[string]any](t, values))
	data := map[string]any{
		"Values":  merged,
		"Chart":   parseYAML[chartFile](t, readFile(t, chartDir+"/Chart.yaml")),
		"Release": map[string]string{"Namespace": "default"},
	}
	files, err := filepath.Glob(chartDir + "/templates/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, file := range files {
		parsed := template.New(file).Option("missingkey=error").Funcs(helmFunctions).Funcs(cluster)
		if _, err := parsed.Parse(readFile(t, file)); err != nil {
			t.Fatal(err)
		}
		var objects strings.Builder
		if err := parsed.Execute(&objects, data); err != nil {
			return "", err
		}
		if objects.Len() > 0 {
			out.WriteString("---\n" + objects.String())
		}
	}
	return out.String(), nil
}

func TestManifestFollowsTheChart(t *testing.T) {
	want := manifestHeader + render(t, "")
	if *update {
		if err := os.WriteFile("kubernetes.yaml", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if readFile(t, "kubernetes.yaml") != want {
		t.Error("kubernetes.yaml differs from the chart; change the chart, and run make update STEP=manifest")
	}
}

func TestChartHasTheVersionOfTheSource(t *testing.T) {
	release, _, _ := strings.Cut(version.Number, "-")
	got := parseYAML[chartFile](t, readFile(t, chartDir+"/Chart.yaml"))
	if want := (chartFile{Version: release, AppVersion: release}); got != want {
		t.Errorf("Chart.yaml has %+v, want %+v", got, want)
	}
}

// Helm renders the packed chart as render does, and refuses wrong values.
func TestHelm(t *testing.T) {
	if *helm == "" {
		t.Skip("no -helm: make peers STEP=helm")
	}
	pack := func(number string) string {
		command := exec.Command("./chart.sh", t.TempDir())
		command.Env = append(os.Environ(), "VERSION="+number)
		name, err := command.Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(name))
	}
	run := func(verb, chart, values string) (string, error) {
		command := exec.Command(*helm, verb, chart, "--values", "-", "--kube-version", "1.31.0")
		command.Stdin = strings.NewReader(values)
		out, err := command.CombinedOutput()
		return string(out), err
	}

	chart := pack(parseYAML[chartFile](t, readFile(t, chartDir+"/Chart.yaml")).Version)
	for _, values := range []string{"", allValues, "publicUrl: https://chat.example.com:8443"} {
		if out, err := run("lint", chart, values); err != nil {
			t.Errorf("%v: %s", err, out)
		}
		out, err := run("template", chart, values)
		if err != nil || !reflect.DeepEqual(objectsOf(t, out), objectsOf(t, render(t, values))) {
			t.Errorf("with the values %q, Helm renders other objects: %v\n%s", values, err, out)
		}
	}

	for _, wrong := range []string{
		"nodes: 0", "nodes: 9", "replicas: 5", "image: parley", "image: {tag: 0.7}", "storage: {size: 100}",
		"archive: {claimName: a}", "metrics: {tokenSha256: a-token}", "publicUrl: chat.example.com",
		"publicUrl: https://example.com/chat", "service: {type: Ingress}",
	} {
		if out, err := run("template", chart, wrong); err == nil || !strings.Contains(out, "schema") {
			t.Errorf("the schema does not refuse %q: %v\n%s", wrong, err, out)
		}
	}

	out, err := run("template", pack("1.2.3+4.g5"), "")
	if err != nil || !strings.Contains(out, `/parley:1.2.3_4.g5"`) {
		t.Errorf("the chart of a build does not name the tag of its image: %v\n%s", err, out)
	}
}
