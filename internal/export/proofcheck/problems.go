package proofcheck

import (
	"archive/zip"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
)

// problem tells an examiner why the input cannot be checked, and what to do. It quotes nothing of the input, and never
// calls unchecked records sound: a forger can cause most of these.
type problem string

func (p problem) Error() string { return string(p) }

const (
	useKey = " Use the organisation's public key, usually named pool.vkey."

	swapped         problem = "The key and the proof are swapped. The proof is the zip file; the key is pool.vkey."
	keyIsZip        problem = "The key file is a zip file or an Office document, not a key." + useKey
	keyIsEmpty      problem = "The key file is empty." + useKey
	keyIsCheckpoint problem = "The key file contains a checkpoint, not a key." + useKey
	keyIsOtherFile  problem = "The key file is another kind of file: a key is one line of text." + useKey
	keyIsSeveral    problem = "The key file contains several keys. Save each in a file of its own, and check with one."
	keyIsPrivate    problem = "The key file contains a private key, which must stay secret: tell its owner." + useKey
	keyIsDamaged    problem = "The key is cut off, mistyped, mixed with other text, or a witness's key." + useKey

	proofIsKey problem = "The file given as the proof is a key. Give the zip file that you received as the proof."
	otherFile  problem = "The file given as the proof is not a zip file. Give the whole zip file or folder that you " +
		"received. Unpack any other kind of archive first."
	errorPage problem = "This is named like a zip file, but is not one. Get the file again."
	cutOff    problem = "The zip file is incomplete: its end is missing. Get the file again."
	damaged   problem = "The zip file was damaged or changed after it was packed. Get the file again."
	encrypted problem = "The zip file is protected by a password. Unpack it, and check the folder."

	otherCompression problem = "The zip file was packed again with a compression that this check cannot read, such " +
		"as Deflate64 of Windows. Check the original zip file, or unpack this one and check the folder."
	ambiguousZip problem = "Unpacking this zip file may give other files than this check reads, or write outside " +
		"its folder. Do not rely on it. Ask the sender for the original zip file."
	otherNames problem = "Files with letters other than ASCII in their names are missing, and as many others are " +
		"there. Check the original zip file, or the folder."

	zipInside   problem = "This is not itself a proof, but it contains a zip file. Take that out, and check it."
	proofInside problem = "The proof is in a subfolder, beside other files or proofs. Check that subfolder alone, or " +
		"the original zip file."
	noProof    problem = "There is no proof in these files. Ask the sender for the whole export with its proof."
	unreadable problem = "A file could not be read, so the check did not finish. Copy the proof to this computer, " +
		"and check it again."

	otherKey problem = "This key did not sign this proof. Either it is the wrong key, or the proof is forged. " +
		"Ask the organisation, through a contact that you trust, for the key that it used at that time."
	addedFiles problem = "Files were added to this proof, so do not rely on it. If you added them yourself, such as " +
		"the key or notes, move them out and check again."
	notContinued problem = "This proof does not show that it continues your earlier checkpoint. " +
		"Ask for a proof made with that checkpoint. If this is one, the history may have been rewritten."
	noCheckpoint problem = "The file given as your earlier checkpoint is empty, damaged or another kind of file."
	notWitnessed problem = "A witness that you require has not signed this proof. Ask the sender for that signature."
	tooShort     problem = "The files are genuine, but they may not cover the whole period that you require."
	onlyInPart   problem = "The files are genuine, but gaps limit the proof, and you require a complete one."
	wrongOption  problem = "Nothing was checked, because an option is wrong."
)

// causeOf returns what explains all findings of a report, or "" if the report's own verdict says it best.
func (c *checker) causeOf(report *proof.Report, folder fs.FS, files []file) problem {
	all := func(matches func(proof.Finding) bool) bool {
		return !slices.ContainsFunc(report.Findings, func(f proof.Finding) bool { return !matches(f) })
	}
	switch {
	case len(report.Findings) == 0 || report.TooOld:
		return ""
	case report.OtherKey:
		return otherKey
	case hasWrongChecksum(folder, report.Findings[0].Where):
		return damaged
	case all(proof.Finding.IsAddedFile):
		return addedFiles
	case all(proof.Finding.IsOfEarlierCheckpoint):
		if _, err := proof.SizeOf(c.earlier); err != nil {
			return noCheckpoint
		}
		return notContinued
	case all(c.isMissingWitness):
		return notWitnessed
	case len(misnamed(report.Findings)) > 0:
		return otherNames
	}
	return misplaced(files)
}

// hasWrongChecksum reports whether a file in a zip file is not as it was packed.
func hasWrongChecksum(folder fs.FS, name string) bool {
	if info, err := fs.Stat(folder, name); err != nil || !info.Mode().IsRegular() {
		return false // reading a pipe or a device may never end
	}
	f, err := folder.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = io.Copy(io.Discard, f)
	return errors.Is(err, zip.ErrChecksum)
}

func (c *checker) isMissingWitness(finding proof.Finding) bool {
	return slices.ContainsFunc(c.Witnesses, func(witness note.Verifier) bool {
		return strings.HasPrefix(finding.What, "the checkpoint is not signed by "+witness.Name()+"+")
	})
}

// misplaced says what files contain that have no proof where it must be. It returns "" if a proof is there.
func misplaced(files []file) problem {
	has := func(matches func(name string) bool) bool {
		return slices.ContainsFunc(files, func(f file) bool { return matches(f.name) })
	}
	isOfProof := func(name string) bool {
		return slices.Contains([]string{proof.FileProof, proof.FileCheckpoint, proof.FileEntries}, name) ||
			strings.HasSuffix(name, proof.ProofSuffix) && !strings.Contains(name, "/")
	}
	switch {
	case has(func(name string) bool { return isOfProof(strings.TrimPrefix(name, proof.PageDir+"/")) }):
		return ""
	case has(func(name string) bool { return isOfProof(path.Base(name)) }):
		return proofInside
	case has(func(name string) bool { return isZipName(name) && !strings.HasPrefix(name, proof.SharedDir+"/") }):
		return zipInside
	}
	return noProof
}

func isZipName(name string) bool { return strings.EqualFold(path.Ext(name), ".zip") }

type file struct {
	name string
	size int64
}

// list returns the files in a folder, except for those that macOS and Windows add.
func list(folder fs.FS) (files []file, err error) {
	err = fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || proof.Litter(name) {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			files = append(files, file{name, info.Size()})
		}
		return err
	})
	return files, err
}
