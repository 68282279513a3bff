package proof

// The cover of a proof is index.html, and for a report also report.txt. Its wording is free to change, so no verifier
// demands the words that it would write itself. The pool signs the cover's hashes and its result instead.

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/internal/page"
	"parley/internal/export/verdict"
)

const (
	fileCover = page.CoverFile
	// FileCoverSignature is in the directory of a proof with featureCover.
	FileCoverSignature = "cover"
	// signsCover ends the name in the signature line of that file.
	signsCover = "/cover"
	// coverHeading is its first line, which no other text that the pool signs has.
	coverHeading = "parley-cover"

	maxCoverSignature = 4 << 10
)

// coverFiles has the contents of the files of a cover, by name.
type coverFiles map[string][]byte

// coverStatement is what the pool signs about a cover.
type coverStatement struct {
	proof  string // the hash of the text that the signature of the export or report covers
	result verdict.Result
	hashes map[string]string // by the names of the files
}

func hashText(content []byte) string {
	sum := sha256.Sum256(content)
	return base64.StdEncoding.EncodeToString(sum[:])
}

// sign returns the content of FileCoverSignature. signedText is the result of caseText.
func (files coverFiles) sign(signedText []byte, result verdict.Result, by note.Signer) ([]byte, error) {
	text := fmt.Appendf(nil, "%s\n%s\n%s\n", coverHeading, hashText(signedText), result)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text = fmt.Appendf(text, "%s %s\n", hashText(files[name]), name)
	}
	return addSignature(slices.Concat(text, []byte("\n")), signsCover, text, by)
}

// openCoverSignature reads FileCoverSignature, if a key has signed all of it.
func openCoverSignature(file []byte, by note.Verifier) (_ coverStatement, isSigned bool) {
	text, line, _ := strings.Cut(string(file), "\n\n")
	signature, hasName := strings.CutPrefix(line, "— "+by.Name()+signsCover+" ")
	signature, hasEnd := strings.CutSuffix(signature, "\n")
	rows := strings.Split(text, "\n")
	if !hasName || !hasEnd || strings.ContainsAny(signature, "\r\n") || len(rows) < 3 || rows[0] != coverHeading ||
		!isSignatureOf(signature, []byte(text+"\n"), by) {
		return coverStatement{}, false
	}
	statement := coverStatement{proof: rows[1], result: verdict.Result(rows[2]), hashes: map[string]string{}}
	for _, row := range rows[3:] {
		sum, name, _ := strings.Cut(row, " ")
		statement.hashes[name] = sum
	}
	return statement, true
}

// checkCover checks the cover in a directory against the pool's signature, and its result against that of the events.
// own has the files as this version writes them.
func (v *verifier) checkCover(dir fs.FS, own coverFiles, result verdict.Result) error {
	where := FileCoverSignature
	if v.top != nil {
		where = PageDir + "/" + where
	}
	file, err := readSmall(v.dir, FileCoverSignature, maxCoverSignature)
	if err != nil {
		return v.missing(where, err)
	}
	statement, isSigned := openCoverSignature(lines(file), v.chain[len(v.chain)-1])
	if !isSigned {
		v.find(where, "is not as the pool signed it")
		return nil
	}
	switch {
	case len(v.report.Findings) > 0: // the proof or its result may not be those that the pool signed
	case statement.proof != hashText(v.signedText):
		v.find(where, "belongs to another proof")
	case statement.result != result:
		v.find(fileCover, "states the result %q, but the result is %q", statement.result, result)
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		err = errors.Join(err, v.checkCoverFile(dir, name, statement.hashes[name], own[name]))
	}
	return err
}

func (v *verifier) checkCoverFile(dir fs.FS, name, signedHash string, own []byte) error {
	content, err := readSmall(dir, name, int64(len(own))+maxReport)
	if err != nil {
		return v.missing(name, err)
	}
	if v.proof.Is(reportKinds...) {
		content = lines(content)
	}
	switch {
	case hashText(content) != signedHash && hashText(own) == signedHash:
		v.find(name, "is not the file that the pool signed: %s", difference(content, own))
	case name == FileReport && !slices.Equal(evidenceIn(content), evidenceIn(own)):
		v.find(name, "does not say what the events say: %s", evidenceDifference(content, own))
	case hashText(content) != signedHash:
		v.find(name, "is not the file that the pool signed")
	}
	return nil
}

// isEvidence reports whether a line of report.txt is an item of a list or a figure. Their words never change.
func isEvidence(line string) bool { return strings.HasPrefix(line, " ") }

// evidenceIn returns what must follow from the events in report.txt: the outcome before the first colon, and the
// indented lines.
func evidenceIn(report []byte) []string {
	outcome, _, _ := bytes.Cut(report, []byte(":"))
	evidence := []string{string(outcome)}
	for line := range strings.Lines(string(report)) {
		if isEvidence(line) {
			evidence = append(evidence, strings.TrimSuffix(line, "\n"))
		}
	}
	return evidence
}

// evidenceDifference names the first line of a report whose evidence differs from the right one.
func evidenceDifference(is, right []byte) string {
	want := evidenceIn(right)
	if !bytes.HasPrefix(is, []byte(want[0]+":")) {
		return fmt.Sprintf("line 1 must begin with %q", want[0])
	}
	want = want[1:]
	for i, line := range strings.Split(string(is), "\n") {
		switch {
		case !isEvidence(line):
		case len(want) == 0:
			return fmt.Sprintf("line %d must not be there: %s", i+1, excerpt(line, 0))
		case line != want[0]:
			return lineDifference(i+1, line, want[0])
		default:
			want = want[1:]
		}
	}
	return "it lacks the line " + excerpt(want[0], 0)
}
