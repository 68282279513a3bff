// Package pagecheck runs the check of package proofcheck for parley-verify.html. It reads the files that a browser
// offers in slices, and declines a proof that would need more memory than the page may take.
package pagecheck

import (
	"crypto/sha256"
	"encoding/hex"
	"io"

	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
)

// File is a file that the user has chosen.
type File struct {
	Path    string // inside the chosen folder
	Size    int64
	Content io.ReaderAt
}

// Request is what the user has chosen.
type Request struct {
	Name     string
	IsFolder bool
	Files    []File // those of the folder, or else one
	Key      File
}

// Answer is what the page shows. No text in it has characters that steer the display.
type Answer struct {
	TooLarge bool             `json:"tooLarge"` // then nothing was checked
	Verdict  *verdict.Verdict `json:"verdict,omitempty"`
	Report   string           `json:"report"` // on an information barrier or a supervision
	Titles   titles           `json:"titles"`
}

type titles struct {
	Findings  string `json:"findings"`
	Gaps      string `json:"gaps"`
	Selection string `json:"selection"`
	Vouched   string `json:"vouched"`
	Details   string `json:"details"`
}

// Check checks a proof. An error means that the key's file could not be read.
func Check(request Request, progress func(read, total int64)) (Answer, error) {
	cache := new(sliceCache)
	key, err := io.ReadAll(io.LimitReader(cache.open(&request.Key), proofcheck.MaxTextFile+1))
	if err != nil {
		return Answer{}, err
	}
	input, listed := proofcheck.Input{Name: request.Name}, request.Files
	if request.IsFolder {
		input.Folder = newFolder(request.Files, cache)
	} else {
		archive := cache.open(&request.Files[0])
		input.Zip, input.Size = archive, archive.Size()
		listed = listZip(archive)
	}
	if estimateMemory(listed) > memoryBudget {
		return Answer{TooLarge: true}, nil
	}
	return answerTo(proofcheck.Check(input, proofcheck.Options{Key: key, Progress: progress})), nil
}

func answerTo(outcome proofcheck.Outcome) Answer {
	v := &outcome.Verdict
	v.Key = plain.Line(v.Key)
	for _, list := range [][]string{v.Findings, v.Selection, v.Vouched, v.Details} {
		for i := range list {
			list[i] = plain.Line(list[i])
		}
	}
	for i := range v.Gaps {
		v.Gaps[i].Text = plain.Line(v.Gaps[i].Text)
	}
	answer := Answer{Verdict: v, Titles: titles{
		Findings: verdict.FindingsTitle, Gaps: verdict.GapsTitle, Selection: verdict.SelectionTitle,
		Vouched: verdict.VouchedTitle, Details: verdict.DetailsTitle,
	}}
	switch v.Proof {
	case verdict.Barrier:
		answer.Report = plain.Text(outcome.Report.WallReport)
	case verdict.Supervision:
		answer.Report = plain.Text(outcome.Report.Supervision.Text)
	}
	return answer
}

// SHA256 returns the checksum of a file, which ties a printed record to it.
func (f *File) SHA256() (string, error) {
	hash := sha256.New()
	if _, err := io.Copy(hash, new(sliceCache).open(f)); err != nil {
		return "", err
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
