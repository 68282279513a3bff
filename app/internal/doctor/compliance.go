package doctor

import "slices"

func complianceControls(f Facts, out *findings) {
	if f.Compliance == nil {
		return
	}
	overview := f.Compliance
	for _, x := range slices.Concat(overview.SubjectProblems, overview.WithoutFiles, overview.Findings()) {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Skipped: x.Skipped, Text: x.Text})
	}
}
