package proof

// This file gives the report of a barrier or a supervision its verdict, and draws the cover that prints it.

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/internal/page"
	"parley/compliance/proof/internal/review"
	"parley/compliance/proof/internal/wall"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// understates reports whether the lost times that the text of a report names omit a part of a loss.
func understates(reported []event.Period, losses []verdict.Loss) bool {
	return slices.ContainsFunc(losses, func(loss verdict.Loss) bool {
		return !slices.ContainsFunc(reported, func(named event.Period) bool {
			return named.Since <= loss.Since && loss.Until <= named.Until
		})
	})
}

// signedReport returns what a verifier knows of a report before it reads the events.
func signedReport(p *Proof, checkpoint []byte, by note.Signer, keys *Keys) (*Report, error) {
	text, _, _ := strings.Cut(string(checkpoint), "\n\n")
	signed, err := ParseCheckpoint(text + "\n")
	if err != nil {
		return nil, err
	}
	r := &Report{Checkpoint: signed, SureUntil: p.SureUntil}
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

// lossSentences returns the losses of a report in the words of its cover.
func (r *Report) lossSentences(p *Proof) (out sentences) {
	for _, loss := range r.losses {
		if p.hasOldCover {
			out = append(out, loss.OldGap().Text)
		} else {
			out = append(out, loss.Gap().Text)
		}
	}
	return out
}

// correctWall makes the text of a report with a cover agree with its verdict.
func (r *Report) correctWall(p *Proof, report *wall.Report) {
	if p.statesLosses() && understates(report.Gaps, r.losses) {
		report.RestateLosses(r.lossSentences(p))
		r.WallReport = string(report.Text)
	}
}

// coverSupervision gives a report its cover, and makes its text agree with the verdict.
func (r *Report) coverSupervision(p *Proof, report *review.Report) {
	if understates(report.Lost, r.losses) {
		report.RestateLosses(r.lossSentences(p))
	}
	if p.hasOldCover {
		report.PrintOldVerdict(oldCover{r}.verdict(), bool(r.needs07))
	} else {
		report.PrintVerdict(r.genuineVerdict())
	}
}

func (r *Report) wallCover() []byte {
	document := page.Document{Kind: "Report on an information barrier", Title: "Barrier " + r.subject,
		Text: r.WallReport}
	return document.Cover(new(r.genuineVerdict()))
}

func (r oldCover) wallCover() []byte {
	document := page.Document{Format: page.Format4, Kind: "Report on an information barrier",
		Title: "Barrier " + r.subject, Verdict: new(r.verdict()), Text: r.WallReport, Needs07: bool(r.needs07)}
	return document.HTML()
}
