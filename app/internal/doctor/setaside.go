package doctor

import "strings"

// setAsideData gives only hints, because old data may be the only copy of some messages.
func setAsideData(f Facts, out *findings) {
	for _, m := range f.known() {
		if len(m.SetAside) > 0 {
			out.hint("disks", "the data directory of %s contains old data, which erasures and retention miss: %s. "+
				"Delete it once nobody misses a message; keep a preparation only while its timer runs",
				m.Node, strings.Join(m.SetAside, ", "))
		}
	}
}
