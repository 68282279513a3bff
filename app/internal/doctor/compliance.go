package doctor

import "slices"

func complianceControls(f Facts, out *findings) {
	if f.Compliance == nil {
		return
	}
	for _, x := range slices.Concat(f.Compliance.SubjectProblems, f.Compliance.Findings()) {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Skipped: x.Skipped, Text: x.Text})
	}
}
