// Package proofcheck checks a proof as its recipient has it: a zip file or a folder, and a key file. The command
// parley-verify and its page both call it. So it opens no file, reads no clock and prints nothing.
package proofcheck

import (
	"archive/zip"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// Options say what a proof is checked with, and what it must show. Only Key is required.
type Options struct {
	Key       []byte          // the file with the pool's public key
	Witnesses []note.Verifier // who must have signed too
	Since     []byte          // the file with an earlier checkpoint that the log must continue; nil: none
	From, To  string          // what the proof must cover: offsets, dates or times
	Now       time.Time       // required with From and To
	Complete  bool            // a proof that is only proven in part fails

	// Progress gets the unpacked bytes that were read. Files are read several times, so total is an estimate.
	Progress func(read, total int64)
}

// Outcome is the result of a check. It has a verdict, and either a report or an error.
type Outcome struct {
	Verdict verdict.Verdict
	Report  *proof.Report
	Err     error // why the check did not finish
	Mistake bool  // Err is the user's mistake, and says nothing about the proof
	// Advice repeats the cause from the summary if the findings alone would mislead.
	Advice string
}

// Check checks a proof.
func Check(in Input, options Options) Outcome {
	key, err := ParseKey(options.Key)
	if errors.Is(err, keyIsZip) && in.isKey() {
		err = swapped
	}
	if err != nil {
		return mistake(err)
	}
	c := checker{Options: options, keys: append([]note.Verifier{key.Verifier}, options.Witnesses...)}
	if options.Since != nil {
		text, err := Text(options.Since)
		if err != nil {
			return mistake(fmt.Errorf("read the earlier checkpoint: %w", err))
		}
		c.earlier = []byte(text)
	}
	if c.wanted, err = parseSpan(options.From, options.To); err != nil {
		return mistake(err)
	}
	outcome := c.check(in)
	outcome.Verdict.Fingerprint = key.Fingerprint
	if v := &outcome.Verdict; v.Result != verdict.NotProven {
		if c.earlier != nil {
			v.Selection = append(v.Selection, "The audit log continues your earlier checkpoint.")
		}
		for _, witness := range c.Witnesses {
			v.Selection = append(v.Selection, "The witness "+witness.Name()+" has signed too.")
		}
		if n := outcome.Report.Ignored; n > 0 {
			v.Selection = append(v.Selection, "Not checked, and no part of the proof: "+plain.Count(n, "file")+
				" named as macOS and Windows name their own (.DS_Store, Thumbs.db, desktop.ini, ._*).")
		}
	}
	return outcome
}

type checker struct {
	Options
	keys    []note.Verifier
	earlier []byte
	wanted  span
}

func (c *checker) check(in Input) Outcome {
	files := open(in, namePages[0])
	if files.problem == otherFile {
		if in.isKey() {
			return mistake(proofIsKey)
		}
		return mistake(otherFile)
	}
	outcome := c.verify(files)
	if outcome.Report == nil {
		return outcome
	}
	if missing := misnamed(outcome.Report.Findings); len(missing) > 0 {
		if page := pageOf(files.encodedNames, missing); page != nil {
			return c.verify(open(in, page))
		}
	}
	return outcome
}

func (c *checker) verify(files *opened) Outcome {
	if len(files.findings) > 0 {
		return explained(&proof.Report{Findings: files.findings}, files.problem)
	}
	if files.err != nil {
		return unfinished(files.err)
	}
	folder := files.FS
	listed, err := list(folder)
	if err != nil {
		return unfinished(err)
	}
	if c.Progress != nil {
		folder = newMetered(folder, listed, c.Progress)
	}
	report, err := proof.Verify(folder, c.earlier, c.keys...)
	if err != nil {
		return unfinished(err)
	}
	report.Ignored = files.ignored
	outcome := explained(report, c.causeOf(report, files.FS, listed))
	cause, unmet, err := c.unmet(folder, outcome)
	if err != nil {
		return mistake(err)
	}
	if len(unmet) > 0 && len(report.Findings) == 0 {
		outcome.Verdict.Reject(string(cause))
	}
	report.Findings = append(report.Findings, unmet...)
	if cause != onlyInPart { // the verdict lists these as gaps
		for _, finding := range unmet {
			outcome.Verdict.Findings = append(outcome.Verdict.Findings, finding.String())
		}
	}
	return outcome
}

// unmet returns findings for what the options require, and the proof does not show.
func (c *checker) unmet(folder fs.FS, outcome Outcome) (cause problem, findings []proof.Finding, err error) {
	report := outcome.Report
	if report.Wall != nil || report.Supervision != nil {
		findings = c.wanted.outside(report)
	} else if len(report.Findings) == 0 {
		timeOf := func(o event.Offset) (event.Time, error) { return proof.TimeOf(folder, report, o) }
		if err := c.wanted.check(timeOf); err != nil {
			return "", nil, err
		}
		findings = c.wanted.missing(report)
	}
	if len(report.Findings)+len(findings) == 0 {
		findings = c.wanted.doubted(report, event.Time(c.Now.UnixNano()))
	}
	if len(report.Findings)+len(findings) > 0 || !c.Complete {
		return tooShort, findings, nil
	}
	for _, line := range outcome.Verdict.PartialLines() {
		findings = append(findings, proof.Finding{Where: report.Feed, What: line})
	}
	return onlyInPart, findings, nil
}

// explained returns the outcome of a report. Its summary names the cause of the findings, unless that is "".
func explained(report *proof.Report, cause problem) Outcome {
	outcome := Outcome{Verdict: report.Verdict(), Report: report}
	if cause != "" {
		outcome.Verdict.Reject(string(cause))
	}
	if cause == zipInside || cause == proofInside || cause == otherNames {
		outcome.Advice = string(cause)
	}
	return outcome
}

func mistake(err error) Outcome {
	outcome := Outcome{Err: err, Mistake: true}
	cause := wrongOption
	if !errors.As(err, &cause) {
		outcome.Verdict.Findings = []string{err.Error()}
	}
	outcome.Verdict.Reject(string(cause))
	return outcome
}

func unfinished(err error) Outcome {
	cause := unreadable
	if errors.Is(err, zip.ErrChecksum) || errors.Is(err, zip.ErrFormat) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.As(err, new(flate.CorruptInputError)) {
		cause = damaged
	}
	outcome := Outcome{Err: err, Verdict: verdict.Verdict{Findings: []string{err.Error()}}}
	outcome.Verdict.Reject(string(cause))
	return outcome
}
