package doctor

import (
	"slices"
	"testing"
)

func TestIneffectiveSettingIsOnlyAdvice(t *testing.T) {
	facts := healthy()
	facts.Machines[0].Ineffective = []string{"backup.keep: it has no effect"}
	got := slices.DeleteFunc(Examine(facts), func(f Finding) bool { return f.OK && f.Check != "settings" })
	if len(got) != 1 || !got[0].OK || !got[0].Advice || got[0].Text != "on n1, backup.keep: it has no effect" {
		t.Errorf("the findings are %+v", got)
	}
}
