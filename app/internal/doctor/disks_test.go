package doctor

import (
	"strings"
	"testing"
)

func TestDiskForecast(t *testing.T) {
	const least = "ok     disks         n1 has the least room: 50.0 GB of 100.0 GB; "
	for name, c := range map[string]struct {
		perDay [3]uint64
		days   [3]int
		want   string
	}{
		"the first to fill is named": {[3]uint64{1e8, 5e8, 1e8}, [3]int{15, 8, 15},
			least + "n2 fills first: at 500.0 MB more a day the disk will be full around 2031-08-14"},
		"soon": {[3]uint64{1e8, 1e8, 10e9}, [3]int{8, 8, 8},
			"TO DO  disks         n3: 50.0 GB are free, and at 10.0 GB more a day the disk will be full around " +
				"2031-05-11: enlarge the disk within 5 days"},
		"no growth": {[3]uint64{}, [3]int{8, 8, 8},
			least + "n1 fills first: at 0 kB more a day the disk will not be full within ten years"},
		"a young pool with an import": {[3]uint64{40e9, 40e9, 40e9}, [3]int{2, 2, 7},
			least + "no forecast yet for n1, n2 and n3: it needs readings of 6 more days"},
		"a mixed pool": {[3]uint64{1e8, 40e9, 0}, [3]int{15, 1, 7},
			least + "on n1, at 100.0 MB more a day the disk will be full around 2032-09-17; " +
				"no forecast yet for n2 and n3: it needs readings of 7 more days"},
	} {
		f := healthy()
		for i := range f.Machines {
			f.Machines[i].GrowthPerDay, f.Machines[i].GrowthDays = c.perDay[i], c.days[i]
		}
		var lines []string
		for _, x := range Examine(f) {
			if x.Check == "disks" {
				lines = append(lines, x.String())
			}
		}
		if got := strings.Join(lines, "\n"); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}
