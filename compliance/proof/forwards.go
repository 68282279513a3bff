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
	signed := v.report.Checkpoint
	for _, original := range annex.Originals {
		for i := range original.Versions {
			version := &original.Versions[i]
			if err := version.Open(); err != nil {
				return err
			}
			if !version.Head.Salted {
				v.report.forwards.vouched++
				continue
			}
			leaf := int64(version.Event) - 1
			err := tlog.CheckRecord(version.Inclusion, signed.Size, signed.Root, leaf, version.Head.RecordHash())
			if err != nil {
				return fmt.Errorf("event %d is not in the audit log that the pool signed: %w", version.Event, err)
			}
		}
	}
	return nil
}

// checkFilesOfOriginals compares the shared files that only the originals link to. seen is as for content.
func (v *verifier) checkFilesOfOriginals(seen map[string]bool) error {
	for i := 0; v.forwards != nil && i < len(v.forwards.Files); i++ {
		f := &v.forwards.Files[i]
		file := upload{FileUploaded: &event.FileUploaded{File: f.File, Extension: f.Extension, SHA256: f.SHA256},
			by: "a forwarded message links to"}
		if err := v.content(file, &v.deliveries[0], seen); err != nil {
			return err
		}
	}
	return nil
}
