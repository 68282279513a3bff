package packaging

import (
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// allValues changes every value of the chart.
const allValues = `
image: {repository: registry.example.com/chat, tag: "1.0"}
imagePullSecrets: [{name: registry}]
nodes: 5
spreadBy: topology.kubernetes.io/zone
resources: {requests: {cpu: "4", memory: 8Gi}}
storage: {size: 1Ti, className: fast}
archive: {claim: records}
metrics: {tokenSha256: "0123456789012345678901234567890123456789012345678901234567890123"}
publicUrl: https://chat.example.com
service: {type: ClusterIP, annotations: {example.com/note: "a: #b"}}
`

const (
	setSpec       = "StatefulSet/parley spec "
	podSpec       = setSpec + "template spec "
	containerSpec = podSpec + "containers parley "
)

// objectsOf returns the objects of a manifest by KIND/NAME.
func objectsOf(t *testing.T, manifest string) map[string]any {
	t.Helper()
	objects := map[string]any{}
	for text := range strings.SplitSeq("\n"+manifest, "\n---\n") {
		if object := parseYAML[any](t, text); object != nil {
			objects[field(object, "kind").(string)+"/"+field(object, "metadata name").(string)] = object
		}
	}
	return objects
}

// field follows a path of words, and returns nil if it leads nowhere. In a list, a word is an item's index or name.
func field(value any, path string) any {
	for word := range strings.FieldsSeq(path) {
		list, _ := value.([]any)
		object, _ := value.(map[string]any)
		value = object[word]
		for i, item := range list {
			if word == strconv.Itoa(i) || field(item, "name") == word {
				value = item
			}
		}
	}
	return value
}

// checkFields compares fields of the manifest with values in YAML.
func checkFields(t *testing.T, manifest string, want map[string]string) {
	t.Helper()
	objects := objectsOf(t, manifest)
	for path, value := range want {
		if got := field(objects, path); !reflect.DeepEqual(got, parseYAML[any](t, value)) {
			t.Errorf("%s is %v, want %s", path, got, value)
		}
	}
}

// Kubernetes' own rollout ignores the disruption budget, and a spread constraint lets two pods share a machine.
func TestManifestKeepsTheMajority(t *testing.T) {
	const (
		labels = "{app.kubernetes.io/name: parley}"
		apart  = podSpec + "affinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution 0 "
	)
	checkFields(t, readFile(t, "kubernetes.yaml"), map[string]string{
		setSpec + "updateStrategy type":                        "OnDelete",
		setSpec + "template metadata labels":                   labels,
		apart + "topologyKey":                                  "kubernetes.io/hostname",
		apart + "labelSelector matchLabels":                    labels,
		"PodDisruptionBudget/parley spec maxUnavailable":       "1",
		"PodDisruptionBudget/parley spec selector matchLabels": labels,
	})
}

// Kubernetes refuses to change most of a StatefulSet, and the nodes' certificates contain the names.
//
//suite:core it reads the manifest of a release
func TestManifestReplacesThatOfRelease06(t *testing.T) {
	released := objectsOf(t, readFile(t, "testdata/kubernetes-0.6.yaml"))
	current := objectsOf(t, readFile(t, "kubernetes.yaml"))
	for _, path := range []string{
		setSpec + "serviceName", setSpec + "selector", setSpec + "ordinals", setSpec + "podManagementPolicy",
		setSpec + "volumeClaimTemplates", podSpec + "volumes", containerSpec + "volumeMounts",
		containerSpec + "env PARLEY_DATA", "Service/parley", "Service/parley-nodes", "PodDisruptionBudget/parley",
	} {
		if got, want := field(current, path), field(released, path); want == nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %v, but was %v", path, got, want)
		}
	}
}

func TestValuesReachTheObjects(t *testing.T) {
	const (
		claim = setSpec + "volumeClaimTemplates 0 spec "
		apart = podSpec + "affinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution 0 "
		env   = containerSpec + "env "
	)
	checkFields(t, render(t, allValues), map[string]string{
		containerSpec + "image":                                     "registry.example.com/chat:1.0",
		podSpec + "imagePullSecrets":                                "[{name: registry}]",
		setSpec + "replicas":                                        "5",
		podSpec + "volumes n5 secret secretName":                    "parley-n5",
		podSpec + "volumes n6":                                      "null",
		containerSpec + "volumeMounts n5 mountPath":                 "/etc/parley/n5",
		apart + "topologyKey":                                       "topology.kubernetes.io/zone",
		containerSpec + "resources requests memory":                 "8Gi",
		claim + "resources requests storage":                        "1Ti",
		claim + "storageClassName":                                  "fast",
		podSpec + "volumes archive persistentVolumeClaim claimName": "records",
		containerSpec + "volumeMounts archive mountPath":            "/mnt/archive",
		env + "PARLEY_LISTEN_METRICS value":                         `":15015"`,
		env + "PARLEY_METRICS_TOKEN_SHA256 value":                   `"` + strings.Repeat("0123456789", 7)[:64] + `"`,
		"Service/parley-nodes spec ports metrics port":              "15015",
		"Service/parley spec ports metrics":                         "null",
		env + "PARLEY_PUBLIC_URL value":                             "https://chat.example.com",
		"Service/parley spec ports public":                          "{name: public, port: 443, targetPort: 15012}",
		"Service/parley spec type":                                  "ClusterIP",
		"Service/parley spec externalTrafficPolicy":                 "null", // Kubernetes refuses it for this type
		"Service/parley metadata annotations":                       `{example.com/note: "a: #b"}`,
	})
}

func TestServiceListensOnThePortOfThePublicURL(t *testing.T) {
	for url, port := range map[string]string{
		"https://chat.example.com/":       "443",
		"https://chat2.example.com:8443/": "8443",
		"https://[2001:db8::1]":           "443",
		"https://chat.example.com:15012":  "null", // the service has this port already
	} {
		checkFields(t, render(t, "publicUrl: "+url), map[string]string{"Service/parley spec ports public port": port})
	}
}

func TestChartRefusesValuesThatStopPods(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for _, test := range []struct{ values, refusal string }{
		{"nodes: 6", ""},
		{"nodes: 4", ""},
		{"nodes: 3", "the pool has 5 pods, but the value nodes is 3"},
		{"image: {repository: 'example.com:5000/parley', tag: '0.7.0@" + digest + "'}\nnodes: 5", ""},
		{"image: {repository: 'example.com:5000/parley:0.7.0', tag: ''}", "move that to image.tag"},
		{"image: {repository: 'parley@" + digest + "', tag: ''}", "move that to image.tag"},
		{"image: {repository: parley, tag: '" + digest + "'}", "image.tag must be"},
		{"image: {repository: parley, tag: 0.7.0+1}", "image.tag must be"},
	} {
		_, err := renderUpgrade(t, test.values, "spec: {replicas: 5}")
		if (err != nil) != (test.refusal != "") || err != nil && !strings.Contains(err.Error(), test.refusal) {
			t.Errorf("%s: got %v, want %q", test.values, err, test.refusal)
		}
	}
}
