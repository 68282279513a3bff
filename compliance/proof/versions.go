package proof

import (
	"encoding/json"

	"parley/compliance/proof/contents"
	"parley/internal/export/versions"
	"parley/internal/text/jsonerror"
)

// checkVersions checks the further texts of an export's messages, and their list for people.
func (v *verifier) checkVersions(want map[string]bool) error {
	if !v.proof.Has(FeatureVersions) {
		return nil
	}
	want[versions.FileCSV] = true
	content, err := readSmall(v.dir, versions.File, maxContext)
	if err != nil {
		return v.missing(versions.File, err)
	}
	annex := new(versions.Annex)
	if err := json.Unmarshal(content, annex); err != nil {
		v.find(versions.File, "%v", jsonerror.Reword(err))
		return nil
	}
	for i := 0; i < len(annex.Messages) && err == nil; i++ {
		_, err = v.openVersions(annex.Messages[i].Versions)
	}
	if err == nil {
		v.further, err = versions.NewIndex(annex)
	}
	if err != nil {
		v.find(versions.File, "%v", err)
		return nil
	}
	v.report.withVersions = len(annex.Messages)
	return v.compareFile(fileWith(versions.FileCSV, annex.CSV(contents.Guard)))
}
