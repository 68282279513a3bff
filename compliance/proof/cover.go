package proof

// This file gives the report of a barrier or a supervision its verdict, and the cover that prints it.

import (
	"fmt"
	"io"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/internal/page"
	"parley/compliance/proof/internal/review"
	"parley/compliance/proof/internal/wall"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

const fileCover = "index.html"

// understates reports whether the lost times that the text of a report names omit a part of a loss.
func understates(reported []event.Period, losses []verdict.Loss) bool {
	return slices.ContainsFunc(losses, func(loss verdict.Loss) bool {
		return !slices.ContainsFunc(reported, func(named event.Period) bool {
			return named.Since <= loss.Since && loss.Until <= named.Until
		})
	})
}

// addCover adds the cover of a report to proof.json, with the losses that the cover names.
func (p *Proof) addCover(r *Report) { p.Losses = r.losses }

// signedReport returns what a verifier knows of a report before it reads the events.
func signedReport(p *Proof, checkpoint []byte, by note.Signer, keys *Keys) (*Report, error) {
	r := &Report{Checkpoint: Checkpoint{Size: p.Size}, SureUntil: p.SureUntil}
	if keys != nil {
		for _, rotation := range keys.Rotations {
			e, err := event.ParseHead(rotation.Offset, rotation.At, rotation.Event)
			if err != nil {
				return nil, fmt.Errorf("read the change of the key in event %d: %w", rotation.Offset, err)
			}
			if rotated, ok := e.Event.(*event.SigningKeyRotated); ok {
				r.Rotations = append(r.Rotations, Rotated{SigningKeyRotated: *rotated})
			}
		}
	}
	r.noteSigner(by.Name(), by.KeyHash(), checkpoint)
	return r, nil
}

// knownLosses returns the losses for a report.
func (v *verifier) knownLosses() []verdict.Loss {
	if v.proof.statesLosses() {
		return v.proof.Losses
	}
	return v.losses.Losses
}

func (r *Report) setWall(p *Proof, report *wall.Report, losses []verdict.Loss) {
	r.First, r.Last, r.From, r.To, r.Unsalted = report.First, report.Last, report.From, report.To, report.Unsalted
	r.Wall = new(*p.Wall)
	r.Wall.Held, r.Wall.Unsalted = report.Breaches == 0, report.Unsalted
	r.WallReport, r.WallGaps, r.subject = string(report.Text), report.Gaps, report.Called
	r.WallNotInForce, r.WallIndirect = report.NotInForce, report.IndirectToReview()
	r.WallOmitsIndirect = !p.Has(featureIndirectAccess)
	r.shortWall = p.Is(KindShortBarrier)
	r.noteReportedLosses(losses, report.Gaps)
}

func (r *Report) setSupervision(report *review.Report, losses []verdict.Loss) {
	r.From, r.To, r.subject = report.From, report.To, plain.Quote(report.Name)
	r.Supervision = &SupervisionResult{Complete: report.Complete, Text: report.Text, Gaps: report.Gaps,
		limits: report.Limits, violations: report.Violations, queuesFiles: report.QueuesFiles}
	r.noteReportedLosses(losses, report.Lost)
}

func (r *Report) lossSentences() (out sentences) {
	for _, loss := range r.losses {
		out = append(out, loss.Gap().Text)
	}
	return out
}

// correctWall makes the text of a report with a cover agree with its verdict.
func (r *Report) correctWall(p *Proof, report *wall.Report) {
	if p.statesLosses() && understates(report.Gaps, r.losses) {
		report.RestateLosses(r.lossSentences())
		r.WallReport = string(report.Text)
	}
}

// coverSupervision gives a report its cover, and makes its text agree with the verdict.
func (r *Report) coverSupervision(report *review.Report) {
	if understates(report.Lost, r.losses) {
		report.RestateLosses(r.lossSentences())
	}
	report.PrintVerdict(r.coverVerdict(), bool(r.needs07))
}

func (r *Report) wallCover() []byte {
	document := page.Document{Format: page.Format4, Kind: "Report on an information barrier",
		Title: "Barrier " + r.subject, Verdict: new(r.coverVerdict()), Text: r.WallReport, Needs07: bool(r.needs07)}
	return document.HTML()
}

func coverFile(content []byte) review.File {
	return review.File{Name: fileCover, Write: func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}}
}
