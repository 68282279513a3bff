package packaging

import (
	"bytes"
	"maps"
	"os"
	"testing"

	"go.yaml.in/yaml/v3"
)

// Kubernetes' own rollout ignores the disruption budget, and a spread constraint lets two pods share a machine.
func TestManifestKeepsTheMajority(t *testing.T) {
	text, err := os.ReadFile("kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	type term struct {
		TopologyKey   string `yaml:"topologyKey"`
		LabelSelector struct {
			MatchLabels map[string]string `yaml:"matchLabels"`
		} `yaml:"labelSelector"`
	}
	var set struct {
		Spec struct {
			UpdateStrategy struct{ Type string } `yaml:"updateStrategy"`
			Template       struct {
				Metadata struct{ Labels map[string]string }
				Spec     struct {
					Affinity struct {
						Anti struct {
							Required []term `yaml:"requiredDuringSchedulingIgnoredDuringExecution"`
						} `yaml:"podAntiAffinity"`
					}
				}
			}
		}
	}
	if err := yaml.Unmarshal(text[bytes.LastIndex(text, []byte("\n---\n")):], &set); err != nil {
		t.Fatal(err)
	}
	if got := set.Spec.UpdateStrategy.Type; got != "OnDelete" {
		t.Errorf("with the update strategy %q, Kubernetes replaces a pod while another is not ready", got)
	}
	pod := set.Spec.Template
	apart := pod.Spec.Affinity.Anti.Required
	if len(apart) == 0 || apart[0].TopologyKey != "kubernetes.io/hostname" ||
		!maps.Equal(apart[0].LabelSelector.MatchLabels, pod.Metadata.Labels) {
		t.Errorf("two pods may run on one machine: %+v", apart)
	}
}
