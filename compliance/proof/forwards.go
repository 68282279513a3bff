package proof

import (
	"encoding/json"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// forwardCounts is what a verdict says about the forwards of an export.
type forwardCounts struct {
	originals int
	leftOut   int // links without their original
	vouched   int // versions without a path to the signed root
}

// checkForwards checks the originals of an export's forwards, and their list for people.
func (v *verifier) checkForwards(want map[string]bool) error {
	if !v.proof.Has(FeatureForwards) {
		return nil
	}
	want[forwarded.FileCSV] = true
	content, err := readSmall(v.dir, forwarded.File, maxContext)
	if err != nil {
		return v.missing(forwarded.File, err)
	}
	annex := new(forwarded.Annex)
	if err := json.Unmarshal(content, annex); err != nil {
		v.find(forwarded.File, "%v", jsonerror.Reword(err))
		return nil
	}
	if err = v.openOriginals(annex); err == nil {
		v.forwards, err = forwarded.NewIndex(annex)
	}
	if err != nil {
		v.find(forwarded.File, "%v", err)
		return nil
	}
	v.report.forwards.originals, v.report.forwards.leftOut = len(annex.Originals), annex.CountLeftOut()
	return v.compareFile(fileWith(forwarded.FileCSV, v.forwards.CSV(contents.Guard)))
}

// openOriginals decodes the originals, and returns an error unless they are in the signed audit log.
func (v *verifier) openOriginals(annex *forwarded.Annex) error {
	for _, original := range annex.Originals {
		vouched, err := v.openVersions(original.Versions)
		if err != nil {
			return err
		}
		v.report.forwards.vouched += vouched
	}
	return nil
}

// openVersions is openOriginals for the versions of one message. It counts those without a path to the signed root.
func (v *verifier) openVersions(versions []forwarded.Version) (vouched int, err error) {
	signed := v.report.Checkpoint
	for i := range versions {
		version := &versions[i]
		if err := version.Open(); err != nil {
			return 0, err
		}
		if !version.Head.Salted {
			vouched++
			continue
		}
		leaf := int64(version.Event) - 1
		err := tlog.CheckRecord(version.Inclusion, signed.Size, signed.Root, leaf, version.Head.RecordHash())
		if err != nil {
			return 0, fmt.Errorf("event %d is not in the audit log that the pool signed: %w", version.Event, err)
		}
	}
	return vouched, nil
}

// checkFilesOfAnnexes compares the shared files that only originals and further versions link to. seen is as for
// content.
func (v *verifier) checkFilesOfAnnexes(seen map[string]bool) error {
	check := func(files []forwarded.SharedFile, by string) error {
		for _, f := range files {
			uploaded := &event.FileUploaded{File: f.File, Extension: f.Extension, SHA256: f.SHA256}
			if err := v.content(upload{FileUploaded: uploaded, by: by}, &v.deliveries[0], seen); err != nil {
				return err
			}
		}
		return nil
	}
	if v.forwards != nil {
		if err := check(v.forwards.Files, "a forwarded message links to"); err != nil {
			return err
		}
	}
	if v.further != nil {
		return check(v.further.Files, "another version of a message links to")
	}
	return nil
}
